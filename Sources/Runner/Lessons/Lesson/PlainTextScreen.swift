import OSSupport

/// The text that terminal output leaves on a screen: without colours, and with only the last state of redrawn lines.
struct PlainTextScreen {
  private var lines: [[UInt8]] = [[]]
  private var row: Int = 0
  /// Whether the next character replaces the current line.
  private var isAtLineStart: Bool = true

  private static let escape: UInt8 = 0x1B

  init(_ output: ArraySlice<UInt8>) {
    var rest = output
    while let byte = rest.popFirst() {
      switch byte {
      case UInt8(ascii: "\n"): move(toRow: row + 1)
      case UInt8(ascii: "\r"): isAtLineStart = true
      case Self.escape: if rest.popFirst() == UInt8(ascii: "[") { applyControlSequence(from: &rest) }
      case UInt8(ascii: "\t"), UInt8(ascii: " ")...:
        if isAtLineStart { lines[row] = [] }
        isAtLineStart = false
        lines[row].append(byte)
      default: break
      }
    }
  }

  var text: String {
    let lastUsedRow = lines.lastIndex { !$0.isEmpty } ?? 0
    return lines[...lastUsedRow].map { String(decoding: $0, as: UTF8.self) }.joined(separator: "\n").printable
  }

  private mutating func applyControlSequence(from rest: inout ArraySlice<UInt8>) {
    let parameters = rest.prefix { $0 < UInt8(ascii: "@") }
    rest = rest.dropFirst(parameters.count)
    let count = Int(UInt8(String(decoding: parameters, as: UTF8.self)) ?? 1)
    switch rest.popFirst() {
    case UInt8(ascii: "A"): move(toRow: row - count)
    case UInt8(ascii: "B"): move(toRow: row + count)
    case UInt8(ascii: "H"):
      // Full-screen programs, such as `watch`, move the cursor home before each frame.
      lines = [[]]
      move(toRow: 0)
    default: break
    }
  }

  private mutating func move(toRow target: Int) {
    row = min(max(target, 0), lines.count)
    if row == lines.count { lines.append([]) }
    isAtLineStart = true
  }
}
