/// Saturating arithmetic, which clamps to the type's bounds instead of trapping on overflow. Used for numbers from user
/// input.
extension FixedWidthInteger {
  /// Adds, clamping the result to the type's range.
  @inlinable public func saturatingAdd(_ other: Self) -> Self {
    let (result, overflow) = addingReportingOverflow(other)
    guard overflow else { return result }
    return other < 0 ? .min : .max
  }

  /// Subtracts, clamping the result to the type's range.
  @inlinable public func saturatingSubtract(_ other: Self) -> Self {
    let (result, overflow) = subtractingReportingOverflow(other)
    guard overflow else { return result }
    return other < 0 ? .max : .min
  }

  /// Multiplies, clamping the result to the type's range.
  @inlinable public func saturatingMultiply(_ other: Self) -> Self {
    let (result, overflow) = multipliedReportingOverflow(by: other)
    guard overflow else { return result }
    return (self < 0) == (other < 0) ? .max : .min
  }

  /// Truncates a floating-point number and clamps it to the type's range. NaN becomes 0.
  public init(saturating number: Double) {
    if let exact = Self(exactly: number.rounded(.towardZero)) {
      self = exact
    } else if number.isNaN {
      self = 0
    } else {
      self = number < 0 ? .min : .max
    }
  }
}
