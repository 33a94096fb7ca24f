import SimBase

/// A message of Protocol Buffers: fields by number. Whoever reads or writes one knows what the numbers mean.
///
/// Source: protobuf.dev, "Encoding".
struct Proto: ExpressibleByDictionaryLiteral {
  /// What a field holds.
  enum Content {
    case number(Int)
    case bytes([UInt8])

    static func text(_ text: String) -> Content { .bytes(Array(text.utf8)) }
    static func flag(_ flag: Bool) -> Content { .number(flag ? 1 : 0) }
    static func message(_ message: Proto) -> Content { .bytes(message.encoded) }
    static func date(_ date: Timestamp) -> Content {
      let (seconds, rest) = Int(date.unixNanoseconds).quotientAndRemainder(dividingBy: 1_000_000_000)
      return .message([1: .number(seconds), 2: .number(rest)])
    }
    /// An entry of a map.
    static func entry(_ key: String, _ value: String) -> Content { .message([1: .text(key), 2: .text(value)]) }
  }

  private var fields: [(number: Int, value: Content)] = []

  /// A message of these fields. A number may come again and again, and nil is left out.
  init(dictionaryLiteral elements: (Int, Content?)...) {
    for case (let number, let value?) in elements { add(number, value) }
  }

  mutating func add(_ number: Int, _ value: Content) { fields.append((number, value)) }

  // MARK: Fields

  func number(_ field: Int) -> Int {
    for case (field, .number(let number)) in fields { return number }
    return 0
  }

  func has(_ field: Int) -> Bool { fields.contains { $0.number == field } }
  func bytes(_ field: Int) -> [UInt8] { all(field).last ?? [] }
  func text(_ field: Int) -> String { texts(field).last ?? "" }
  func texts(_ field: Int) -> [String] { all(field).map { String(decoding: $0, as: UTF8.self) } }
  func message(_ field: Int) -> Proto { messages(field).last ?? [:] }
  func messages(_ field: Int) -> [Proto] { all(field).compactMap { Proto($0) } }
  func map(_ field: Int) -> Table<String, String> { Table(messages(field).map { ($0.text(1), $0.text(2)) }) }

  private func all(_ field: Int) -> [[UInt8]] {
    var found: [[UInt8]] = []
    for case (field, .bytes(let bytes)) in fields { found.append(bytes) }
    return found
  }

  // MARK: Bytes

  /// Reads a message; nil if the bytes are none.
  init?(_ bytes: [UInt8]) {
    var reader = ByteReader(bytes)
    while !reader.isAtEnd {
      guard let tag = reader.varint() else { return nil }
      switch tag & 7 {
      case 0:
        guard let number = reader.varint() else { return nil }
        add(tag >> 3, .number(number))
      case 2:
        guard let count = reader.varint(), let bytes = reader.take(count) else { return nil }
        add(tag >> 3, .bytes(bytes))
      case 1, 5: if reader.take(tag & 7 == 1 ? 8 : 4) == nil { return nil }
      default: return nil
      }
    }
  }

  var encoded: [UInt8] {
    var result: [UInt8] = []
    for (field, value) in fields {
      switch value {
      case .number(let number): result += varint(field << 3) + varint(number)
      case .bytes(let bytes): result += varint(field << 3 | 2) + varint(bytes.count) + bytes
      }
    }
    return result
  }
}
