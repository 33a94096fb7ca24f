/// Several streams on one connection, as Docker sends them: a kind, three zeros, a length, and so many bytes.
///
/// Source: moby/moby `pkg/stdcopy`.
struct StreamFrames {
  private var held: [UInt8] = []

  static func frame(_ kind: UInt8, _ bytes: [UInt8]) -> [UInt8] { [kind, 0, 0, 0] + UInt32(bytes.count).wire + bytes }

  /// The frames that are whole with these bytes.
  mutating func take(_ bytes: [UInt8]) -> [(kind: UInt8, bytes: [UInt8])] {
    held += bytes
    var frames: [(kind: UInt8, bytes: [UInt8])] = []
    var start = 0
    while start + 8 <= held.count, case let end = start + 8 + Int(held.long(at: start + 4)), end <= held.count {
      frames.append((held[start], Array(held[start + 8..<end])))
      start = end
    }
    held.removeFirst(start)
    return frames
  }
}

extension FixedWidthInteger {
  /// Its bytes, the highest first.
  var wire: [UInt8] { withUnsafeBytes(of: bigEndian) { Array($0) } }
}

extension [UInt8] {
  func short(at place: Int) -> UInt16 { UInt16(self[place]) << 8 | UInt16(self[place + 1]) }
  func long(at place: Int) -> UInt32 { UInt32(short(at: place)) << 16 | UInt32(short(at: place + 2)) }
}
