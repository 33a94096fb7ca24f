/// Two sums from which a single damaged byte can be found and corrected.
///
/// If byte `i` changes by `d`, the plain sum changes by `d` and the sum weighted by position by `i * d`. Other damage
/// can look the same, so the caller checks the result against a digest.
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
  public func repairing(_ bytes: [UInt8]) -> [UInt8]? {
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
