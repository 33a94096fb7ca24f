/// A 256-bit unsigned integer, with the least significant limb first.
struct UInt256: Equatable, Sendable {
  var limbs: (UInt64, UInt64, UInt64, UInt64)

  static let zero = UInt256(0, 0, 0, 0)
  static let one = UInt256(1, 0, 0, 0)

  init(_ a: UInt64, _ b: UInt64, _ c: UInt64, _ d: UInt64) { limbs = (a, b, c, d) }

  /// Reads up to 32 big-endian bytes; shorter input is zero-extended.
  init(bigEndian bytes: some Collection<UInt8>) {
    self = .zero
    for byte in bytes {
      limbs.3 = limbs.3 << 8 | limbs.2 >> 56
      limbs.2 = limbs.2 << 8 | limbs.1 >> 56
      limbs.1 = limbs.1 << 8 | limbs.0 >> 56
      limbs.0 = limbs.0 << 8 | UInt64(byte)
    }
  }

  var bigEndianBytes: [UInt8] {
    [limbs.3, limbs.2, limbs.1, limbs.0].flatMap { limb in
      stride(from: 56, through: 0, by: -8).map { UInt8(truncatingIfNeeded: limb >> UInt64($0)) }
    }
  }

  static func == (a: UInt256, b: UInt256) -> Bool { a.limbs == b.limbs }

  var isZero: Bool { limbs == (0, 0, 0, 0) }

  func bit(at index: Int) -> Int {
    let limb =
      switch index >> 6 {
      case 0: limbs.0
      case 1: limbs.1
      case 2: limbs.2
      default: limbs.3
      }
    return Int(truncatingIfNeeded: limb >> UInt64(index & 63) & 1)
  }

  func isBelow(_ other: UInt256) -> Bool { subtracting(other).borrow }

  func adding(_ b: UInt256) -> (sum: UInt256, carry: Bool) {
    let (r0, c0) = limbs.0.addingReportingOverflow(b.limbs.0)
    let (r1, c1) = addWithCarry(limbs.1, b.limbs.1, carry: c0)
    let (r2, c2) = addWithCarry(limbs.2, b.limbs.2, carry: c1)
    let (r3, c3) = addWithCarry(limbs.3, b.limbs.3, carry: c2)
    return (UInt256(r0, r1, r2, r3), c3)
  }

  func subtracting(_ b: UInt256) -> (difference: UInt256, borrow: Bool) {
    let (r0, c0) = limbs.0.subtractingReportingOverflow(b.limbs.0)
    let (r1, c1) = subtractWithBorrow(limbs.1, b.limbs.1, borrow: c0)
    let (r2, c2) = subtractWithBorrow(limbs.2, b.limbs.2, borrow: c1)
    let (r3, c3) = subtractWithBorrow(limbs.3, b.limbs.3, borrow: c2)
    return (UInt256(r0, r1, r2, r3), c3)
  }
}

@inline(__always)
private func addWithCarry(_ a: UInt64, _ b: UInt64, carry: Bool) -> (UInt64, Bool) {
  let (partial, first) = a.addingReportingOverflow(b)
  let (sum, second) = partial.addingReportingOverflow(carry ? 1 : 0)
  return (sum, first || second)
}

@inline(__always)
private func subtractWithBorrow(_ a: UInt64, _ b: UInt64, borrow: Bool) -> (UInt64, Bool) {
  let (partial, first) = a.subtractingReportingOverflow(b)
  let (difference, second) = partial.subtractingReportingOverflow(borrow ? 1 : 0)
  return (difference, first || second)
}

/// An odd modulus above 2^255, for arithmetic on residues in Montgomery's form: `x` stands as `x · 2^256 mod m`.
///
/// Source: P. Montgomery, *Modular Multiplication Without Trial Division* (1985); Koç, Acar, Kaliski, *Analyzing and
/// Comparing Montgomery Multiplication Algorithms* (1996), CIOS.
struct MontgomeryModulus256: Sendable {
  let value: UInt256
  /// The number 1 in Montgomery form, which is 2^256 mod m.
  let one: UInt256
  /// The negated inverse of the modulus, -m⁻¹ mod 2^64, which Montgomery reduction uses.
  private let inverse: UInt64
  /// The constant 2^512 mod m. Multiplying by it converts a number to Montgomery form.
  private let square: UInt256

  init(_ value: UInt256) {
    self.value = value
    // Each Newton iteration doubles the number of correct bits of 1/m.
    var found = value.limbs.0
    for _ in 0..<6 { found = found &* (2 &- value.limbs.0 &* found) }
    inverse = 0 &- found
    one = UInt256.zero.subtracting(value).difference
    var power = one
    for _ in 0..<256 { power = MontgomeryModulus256.sum(power, power, modulo: value) }
    square = power
  }

  func toMontgomery(_ x: UInt256) -> UInt256 { product(reduced(x), square) }
  func fromMontgomery(_ x: UInt256) -> UInt256 { product(x, .one) }

  /// Reduces a number below 2^256 modulo m.
  func reduced(_ x: UInt256) -> UInt256 { x.isBelow(value) ? x : x.subtracting(value).difference }

  func sum(_ a: UInt256, _ b: UInt256) -> UInt256 { MontgomeryModulus256.sum(a, b, modulo: value) }

  private static func sum(_ a: UInt256, _ b: UInt256, modulo m: UInt256) -> UInt256 {
    let (sum, carry) = a.adding(b)
    let (less, borrow) = sum.subtracting(m)
    return carry || !borrow ? less : sum
  }

  func difference(_ a: UInt256, _ b: UInt256) -> UInt256 {
    let (difference, borrow) = a.subtracting(b)
    return borrow ? difference.adding(value).sum : difference
  }

  /// Returns the Montgomery product, `a · b / 2^256 mod m`.
  func product(_ a: UInt256, _ b: UInt256) -> UInt256 {
    var t: (UInt64, UInt64, UInt64, UInt64, UInt64) = (0, 0, 0, 0, 0)
    accumulateProduct(into: &t, multiplicand: a, digit: b.limbs.0)
    accumulateProduct(into: &t, multiplicand: a, digit: b.limbs.1)
    accumulateProduct(into: &t, multiplicand: a, digit: b.limbs.2)
    accumulateProduct(into: &t, multiplicand: a, digit: b.limbs.3)
    let result = UInt256(t.0, t.1, t.2, t.3)
    let (less, borrow) = result.subtracting(value)
    return t.4 != 0 || !borrow ? less : result
  }

  /// Performs one step of Montgomery multiplication: `t = (t + a · digit + q · m) / 2^64`, where `q` is chosen so that
  /// the division has no remainder.
  @inline(__always)
  private func accumulateProduct(
    into t: inout (UInt64, UInt64, UInt64, UInt64, UInt64), multiplicand a: UInt256, digit: UInt64
  ) {
    var carry: UInt64 = 0
    let t0 = multiplyAdd(a.limbs.0, digit, addend: t.0, carry: &carry)
    let t1 = multiplyAdd(a.limbs.1, digit, addend: t.1, carry: &carry)
    let t2 = multiplyAdd(a.limbs.2, digit, addend: t.2, carry: &carry)
    let t3 = multiplyAdd(a.limbs.3, digit, addend: t.3, carry: &carry)
    let (t4, over) = t.4.addingReportingOverflow(carry)
    let q = t0 &* inverse
    carry = 0
    _ = multiplyAdd(value.limbs.0, q, addend: t0, carry: &carry)
    t.0 = multiplyAdd(value.limbs.1, q, addend: t1, carry: &carry)
    t.1 = multiplyAdd(value.limbs.2, q, addend: t2, carry: &carry)
    t.2 = multiplyAdd(value.limbs.3, q, addend: t3, carry: &carry)
    let (top, second) = t4.addingReportingOverflow(carry)
    t.3 = top
    t.4 = (over ? 1 : 0) &+ (second ? 1 : 0)
  }

  /// The inverse by Fermat's little theorem: the modulus must be prime.
  func inverse(_ x: UInt256) -> UInt256 {
    let exponent = value.subtracting(UInt256(2, 0, 0, 0)).difference
    var result = one
    for bit in stride(from: 255, through: 0, by: -1) {
      result = product(result, result)
      if exponent.bit(at: bit) == 1 { result = product(result, x) }
    }
    return result
  }
}

/// Returns the low 64 bits of `a · b + c + carry`, and stores the high 64 bits in `carry`.
@inline(__always)
private func multiplyAdd(_ a: UInt64, _ b: UInt64, addend c: UInt64, carry: inout UInt64) -> UInt64 {
  let (high, low) = a.multipliedFullWidth(by: b)
  let (first, c1) = low.addingReportingOverflow(c)
  let (second, c2) = first.addingReportingOverflow(carry)
  carry = high &+ (c1 ? 1 : 0) &+ (c2 ? 1 : 0)
  return second
}
