import EngineTypes

/// HPACK: the headers of HTTP/2. All forms are read, and the plainest is written.
///
/// Source: RFC 7541.
struct HeaderCoding {
  /// What the other side has asked us to remember, the newest first.
  private var remembered: [HTTPHeader] = []
  private var capacity = HeaderCoding.greatestCapacity
  private static let greatestCapacity = 4_096

  static func encoded(_ headers: [HTTPHeader]) -> [UInt8] {
    func literal(_ text: String) -> [UInt8] {
      let count = text.utf8.count
      return (count < 127 ? [UInt8(count)] : [127] + varint(count - 127)) + Array(text.utf8)
    }
    return headers.flatMap { [0] + literal($0.name) + literal($0.value) }
  }

  /// The headers of a block; nil if it is broken.
  mutating func decode(_ block: [UInt8]) -> [HTTPHeader]? {
    var reader = ByteReader(block)
    var headers: [HTTPHeader] = []
    while let first = reader.byte() {
      switch first {
      case 0x80...:
        guard let header = reader.integer(first, bits: 7).flatMap(header(at:)) else { return nil }
        headers.append(header)
      case 0x20..<0x40:
        guard let size = reader.integer(first, bits: 5), size <= HeaderCoding.greatestCapacity else { return nil }
        capacity = size
      default:
        let isRemembered = first >= 0x40
        guard let index = reader.integer(first, bits: isRemembered ? 6 : 4),
          let name = index == 0 ? reader.text() : header(at: index)?.name, let value = reader.text()
        else { return nil }
        headers.append(HTTPHeader(name, value))
        if isRemembered { remembered.insert(HTTPHeader(name, value), at: 0) }
      }
      while size > capacity { remembered.removeLast() }
    }
    return headers
  }

  private var size: Int { remembered.reduce(32 * remembered.count) { $0 + ($1.name + $1.value).utf8.count } }

  private func header(at index: Int) -> HTTPHeader? {
    index == 0 ? nil : (HeaderCoding.known + remembered).dropFirst(index - 1).first
  }

  /// Appendix A.
  private static let known: [HTTPHeader] = """
    :authority|:method=GET|:method=POST|:path=/|:path=/index.html|:scheme=http|:scheme=https|:status=200|:status=204|\
    :status=206|:status=304|:status=400|:status=404|:status=500|accept-charset|accept-encoding=gzip, deflate|\
    accept-language|accept-ranges|accept|access-control-allow-origin|age|allow|authorization|cache-control|\
    content-disposition|content-encoding|content-language|content-length|content-location|content-range|content-type|\
    cookie|date|etag|expect|expires|from|host|if-match|if-modified-since|if-none-match|if-range|if-unmodified-since|\
    last-modified|link|location|max-forwards|proxy-authenticate|proxy-authorization|range|referer|refresh|retry-after|\
    server|set-cookie|strict-transport-security|transfer-encoding|user-agent|vary|via|www-authenticate
    """.split(separator: "|").map { entry in
      let name = entry.prefix { $0 != "=" }
      return HTTPHeader(String(name), String(entry.dropFirst(name.count + 1)))
    }
}

extension ByteReader {
  /// A number that begins in the low bits of a byte.
  fileprivate mutating func integer(_ first: UInt8, bits: Int) -> Int? {
    let full = 1 << bits - 1
    if Int(first) & full < full { return Int(first) & full }
    return varint().flatMap { UInt32(exactly: $0) }.map { full + Int($0) }
  }

  fileprivate mutating func text() -> String? {
    guard let first = byte(), let count = integer(first, bits: 7), let bytes = take(count) else { return nil }
    return (first < 0x80 ? bytes : Huffman.decoded(bytes)).map { String(decoding: $0, as: UTF8.self) }
  }
}

/// The code of appendix B. It is canonical, so the lengths of its words say all.
private enum Huffman {
  static func decoded(_ bytes: [UInt8]) -> [UInt8]? {
    var result: [UInt8] = []
    var word = 1
    for byte in bytes {
      for shift in (0..<8).reversed() {
        word = word << 1 | Int(byte >> shift & 1)
        if word >= 1 << 31 { return nil }
        guard let symbol = symbols[word] else { continue }
        result.append(symbol)
        word = 1
      }
    }
    // The last byte is filled up with ones.
    return word < 256 && (word + 1).nonzeroBitCount == 1 ? result : nil
  }

  /// Bytes by their words, each with a one before it that marks its length.
  private static let symbols: [Int: UInt8] = {
    var symbols: [Int: UInt8] = [:]
    var word = 1
    for length in 1...30 {
      word <<= 1
      for symbol in lengths.indices where lengths[symbol] == length {
        symbols[word] = UInt8(symbol)
        word += 1
      }
    }
    return symbols
  }()

  private static let lengths: [Int] = [
    13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 30, 28, 28, 28, 28, 28, 28,
    28, 28, 28, 6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6, 5, 5, 5, 6, 6, 6, 6, 6, 6, 6, 7, 8, 15, 6, 12,
    10, 13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 8, 7, 8, 13, 19, 13, 14, 6, 15, 5, 6,
    5, 6, 5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5, 6, 7, 6, 5, 5, 6, 7, 7, 7, 7, 7, 15, 11, 14, 13, 28, 20, 22, 20, 20, 22, 22,
    22, 23, 22, 23, 23, 23, 23, 23, 24, 23, 24, 24, 22, 23, 24, 23, 23, 23, 23, 21, 22, 23, 22, 23, 23, 24, 22, 21, 20,
    22, 22, 23, 23, 21, 23, 22, 22, 24, 21, 22, 23, 23, 21, 21, 22, 21, 23, 22, 23, 23, 20, 22, 22, 22, 23, 22, 22, 23,
    26, 26, 20, 19, 22, 23, 22, 25, 26, 26, 26, 27, 27, 26, 24, 25, 19, 21, 26, 27, 27, 26, 27, 24, 21, 21, 26, 26, 28,
    27, 27, 27, 20, 24, 20, 21, 22, 21, 21, 23, 22, 22, 25, 25, 24, 24, 26, 23, 26, 27, 26, 26, 27, 27, 27, 27, 27, 28,
    27, 27, 27, 27, 27, 26,
  ]
}
