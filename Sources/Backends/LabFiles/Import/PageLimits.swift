import SimBase

/// The size of a page that `lab import` converts, beside its 1 MiB. Each limit is tested before the costly work.
enum PageLimits {
  static let lineCount: Int = 100_000
  static let proseLineCount: Int = 20_000
  /// The indentation of all prose together, which only deeply nested lists reach.
  static let indentationKiB: Int = 256

  /// Returns what a page has too much of, or nil if it is within the limits for prose.
  static func excess(in lines: ArraySlice<String>) -> String? {
    var rest = lines
    var count = 0
    var indentation = 0
    while let line = rest.first {
      if ForeignCodeBlock(consuming: &rest) != nil { continue }
      rest.removeFirst()
      count += 1
      indentation += line.indentationWidth
      if count > proseLineCount { return "more than \(proseLineCount) lines outside its code blocks" }
      if indentation > indentationKiB << 10 { return "more than \(indentationKiB) KiB of indentation in its lists" }
    }
    return nil
  }
}
