extension [UInt8] {
  public static let utf8Mark: [UInt8] = [0xEF, 0xBB, 0xBF]

  /// Whether the bytes begin with the byte-order mark of UTF-16, as the files do that PowerShell's `>` writes.
  public var hasUTF16Mark: Bool { starts(with: [0xFF, 0xFE]) || starts(with: [0xFE, 0xFF]) }

  /// The bytes in UTF-8 if they have the mark of UTF-16, and otherwise as they are; nil for broken UTF-16.
  ///
  /// This is for the imitations of go-yaml and dockerd, which read both and cannot use Foundation.
  /// Source: golang.org/x/text `encoding/unicode` (`BOMOverride`).
  public var convertedFromMarkedUTF16: [UInt8]? {
    guard hasUTF16Mark else { return self }
    guard count.isMultiple(of: 2) else { return nil }
    let (high, low): (Int, Int) = self[0] == 0xFE ? (0, 1) : (1, 0)
    let units: [UInt16] = stride(from: 2, to: count, by: 2).map {
      UInt16(self[$0 + high]) << 8 | UInt16(self[$0 + low])
    }
    return String(validating: units, as: UTF16.self).map { Array($0.utf8) }
  }
}
