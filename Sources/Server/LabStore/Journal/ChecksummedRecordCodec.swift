import SimBase

/// Reads and encodes the records of the journal and the state file. Each record has a 4-byte length, a 4-byte checksum
/// and data.
///
/// A partly written record at the end of the file is ignored, because it was never acknowledged. Any other invalid
/// record is corrupt. A single flipped bit is corrected. Worse corruption is reported with its offset, so that later
/// records are never dropped silently.
struct ChecksummedRecordCodec {
  /// The result of reading at an offset.
  enum ReadResult: Equatable {
    /// A complete record.
    case record([UInt8])
    /// The end of the file.
    case end
    /// The file ends with a partial record, left by a crash.
    case torn
    /// The bytes are corrupt.
    case damage
  }

  /// The bytes of the file.
  let bytes: [UInt8]
  /// The offset of the next record.
  private(set) var offset: Int
  /// The number of records in which a flipped bit has been corrected so far.
  private(set) var repairedCount = 0

  private static let headSize = 8
  /// The size, in bytes, of the largest record in which the reader tries to repair a flipped bit. At this size,
  /// searching for the bit takes up to 0.1 s.
  private static let repairLimit = 8_192
  /// How many bytes after a bad record are searched for a valid one.
  private static let searchLimit = 262_144

  /// Starts reading at `offset`.
  init(_ bytes: [UInt8], from offset: Int) {
    self.bytes = bytes
    self.offset = offset
  }

  /// Encodes a record by prefixing the content with its length and checksum.
  static func encodeRecord(_ content: [[UInt8]]) -> [UInt8] {
    let check = content.reduce(FNV.start) { FNV.hash($1, continuingFrom: $0) }
    var bytes: [UInt8] = []
    bytes.reserveCapacity(headSize + content.reduce(0) { $0 + $1.count })
    for word in [UInt32(content.reduce(0) { $0 + $1.count }), UInt32(truncatingIfNeeded: check)] {
      for shift in [24, 16, 8, 0] as [UInt32] { bytes.append(UInt8(truncatingIfNeeded: word >> shift)) }
    }
    for piece in content { bytes += piece }
    return bytes
  }

  /// Reads the next record. The offset advances only if a complete record is found.
  ///
  /// Not inlined: where a caller ignores the record, Swift 6.3's optimiser frees the array before it has filled it.
  @inline(never) mutating func next() -> ReadResult {
    if offset == bytes.count { return .end }
    if let content = verifiedContentRange(at: offset, length: readUInt32(at: offset)) {
      offset = content.upperBound
      return .record(Array(bytes[content]))
    }
    if let (content, end) = recordWithFlippedBitRepaired() {
      offset = end
      repairedCount += 1
      return .record(content)
    }
    return hasRecordLater ? .damage : .torn
  }

  private func readUInt32(at index: Int) -> UInt32 {
    index + 4 > bytes.count ? .max : bytes[index..<index + 4].reduce(0) { $0 << 8 | UInt32($1) }
  }

  private func verifiedContentRange(at offset: Int, length: UInt32) -> Range<Int>? {
    let start = offset + ChecksummedRecordCodec.headSize
    guard start <= bytes.count, Int(length) <= bytes.count - start else { return nil }
    let content = start..<start + Int(length)
    return UInt32(truncatingIfNeeded: FNV.hash(bytes[content])) == readUInt32(at: offset + 4) ? content : nil
  }

  /// Tries to repair the record at the current offset, and returns its content and end offset. The repair succeeds only
  /// if the sole defect is one flipped bit in the length, checksum or content.
  private func recordWithFlippedBitRepaired() -> (content: [UInt8], end: Int)? {
    let length = readUInt32(at: offset)
    let check = readUInt32(at: offset + 4)
    for bit in 0..<UInt32(32) {
      if let content = verifiedContentRange(at: offset, length: length ^ 1 << bit), !content.isEmpty {
        return (Array(bytes[content]), content.upperBound)
      }
    }
    let start = offset + ChecksummedRecordCodec.headSize
    guard start <= bytes.count, Int(length) <= min(bytes.count - start, ChecksummedRecordCodec.repairLimit) else {
      return nil
    }
    let end = start + Int(length)
    var content = Array(bytes[start..<end])
    if (UInt32(truncatingIfNeeded: FNV.hash(content)) ^ check).nonzeroBitCount == 1 { return (content, end) }
    // Reuse the hash of the preceding bytes for each bit that is tried.
    var before = FNV.start
    for index in content.indices {
      let byte = content[index]
      for bit in 0..<8 {
        content[index] = byte ^ 1 << UInt8(bit)
        if UInt32(truncatingIfNeeded: FNV.hash(content[index...], continuingFrom: before)) == check {
          return (content, end)
        }
      }
      content[index] = byte
      before = FNV.hash([byte], continuingFrom: before)
    }
    return nil
  }

  /// Whether more data follows the invalid record at the current offset. A crash can damage only the last record, so
  /// data after an invalid record means that the file is corrupt.
  private var hasRecordLater: Bool {
    let length = Int(readUInt32(at: offset))
    if length < bytes.count - offset - ChecksummedRecordCodec.headSize { return true }
    for start in offset + 1..<min(bytes.count, offset + ChecksummedRecordCodec.searchLimit)
    where readUInt32(at: start) <= ChecksummedRecordCodec.repairLimit {
      if let content = verifiedContentRange(at: start, length: readUInt32(at: start)), content.count > 2 { return true }
    }
    return false
  }
}
