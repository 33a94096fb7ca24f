import OSSupport

/// A minimal terminal emulator that computes the final text of output, such as progress bars, that overwrites itself.
///
/// It supports the sequences that Docker uses: cursor up, down and to a column, and erase line. Colours are dropped.
package struct TerminalEmulator {
  private var lines: [[UInt8]] = [[]]
  private var row = 0
  private var column = 0

  /// Returns the text that remains on the screen after the bytes are written.
  package static func finalText(of bytes: [UInt8]) -> [UInt8] {
    guard bytes.contains(0x1B) || bytes.contains(0x0D) else { return bytes }
    var screen = TerminalEmulator()
    var rest = bytes[...]
    while let byte = rest.popFirst() { screen.interpretByte(byte, remainingBytes: &rest) }
    return Array(screen.lines.joined(separator: [0x0A]))
  }

  /// Returns the last screen that the bytes draw, as printable text that is no longer than they are.
  package static func lastScreen(of bytes: ArraySlice<UInt8>) -> String {
    // Full-screen programs, such as `watch`, move the cursor home before each frame.
    let frameStart = bytes.indices.last { bytes[$0...].starts(with: "\u{1B}[H".utf8) } ?? bytes.startIndex
    var text = finalText(of: Array(bytes[frameStart...])).filter { $0 >= 0x20 || $0 == 0x09 || $0 == 0x0A }
    while text.last == 0x0A { text.removeLast() }
    return String(decoding: text.suffix(bytes.count), as: UTF8.self).printable
  }

  private mutating func interpretByte(_ byte: UInt8, remainingBytes rest: inout ArraySlice<UInt8>) {
    switch byte {
    case 0x0D: column = 0
    case 0x0A:
      moveCursorDown(by: 1)
      column = 0
    case 0x1B where rest.first == UInt8(ascii: "["):
      rest.removeFirst()
      let parameter = rest.prefix { (0x20..<0x40).contains($0) }
      rest = rest.dropFirst(parameter.count)
      applyEscapeSequence(
        finalByte: rest.popFirst() ?? 0,
        parameter: Int(String(decoding: parameter, as: UTF8.self)).map { min(max($0, 0), 1_000) })
    default:
      while lines[row].count < column { lines[row].append(0x20) }
      if column < lines[row].count { lines[row][column] = byte } else { lines[row].append(byte) }
      column += 1
    }
  }

  private mutating func applyEscapeSequence(finalByte: UInt8, parameter: Int?) {
    switch finalByte {
    case UInt8(ascii: "A"): row = max(0, row - (parameter ?? 1))
    case UInt8(ascii: "B"): moveCursorDown(by: parameter ?? 1)
    case UInt8(ascii: "G"): column = max(0, (parameter ?? 1) - 1)
    case UInt8(ascii: "K"): lines[row] = parameter == 2 ? [] : Array(lines[row].prefix(column))
    default: break
    }
  }

  private mutating func moveCursorDown(by count: Int) {
    row += count
    while lines.count <= row { lines.append([]) }
  }
}
