import ServiceReading
import SimBase
import SwarmModel

/// The two ends of a call whose name leads to the same service before and after a change.
struct CallEnds {
  private struct Versions<Value> {
    let old: Value
    let new: Value

    func map<Other>(_ transform: (Value) -> Other) -> Versions<Other> {
      Versions<Other>(old: transform(old), new: transform(new))
    }
  }

  let calleeName: String
  private let port: Versions<UInt32?>
  private let caller: Versions<ContainerSpec>
  private let callee: Versions<ContainerSpec>
  private let portsInUse: [UInt32]

  /// `portsInUse` are all on which the callee was called or published before the change.
  init?(of call: ServiceCall, after earlier: ServiceCall, portsInUse: [UInt32]) {
    self.portsInUse = portsInUse
    guard let oldCaller = earlier.caller.task.container, let newCaller = call.caller.task.container,
      let oldCallee = earlier.callee?.task.container, let newCallee = call.callee?.task.container
    else { return nil }
    calleeName = call.callee?.name ?? ""
    port = Versions(old: earlier.address.port, new: call.address.port)
    caller = Versions(old: oldCaller, new: newCaller)
    callee = Versions(old: oldCallee, new: newCallee)
  }

  /// What the ends agreed on, and no longer do.
  var failure: Loss.CallFailure? {
    if hasLostPort { return .wrongPort }
    return failureOfLogin ?? (hasLeftDatabase ? .otherDatabase : nil)
  }

  // MARK: The database

  /// A store makes the database of its settings only at its first start, so a change at its end makes no new one.
  private var hasLeftDatabase: Bool {
    let asked = caller.map(\.databaseNames)
    let made = callee.old.databaseNames
    if asked.old.isDisjoint(with: made) || !asked.new.isDisjoint(with: made) { return false }
    return !asked.new.isSubset(of: asked.old)
  }

  // MARK: The port

  private var hasLostPort: Bool {
    let known = callee.map(\.knownPorts)
    guard let called = port.new, !known.new.isEmpty, !known.new.contains(called) else { return false }
    // A program that has answered on another port than its settings show has several.
    if known.old.isEmpty { return !known.new.contains(where: portsInUse.contains) || called != port.old }
    return port.old.map(known.old.contains) ?? true
  }

  var jointPort: (old: String, new: String)? {
    guard let old = port.old, let new = port.new, old != new, callee.new.statedPort == new else { return nil }
    return ("\(old)", "\(new)")
  }

  // MARK: The password

  private var failureOfLogin: Loss.CallFailure? {
    let sent = caller.map(Password.all)
    let expected = callee.map(Password.all)
    let shared = sent.old.intersection(expected.old)
    if shared.isEmpty || !sent.new.isDisjoint(with: expected.new) { return nil }
    // Another user has a password of its own.
    if caller.old.loginNames != caller.new.loginNames { return nil }
    let hasCallerKeptIt = !shared.isDisjoint(with: sent.new)
    if hasCallerKeptIt, callee.new.keepsFirstPassword { return nil }
    let replacements = sent.new.subtracting(sent.old).union(expected.new.subtracting(expected.old))
    if replacements.isEmpty { return nil }
    return shared.union(replacements).allSatisfy { $0.value != nil } ? .wrongPassword : .otherSecret
  }

  var jointPassword: (old: String, new: String)? {
    if callee.new.keepsFirstPassword { return nil }
    let old = Password.all(of: caller.old).intersection(Password.all(of: callee.old))
    let new = Password.all(of: caller.new).intersection(Password.all(of: callee.new))
    guard old.count == 1, new.count == 1, old != new, let oldValue = old.first?.value, let newValue = new.first?.value
    else { return nil }
    return (oldValue, newValue)
  }
}
