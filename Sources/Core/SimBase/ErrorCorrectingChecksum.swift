/// A checksum that can locate and correct a single corrupt byte. It consists of the sum of the bytes and their
/// position-weighted sum.
///
/// If byte `i` changes by `d`, the plain sum changes by `d` and the weighted sum by `i * d`. Corruption of several
/// bytes can have the same effect, so the caller must verify the corrected bytes against a digest.
public struct ErrorCorrectingChecksum: Archivable, Equatable {
  private var sum: Int = 0
  private var weightedSum: Int = 0

  public init() {}

  /// Computes the checksums of the bytes.
  public init(of bytes: [UInt8]) {
    for index in bytes.indices {
      sum &+= Int(bytes[index])
      weightedSum &+= index &* Int(bytes[index])
    }
  }

  /// Returns the bytes with one byte corrected; nil if a single damaged byte cannot explain the mismatch.
  public func correctingSingleByteError(in bytes: [UInt8]) -> [UInt8]? {
    let found = ErrorCorrectingChecksum(of: bytes)
    let change = found.sum &- sum
    let (index, isUndefined) = (found.weightedSum &- weightedSum).dividedReportingOverflow(by: change)
    guard !isUndefined, bytes.indices.contains(index) else { return nil }
    var repaired = bytes
    repaired[index] &-= UInt8(truncatingIfNeeded: change)
    return repaired
  }

  public mutating func archive(_ a: inout Archive) {
    a.field(&sum)
    a.field(&weightedSum)
  }
}
