// Swift takes CRLF for one `Character`, which is not equal to LF. So these work on bytes.

extension String {
  /// The lines without their LF or CRLF, and without a byte-order mark. A final line end adds no empty line.
  public var textLines: [String] {
    var lines: [Substring.UTF8View] = withUnixLineEnds[...].utf8.split(
      separator: 0x0A, omittingEmptySubsequences: false)
    if lines.last?.isEmpty == true { lines.removeLast() }
    return lines.map { String(Substring($0)) }
  }

  /// The text with LF in place of CRLF, and without a byte-order mark.
  public var withUnixLineEnds: String {
    var text: String = self
    return text.withUTF8 { all in
      let bytes: Slice<UnsafeBufferPointer<UInt8>> = all.dropFirst(all.starts(with: [UInt8].utf8Mark) ? 3 : 0)
      var kept: [UInt8] = []
      kept.reserveCapacity(bytes.count)
      for byte in bytes {
        while byte == 0x0A, kept.last == 0x0D { kept.removeLast() }
        kept.append(byte)
      }
      return String(decoding: kept, as: UTF8.self)
    }
  }

  /// Reads a file for the imitation of a program that takes any bytes. What is not UTF-8 becomes U+FFFD.
  public init(configFile bytes: [UInt8]) { self = String(decoding: bytes, as: UTF8.self).withUnixLineEnds }

  /// The same for a program that also reads UTF-16 with a byte-order mark.
  public init(unicodeConfigFile bytes: [UInt8]) { self.init(configFile: bytes.convertedFromMarkedUTF16 ?? bytes) }
}
