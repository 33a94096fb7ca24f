import OSSupport

/// What a presenter means by a key.
enum StageKey: Equatable {
  case letter(Character)
  case enter, tab, backspace
  /// → or Page Down, which is what a remote control sends.
  case forward
  /// ← or Page Up.
  case back
  /// ↑.
  case recall
  /// ^U.
  case clear
  /// Escape.
  case cancel
  /// ^N.
  case notes
  /// ^C.
  case interrupt
  /// ^D, or the terminal is gone.
  case quit
  /// A key without a meaning.
  case other
}

/// Makes keys of what a terminal sends. What comes early waits its turn.
struct StageKeys {
  private let read: (_ waits: Bool) -> UInt8?
  /// The byte after an Escape that turned out to be a key of its own.
  private var held: UInt8?

  init(read: @escaping (_ waits: Bool) -> UInt8?) { self.read = read }

  mutating func next() -> StageKey {
    guard let byte = held.take() ?? read(true) else { return .quit }
    switch byte {
    case 0x03: return .interrupt
    case 0x04: return .quit
    case 0x08, 0x7F: return .backspace
    case 0x09: return .tab
    case 0x0A, 0x0D: return .enter
    case 0x0E: return .notes
    case 0x15: return .clear
    case 0x1B: return escaped()
    case ..<0x20: return .other
    default:
      // In UTF-8 the first byte has as many leading ones as the character has bytes.
      let rest = (1..<max(1, (~byte).leadingZeroBitCount)).compactMap { _ in read(false) }
      return String(decoding: [byte] + rest, as: UTF8.self).printable.first.map(StageKey.letter) ?? .other
    }
  }

  private mutating func escaped() -> StageKey {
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
