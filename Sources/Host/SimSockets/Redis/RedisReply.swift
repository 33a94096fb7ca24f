/// A value of redis's protocol, RESP 2: what clients send (an array of bulk strings) and what they hear.
///
/// Source: https://redis.io/docs/latest/develop/reference/protocol-spec/
public enum RedisReply: Hashable, Sendable {
  /// `+OK`.
  case status(String)
  /// `-ERR syntax error`.
  case error(String)
  /// `:4`.
  case integer(Int)
  /// Bytes of a known length.
  case bulk([UInt8])
  /// A bulk string that is not there.
  case null
  /// An array that is not there: what `BLPOP` says when nobody pushed.
  case nullArray
  /// Values in a row.
  case array([RedisReply])

  /// `+OK`, which most commands hear.
  public static let ok = RedisReply.status("OK")

  /// A bulk string, or null.
  public static func optional(_ bytes: [UInt8]?) -> RedisReply { bytes.map { .bulk($0) } ?? .null }

  /// Bulk strings in a row.
  public static func list(_ values: some Sequence<[UInt8]>) -> RedisReply { .array(values.map { .bulk($0) }) }

  /// The value as it is sent.
  public var bytes: [UInt8] {
    var bytes: [UInt8] = []
    write(to: &bytes)
    return bytes
  }

  /// Adds the value as it is sent.
  public func write(to bytes: inout [UInt8]) {
    func line(_ mark: StaticString, _ number: Int) {
      bytes.append(static: mark)
      bytes.append(decimal: number)
      bytes.append(static: "\r\n")
    }
    switch self {
    case .status(let text): bytes.append(contentsOf: "+\(text)\r\n".utf8)
    case .error(let text): bytes.append(contentsOf: "-\(text)\r\n".utf8)
    case .integer(let number): line(":", number)
    case .bulk(let value):
      line("$", value.count)
      bytes.append(contentsOf: value)
      bytes.append(static: "\r\n")
    case .null: line("$", -1)
    case .nullArray: line("*", -1)
    case .array(let values):
      line("*", values.count)
      for value in values { value.write(to: &bytes) }
    }
  }

  /// The value as a template shows it; nil for an error. Of a list, each on a line.
  public var text: [UInt8]? {
    switch self {
    case .status(let text): Array(text.utf8)
    case .error: nil
    case .integer(let number): Array(String(number).utf8)
    case .bulk(let value): value
    case .null, .nullArray: []
    case .array(let values): Array(values.compactMap(\.text).joined(separator: [10]))
    }
  }
}
