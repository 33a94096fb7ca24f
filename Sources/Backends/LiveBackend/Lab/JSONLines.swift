import EngineTypes

/// Reads a stream with a JSON document on each line.
struct JSONLines {
  private var rest: [UInt8] = []

  /// The documents that these bytes complete. A line that is none is left out.
  mutating func take(_ bytes: [UInt8]) -> [JSON] {
    guard let end = bytes.lastIndex(of: 0x0A) else {
      rest += bytes
      return []
    }
    defer { rest = Array(bytes[(end + 1)...]) }
    return (rest + bytes[..<end]).split(separator: 0x0A).compactMap { try? JSON.parse(Array($0)) }
  }
}

extension JSON {
  /// A list of texts.
  static func texts(_ texts: [String]) -> JSON { .array(texts.map(JSON.string)) }

  /// The texts of a list.
  var texts: [String] { array?.compactMap(\.string) ?? [] }
}
