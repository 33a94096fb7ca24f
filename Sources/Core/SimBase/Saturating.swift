/// Arithmetic that stops at a type's bounds instead of trapping, for numbers that come from outside.
extension FixedWidthInteger {
  /// Adds, clamping the result to the type's range.
  @inlinable public func saturatingAdd(_ other: Self) -> Self {
    let (result, overflow) = addingReportingOverflow(other)
    return overflow ? (other < 0 ? .min : .max) : result
  }

  /// Subtracts, clamping the result to the type's range.
  @inlinable public func saturatingSubtract(_ other: Self) -> Self {
    let (result, overflow) = subtractingReportingOverflow(other)
    return overflow ? (other < 0 ? .max : .min) : result
  }

  /// Multiplies, clamping the result to the type's range.
  @inlinable public func saturatingMultiply(_ other: Self) -> Self {
    let (result, overflow) = multipliedReportingOverflow(by: other)
    return overflow ? ((self < 0) == (other < 0) ? .max : .min) : result
  }

  /// Truncates a floating-point number and clamps it to the type's range. NaN becomes 0.
  public init(saturating number: Double) {
    self = Self(exactly: number.rounded(.towardZero)) ?? (number.isNaN ? 0 : number < 0 ? .min : .max)
  }
}
