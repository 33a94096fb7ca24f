import SimBase

/// Records on the laptop's disk, one after the other: each is its length and a checksum in eight bytes, then its content.
///
/// The lab's journal and its kept state are made of them. What a crash tore off at the end was never acknowledged and is as
/// if it had not been written. Anything else that does not add up is damage: one flipped bit is found and put right, more is
/// named with its place, and nothing behind it is taken for lost in silence.
struct Frames {
  /// What stands at a place in a file.
  enum Piece: Equatable {
    /// A whole record.
    case record([UInt8])
    /// The file is at its end.
    case end
    /// The file ends with what a crash left of a record.
    case torn
    /// Something is here that nobody wrote.
    case damage
  }

  /// The bytes of the file.
  let bytes: [UInt8]
  /// Where the next record begins.
  private(set) var offset: Int
  /// How many records were put right on the way.
  private(set) var mended = 0

  private static let headSize = 8
  /// Records up to this size are searched for a flipped bit: a tenth of a second at most.
  private static let mendLimit = 8_192
  /// How far behind damage the next whole record is looked for.
  private static let searchLimit = 262_144

  /// The records of a file from a place on.
  init(_ bytes: [UInt8], from offset: Int) {
    self.bytes = bytes
    self.offset = offset
  }

  /// A record as it stands in a file.
  static func framed(_ content: [[UInt8]]) -> [UInt8] {
    let check = content.reduce(FNV.start) { FNV.hash($1, after: $0) }
    var bytes: [UInt8] = []
    bytes.reserveCapacity(headSize + content.reduce(0) { $0 + $1.count })
    for word in [UInt32(content.reduce(0) { $0 + $1.count }), UInt32(truncatingIfNeeded: check)] {
      for shift in [24, 16, 8, 0] as [UInt32] { bytes.append(UInt8(truncatingIfNeeded: word >> shift)) }
    }
    for piece in content { bytes += piece }
    return bytes
  }

  /// What comes next; the place moves on behind a whole record, and stays at anything else.
  ///
  /// Not inlined: where a caller ignores the record, Swift 6.3's optimiser frees the array before it has filled it.
  @inline(never) mutating func next() -> Piece {
    if offset == bytes.count { return .end }
    if let content = content(at: offset, length: word(offset)) {
      offset = content.upperBound
      return .record(Array(bytes[content]))
    }
    if let (content, end) = mendedContent() {
      offset = end
      mended += 1
      return .record(content)
    }
    return hasRecordLater ? .damage : .torn
  }

  private func word(_ place: Int) -> UInt32 {
    place + 4 > bytes.count ? .max : bytes[place..<place + 4].reduce(0) { $0 << 8 | UInt32($1) }
  }

  private func content(at offset: Int, length: UInt32) -> Range<Int>? {
    let start = offset + Frames.headSize
    guard start <= bytes.count, Int(length) <= bytes.count - start else { return nil }
    let content = start..<start + Int(length)
    return UInt32(truncatingIfNeeded: FNV.hash(bytes[content])) == word(offset + 4) ? content : nil
  }

  /// The record here if a single flipped bit is all that is wrong with it: in its length, its checksum or its content.
  private func mendedContent() -> (content: [UInt8], end: Int)? {
    let (length, check) = (word(offset), word(offset + 4))
    for bit in 0..<UInt32(32) {
      if let content = content(at: offset, length: length ^ 1 << bit), !content.isEmpty {
        return (Array(bytes[content]), content.upperBound)
      }
    }
    let start = offset + Frames.headSize
    guard start <= bytes.count, Int(length) <= min(bytes.count - start, Frames.mendLimit) else { return nil }
    let end = start + Int(length)
    var content = Array(bytes[start..<end])
    if (UInt32(truncatingIfNeeded: FNV.hash(content)) ^ check).nonzeroBitCount == 1 { return (content, end) }
    // The hash of what is before a byte need not be found again for each of its bits.
    var before = FNV.start
    for index in content.indices {
      let byte = content[index]
      for bit in 0..<8 {
        content[index] = byte ^ 1 << UInt8(bit)
        if UInt32(truncatingIfNeeded: FNV.hash(content[index...], after: before)) == check { return (content, end) }
      }
      content[index] = byte
      before = FNV.hash([byte], after: before)
    }
    return nil
  }

  /// Whether something stands behind this place that a crash cannot have left there, as it tears the last record alone.
  private var hasRecordLater: Bool {
    let length = Int(word(offset))
    if length < bytes.count - offset - Frames.headSize { return true }
    for place in offset + 1..<min(bytes.count, offset + Frames.searchLimit) where word(place) <= Frames.mendLimit {
      if let content = content(at: place, length: word(place)), content.count > 2 { return true }
    }
    return false
  }
}
