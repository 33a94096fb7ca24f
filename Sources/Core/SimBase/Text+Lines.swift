// Swift takes CRLF for one `Character`, which is not equal to LF. So these work on bytes.

extension String {
  /// The lines without their LF or CRLF, and without a byte-order mark. A final line end adds no empty line.
  public var textLines: [String] { withUnixLineEnds.linesAndEnds(separatedBy: "\n").lines }

  /// Splits the text after each separator. A line's end has the separator and any CRs before it.
  public func linesAndEnds(separatedBy separator: Unicode.Scalar) -> (lines: [String], ends: [String]) {
    var (lines, ends): ([String], [String]) = ([], [])
    var rest: ArraySlice<UInt8> = Array(utf8)[...]
    while !rest.isEmpty {
      let next: Int = rest.firstIndex(of: UInt8(ascii: separator)).map { $0 + 1 } ?? rest.endIndex
      var line: ArraySlice<UInt8> = rest[..<next]
      while line.last == 0x0A || line.last == 0x0D { line.removeLast() }
      lines.append(String(decoding: line, as: UTF8.self))
      ends.append(String(decoding: rest[line.endIndex..<next], as: UTF8.self))
      rest = rest[next...]
    }
    return (lines, ends)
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
