#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

// Tests that run on each line of a file. The quick build makes a loop over characters far slower than these.

extension String {
  /// Returns whether the text has one of these ASCII characters before any NUL.
  func hasAny(of characters: String) -> Bool { strpbrk(self, characters) != nil }

  /// The number of spaces and tabs at the beginning.
  var indentationWidth: Int { Int(strspn(self, " \t")) }
}

extension [UInt8] {
  /// Returns whether there are more LFs than `limit`, or else more CRs, without decoding the text.
  func hasMoreLines(than limit: Int) -> Bool {
    count(of: "\n", upTo: limit + 1) > limit || count(of: "\r", upTo: limit + 1) > limit
  }

  func count(of character: Unicode.Scalar, upTo limit: Int = .max) -> Int {
    withUnsafeBytes { bytes in
      guard var start = bytes.baseAddress else { return 0 }
      let end = start + bytes.count
      var found = 0
      while found < limit, let next = memchr(start, Int32(character.value), end - start) {
        start = UnsafeRawPointer(next) + 1
        found += 1
      }
      return found
    }
  }
}
