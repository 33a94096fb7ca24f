/// Reads the backslashes in the strings and regular expressions of `awk`.
enum AwkEscapes {
  private static let backslash: UInt8 = UInt8(ascii: "\\")

  /// Decodes a string. Before a byte without a meaning, Debian's mawk keeps the backslash and BusyBox drops it.
  static func string(_ bytes: [UInt8], isBusybox: Bool) -> String {
    let decoded: [UInt8] = (isBusybox ? CharacterEscapes.busybox : .awk).decode(bytes) { byte in
      isBusybox || byte == backslash || byte == UInt8(ascii: "\"") ? [byte] : [backslash, byte]
    }
    return String(decoding: decoded, as: UTF8.self)
  }

  /// Compiles a regular expression as gawk does. Unlike in POSIX, a backslash also escapes within brackets.
  static func regex(_ bytes: [UInt8]) throws(PosixRegex.CompileError) -> PosixRegex {
    var pattern: [UInt8] = []
    var offset: Int = 0
    while offset < bytes.count {
      let byte: UInt8 = bytes[offset]
      offset += 1
      if byte == UInt8(ascii: "[") {
        pattern += readBracketExpression(bytes, at: &offset)
      } else if byte != backslash || offset == bytes.count {
        pattern.append(byte)
      } else if let decoded = CharacterEscapes.awk.read(bytes, at: &offset) {
        pattern.append(decoded)
      } else {
        pattern += [backslash, bytes[offset] == UInt8(ascii: "y") ? UInt8(ascii: "b") : bytes[offset]]
        offset += 1
      }
    }
    return try PosixRegex(bytes: pattern, isExtended: true)
  }

  /// Returns a bracket expression in the form of POSIX, where a literal `]` comes first and a literal `-` last.
  private static func readBracketExpression(_ bytes: [UInt8], at offset: inout Int) -> [UInt8] {
    var head: [UInt8] = [UInt8(ascii: "[")]
    var members: [UInt8] = []
    var tail: [UInt8] = []
    for mark in "^]".utf8 where offset < bytes.count && bytes[offset] == mark {
      head.append(mark)
      offset += 1
    }
    while offset < bytes.count, bytes[offset] != UInt8(ascii: "]") {
      let start: Int = offset
      if BracketExpression.parseClass(bytes, at: &offset) != nil {
        members += bytes[start..<offset]
        continue
      }
      offset += 1
      if bytes[start] != backslash || offset == bytes.count {
        members.append(bytes[start])
      } else if let decoded = CharacterEscapes.awk.read(bytes, at: &offset) {
        members.append(decoded)
      } else {
        switch bytes[offset] {
        case UInt8(ascii: "]"): head.append(bytes[offset])
        case UInt8(ascii: "-"): tail = [bytes[offset]]
        default: members.append(bytes[offset])
        }
        offset += 1
      }
    }
    guard offset < bytes.count else { return head + members }
    offset += 1
    return head + members + tail + [UInt8(ascii: "]")]
  }
}
