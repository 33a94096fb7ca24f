import SimBase

/// The `tr` applet, which translates, deletes or squeezes bytes.
struct TrApplet: StreamFilter {
  private var map: [UInt8] = Array(0...255)
  private var deleted: [Bool] = Array(repeating: false, count: 256)
  private var squeezed: [Bool] = Array(repeating: false, count: 256)
  private var last: UInt8?

  static func start(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var filter = TrApplet()
    let deletes = invocation.options.hasOption("d")
    let squeezes = invocation.options.hasOption("s")
    let complements = invocation.options.hasOption("c")
    let sets = invocation.operands
    guard let first = sets.first else { return invocation.failWithError("missing operand") }
    if deletes, !squeezes, sets.count > 1 { return invocation.failWithError("extra operand '\(sets[1])'") }
    var from = TrApplet.expandSet(first, isBusybox: invocation.isInBusyboxContainer)
    if complements {
      let listed = from
      from = (0...255).filter { !listed.contains($0) }
    }
    let to = sets.count > 1 ? TrApplet.expandSet(sets[1], isBusybox: invocation.isInBusyboxContainer) : []
    if deletes {
      for byte in from { filter.deleted[Int(byte)] = true }
    } else if let end = to.last {
      for (index, byte) in from.enumerated() { filter.map[Int(byte)] = index < to.count ? to[index] : end }
    } else if !squeezes {
      return invocation.failWithError("missing operand")
    }
    if squeezes { for byte in to.isEmpty ? from : to { filter.squeezed[Int(byte)] = true } }
    return .filter(filter, [])
  }

  /// Expands the ranges, classes and escapes of a `tr` set into its bytes.
  private static func expandSet(_ text: String, isBusybox: Bool) -> [UInt8] {
    let bytes: [UInt8] = Array(text.utf8)
    let backslash: UInt8 = UInt8(ascii: "\\")
    var at: Int = 0
    func readMember() -> UInt8 {
      at += 1
      guard bytes[at - 1] == backslash, at < bytes.count else { return bytes[at - 1] }
      if let decoded = (isBusybox ? CharacterEscapes.busybox : .gnuTr).read(bytes, at: &at) { return decoded }
      // BusyBox takes the backslash of an unknown escape for a member.
      if isBusybox, bytes[at] != backslash { return backslash }
      at += 1
      return bytes[at - 1]
    }
    var members: [UInt8] = []
    while at < bytes.count {
      if let ranges = BracketExpression.parseClass(bytes, at: &at) {
        members += ranges.joined()
        continue
      }
      let first: UInt8 = readMember()
      guard at + 1 < bytes.count, bytes[at] == UInt8(ascii: "-") else {
        members.append(first)
        continue
      }
      at += 1
      let last: UInt8 = readMember()
      members += first <= last ? Array(first...last) : [first, UInt8(ascii: "-"), last]
    }
    return members
  }

  mutating func processInput(_ bytes: [UInt8], into output: inout AppletOutput) {
    output.work += bytes.count * 4
    for byte in bytes where !deleted[Int(byte)] {
      let out = map[Int(byte)]
      if squeezed[Int(out)] && out == last { continue }
      output.out.append(out)
      last = out
    }
  }
}
