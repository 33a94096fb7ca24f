import EngineTypes
import SimBase
import Workloads

/// The content of the file that `swarmlab images lock` writes. `docs/reference/image-lock.md` describes the format.
public struct ImageLock: Sendable, Equatable {
  /// A file that is not a valid lock.
  public struct FormatError: Error, Equatable {
    /// What is wrong and what to do, to follow the file's name.
    public let reason: String
    public var isOfLaterFormat: Bool = false
  }

  /// The newest format that this build reads, and the one that it writes.
  static let format: Int64 = 1
  private static let kind: JSON = "swarmlab-image-lock"
  public static let byteLimit: Int = 8 << 20

  /// The stack files whose images are locked, relative to the lock's folder.
  public var stackFiles: [String]
  public var images: [ImageFacts]

  public init(stackFiles: [String], images: [ImageFacts]) {
    self.stackFiles = stackFiles
    self.images = images.sorted { $0.reference.familiar < $1.reference.familiar }
  }

  public init(text: String) throws(FormatError) {
    if text.utf8.count > Self.byteLimit { throw Self.tooLarge }
    let document: JSON
    do { document = try JSON.parse(text) } catch {
      let hasConflict = MergeConflict.firstLine(in: text) != nil
      throw Self.invalid(hasConflict ? MergeConflict.message : "it is not JSON (\(error.message))")
    }
    guard document.field("kind") == Self.kind, let format = document.field("format").int, format >= 1 else {
      throw Self.invalid("it lacks the keys `kind` and `format` of a lock")
    }
    guard format <= Self.format else {
      throw FormatError(
        reason: "is an image lock of format \(format), which a later swarmlab wrote; this one knows formats up to "
          + "\(Self.format). Use that version or a newer one.", isOfLaterFormat: true)
    }
    guard let entries = document.field("images").array else { throw Self.invalid("it has no list `images`") }
    var images: [ImageFacts] = []
    for entry in entries { images.append(try ImageFacts(lockEntry: entry)) }
    self.init(stackFiles: (document.field("stacks").array ?? []).compactMap(\.string), images: images)
  }

  /// Returns whether a file is a lock of any format, or begins as one does and is damaged further on.
  public static func isLock(_ text: String) -> Bool {
    if let document = try? JSON.parse(text) { return document.field("kind") == kind }
    return text.prefix(200).filter { !$0.isWhitespace }.hasPrefix("{\"kind\":" + kind.text)
  }

  /// The content of the file. The same facts give the same text.
  public var text: String {
    let document: JSON = [
      "kind": Self.kind, "format": .int(Self.format), "stacks": .array(stackFiles.map(JSON.string)),
      "images": .array(images.map(\.lockEntry)),
    ]
    return Self.indentedText(of: document, indentation: "") + "\n"
  }

  /// Writes a short list of strings on one line, and everything else with a line for each member.
  private static func indentedText(of value: JSON, indentation: String) -> String {
    let inner = indentation + "  "
    func block(_ opening: String, _ members: [String], _ closing: String) -> String {
      "\(opening)\n\(members.map { inner + $0 }.joined(separator: ",\n"))\n\(indentation)\(closing)"
    }
    if let fields = value.fields {
      return block(
        "{", fields.map { "\(JSON.string($0.key).text): \(indentedText(of: $0.value, indentation: inner))" }, "}")
    }
    guard let elements = value.array else { return value.text }
    let members = elements.map { indentedText(of: $0, indentation: inner) }
    let line = "[\(members.joined(separator: ", "))]"
    return line.count <= 90 && !line.contains("\n") ? line : block("[", members, "]")
  }

  public static let tooLarge: FormatError = FormatError(
    reason: "is larger than the limit of \(byteLimit >> 20) MiB for an image lock.")

  static func invalid(_ reason: String) -> FormatError {
    FormatError(reason: "is not a valid image lock: \(reason). `swarmlab images lock -c stack.yml` writes one.")
  }
}

extension ImageLock {
  /// Returns a line for each way in which the lock no longer fits the images that are in use.
  public func differences(from used: [ImageReference]) -> [String] {
    let lines = used.compactMap { reference -> String? in
      guard let facts = images.facts(for: reference) else {
        let others = images.filter { $0.reference.name == reference.name }.map(\.reference.familiar)
        return "it lacks \(reference.withDefaultTag.familiar)" + (others.first.map { ", and has \($0)" } ?? "")
      }
      guard let wanted = reference.digest, let locked = facts.digest, wanted != locked else { return nil }
      return "it has \(facts.reference.familiar) as \(locked.prefix(19)), but \(wanted.prefix(19)) is in use"
    }
    return Set(lines).sorted()
  }

  /// Returns the message that says that a lock is stale; nil if there are no differences.
  public static func stalenessMessage(ofFile path: String, differences: [String]) -> String? {
    if differences.isEmpty { return nil }
    let rest = differences.count > 5 ? ["\(differences.count - 5) more images differ"] : []
    let list = (differences.prefix(5) + rest).joined(separator: "; ")
    return "the image lock \(path) is stale: \(list). `swarmlab images lock -c FILE [IMAGE…]` renews it"
  }
}
