/// Bytes that are not redis's protocol: what it says before it hangs up.
public struct RedisTrouble: Error, Hashable {
  /// What a server says of it.
  public var sentence: String
  /// The byte that cannot begin a value, if that is the trouble.
  public var mark: UInt8?

  init(_ sentence: String, mark: UInt8? = nil) { (self.sentence, self.mark) = (sentence, mark) }
}

/// Makes values of the bytes of a connection, in whatever pieces they come.
///
/// A server's reader also takes inline commands, words on a line, as `nc` and telnet send them; they are given as arrays too.
public struct RedisReader: Sendable {
  private let takesInline: Bool
  private var buffer: [UInt8] = []

  /// A reader of what a server hears, `takesInline`, or a client.
  public init(takesInline: Bool = false) { self.takesInline = takesInline }

  private static let longest = 64 << 20

  /// Takes bytes and gives the values that they complete. Values before trouble are given first, as from `WebMessageReader`.
  public mutating func take(_ bytes: [UInt8]) throws(RedisTrouble) -> [RedisReply] {
    if buffer.isEmpty { buffer = bytes } else { buffer += bytes }
    var replies: [RedisReply] = []
    var place = 0
    do {
      while place < buffer.count {
        var next = place
        guard let reply = try value(&next, depth: 0) else { break }
        place = next
        replies.append(reply)
      }
    } catch {
      if replies.isEmpty { throw error }
    }
    if place == buffer.count { buffer = [] } else if place > 0 { buffer.removeFirst(place) }
    if buffer.count > 2 * RedisReader.longest { throw RedisTrouble("ERR Protocol error: too big mbulk count string") }
    return replies
  }

  /// The value at `place`; nil if it is not all there.
  private func value(_ place: inout Int, depth: Int) throws(RedisTrouble) -> RedisReply? {
    guard let end = buffer[place...].firstIndex(of: 10) else {
      if buffer.count - place > 64 << 10 { throw RedisTrouble("ERR Protocol error: too big inline request") }
      return nil
    }
    let line = buffer[place..<(end > place && buffer[end - 1] == 13 ? end - 1 : end)]
    let mark = line.first ?? 0
    if takesInline, depth == 0, mark != UInt8(ascii: "*") {
      place = end + 1
      guard let words = RedisWords.split(line) else {
        throw RedisTrouble("ERR Protocol error: unbalanced quotes in request")
      }
      return .list(words)
    }
    place = end + 1
    let rest = line.dropFirst()
    switch mark {
    case UInt8(ascii: "+"): return .status(String(decoding: rest, as: UTF8.self))
    case UInt8(ascii: "-"): return .error(String(decoding: rest, as: UTF8.self))
    case UInt8(ascii: ":"): return .integer(Int(String(decoding: rest, as: UTF8.self)) ?? 0)
    case UInt8(ascii: "$"):
      guard let count = RedisReader.number(rest), count >= -1, count <= RedisReader.longest else {
        throw RedisTrouble("ERR Protocol error: invalid bulk length")
      }
      if count < 0 { return .null }
      if buffer.count < place + count + 2 { return nil }
      defer { place += count + 2 }
      return .bulk(Array(buffer[place..<place + count]))
    case UInt8(ascii: "*"):
      guard let count = RedisReader.number(rest), count <= 1 << 20, depth < 8 else {
        throw RedisTrouble("ERR Protocol error: invalid multibulk length")
      }
      if count < 0 { return takesInline ? .array([]) : .nullArray }
      var values: [RedisReply] = []
      for _ in 0..<count {
        if place >= buffer.count { return nil }
        if takesInline, buffer[place] != UInt8(ascii: "$") {
          let got = String(decoding: [buffer[place]], as: UTF8.self)
          throw RedisTrouble("ERR Protocol error: expected '$', got '\(got)'")
        }
        guard let value = try value(&place, depth: depth + 1) else { return nil }
        values.append(value)
      }
      return .array(values)
    default: throw RedisTrouble("ERR Protocol error", mark: mark)
    }
  }

  /// A number in decimal digits, perhaps negative.
  public static func number(_ bytes: some Sequence<UInt8>) -> Int? {
    var result = 0
    var isNegative = false
    var digits = 0
    for (place, byte) in bytes.enumerated() {
      if place == 0, byte == UInt8(ascii: "-") {
        isNegative = true
        continue
      }
      guard (48...57).contains(byte), digits < 19 else { return nil }
      let (tens, tooMany) = result.multipliedReportingOverflow(by: 10)
      let (sum, tooLarge) = tens.addingReportingOverflow(Int(byte - 48))
      if tooMany || tooLarge { return nil }
      (result, digits) = (sum, digits + 1)
    }
    return digits == 0 ? nil : isNegative ? -result : result
  }
}
