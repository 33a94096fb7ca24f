import EngineTypes
import OSSupport
import SimBase

/// The teacher's message to all students.
struct Announcement: Sendable {
  /// The time of sending, in milliseconds since 1970. A message that is sent twice is therefore shown twice.
  private let id: Int64
  private let text: String

  private static let maxLength: Int = 500

  /// Returns nil for a blank text, which withdraws the last message.
  init?(typed: String, at date: Timestamp) throws(ClassroomRequestError) {
    if typed.unicodeScalars.count > Self.maxLength {
      throw ClassroomRequestError(400, "A message has \(Self.maxLength) characters at most.")
    }
    id = date.unixNanoseconds / 1_000_000
    text = typed.split(whereSeparator: \.isWhitespace).joined(separator: " ").printable
    if text.isEmpty { return nil }
  }

  init?(json: JSON) {
    guard let id = json["id"].int, let text = json["text"].string else { return nil }
    self.id = id
    self.text = text
  }

  var json: JSON { ["id": .int(id), "text": .string(text)] }
}
