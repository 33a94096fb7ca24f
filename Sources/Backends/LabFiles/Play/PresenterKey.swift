import OSSupport

/// A key press during a presentation.
enum PresenterKey: Equatable {
  case letter(Character)
  case enter, tab, backspace
  /// Right Arrow or Page Down, which presentation remotes send.
  case forward
  /// Left Arrow or Page Up.
  case back
  /// Up Arrow: recalls an earlier ad hoc command.
  case recall
  /// Ctrl+U, which clears the line that is being typed.
  case clear
  /// The Escape key.
  case cancel
  /// Ctrl+N: shows the presenter notes.
  case notes
  /// Ctrl+C, which interrupts the presentation.
  case interrupt
  /// Ctrl+D, or the terminal has closed.
  case quit
  /// Any key that has no function.
  case other
}

/// Decodes a terminal's input bytes into key presses, one at a time.
struct PresenterKeyReader {
  private let read: (_ waits: Bool) -> UInt8?
  /// A byte that was read after Escape but turned out not to start an escape sequence. The byte is decoded as the next
  /// key press.
  private var held: UInt8?

  init(read: @escaping (_ waits: Bool) -> UInt8?) { self.read = read }

  mutating func next() -> PresenterKey {
    guard let byte = held.take() ?? read(true) else { return .quit }
    switch byte {
    case 0x03: return .interrupt
    case 0x04: return .quit
    case 0x08, 0x7F: return .backspace
    case 0x09: return .tab
    case 0x0A, 0x0D: return .enter
    case 0x0E: return .notes
    case 0x15: return .clear
    case 0x1B: return readEscapeSequence()
    case ..<0x20: return .other
    default:
      // In UTF-8 the first byte has as many leading ones as the character has bytes.
      let rest = (1..<max(1, (~byte).leadingZeroBitCount)).compactMap { _ in read(false) }
      return String(decoding: [byte] + rest, as: UTF8.self).printable.first.map(PresenterKey.letter) ?? .other
    }
  }

  private mutating func readEscapeSequence() -> PresenterKey {
    let second = read(false)
    guard second == UInt8(ascii: "[") || second == UInt8(ascii: "O") else {
      held = second
      return .cancel
    }
    var name: [UInt8] = []
    while name.last ?? 0 < 0x40, let byte = read(false) { name.append(byte) }
    switch String(decoding: name, as: UTF8.self) {
    case "C", "6~": return .forward
    case "D", "5~": return .back
    case "A": return .recall
    default: return .other
    }
  }
}
