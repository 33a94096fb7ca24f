import Engine
import EngineTypes
import Invariants
import SimBase
import SimKernel
import Simulation
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// A randomized fault test of a swarm. Nodes crash and restart, links are cut, and users create, update, drain and
/// remove objects, all drawn from one seed, while invariants are checked after every event. Then all faults are healed,
/// and the swarm must converge to its desired state.
///
/// A storm is a value, so a copy runs exactly like the original. Each step has its own RNG, so omitting steps barely
/// changes the others; `shrink` relies on that to minimize a failing storm.
///
/// Source: tigerbeetle/tigerbeetle `src/vopr.zig` (safety first, then a healed core and liveness).
public struct FaultStorm: Sendable {
  /// A fault that the storm has injected and must heal later.
  private enum InjectedFault: Sendable, Equatable {
    case down(HostID)
    case cut(HostID)
    /// The two groups of nodes are partitioned from each other.
    case partitioned([HostID], [HostID])
    /// Any other kind of fault. It stays active until the fault test heals it by ID.
    case persistent(Fault)
  }

  /// The storm's parameters.
  public let plan: FaultStormParameters
  /// The simulated cluster.
  public internal(set) var lab: Simulation
  /// The log of the steps taken so far.
  public private(set) var log: [String] = []
  /// The results so far.
  public private(set) var report: FaultStormReport

  private var users = SimulatedSwarmUsers()
  private var broken: [InjectedFault] = []
  private var stepsDone = 0
  /// The unfinished requests that simulated clients have sent to the storm's services.
  var clientRequests: [RequestID] = []

  /// Forms a swarm and creates its initial services.
  public init(_ plan: FaultStormParameters, checker: InvariantChecker = InvariantChecker()) throws(SwarmSetupError) {
    self.plan = plan
    lab = try Simulation.makeSwarm(managers: plan.managers, workers: plan.workers, seed: plan.seed, checker: checker)
    report = FaultStormReport(plan)
    users.startsFirst = plan.startsFirst
    users.isWide = plan.isWide
    users.createInitialObjects(in: &lab)
  }

  /// Runs all steps, heals all faults and waits for the swarm to recover. `afterEachStep` lets a test inspect or damage
  /// the cluster while the storm runs.
  public mutating func run(afterEachStep between: (inout FaultStorm) -> Void = { _ in }) -> FaultStormReport {
    while tryRunNextStep() { between(&self) }
    healAllFaults()
    awaitRecovery(afterEachStep: between)
    return report
  }

  /// Advances virtual time and then takes one random step: a user request, a fault or a repair. Returns false if no
  /// steps remain or an invariant has been violated.
  public mutating func tryRunNextStep() -> Bool {
    if stepsDone >= plan.lastStep || lab.checker?.violations.isEmpty == false { return false }
    stepsDone += 1
    var rng = SeededRNG(seed: plan.seed, label: "storm/step/\(stepsDone)")
    lab.advance(by: rng.duration(in: .milliseconds(10)..<plan.longestPause))
    if plan.shouldRunStep(stepsDone) { takeRandomStep(using: &rng) }
    sendRandomRequestToService(using: &rng)
    users.collectResponses(in: &lab)
    return true
  }

  private mutating func takeRandomStep(using rng: inout SeededRNG) {
    let entryCount = log.count
    let reasonIfSkipped: String
    if rng.randomBool(numerator: plan.requestShare, denominator: 100) {
      if let note = users.sendRandomRequest(in: &lab, rng: &rng) { appendToLog(note) }
      reasonIfSkipped = "the drawn request has no target, or no manager is up"
    } else if rng.randomBool(numerator: plan.healShare, denominator: 100) {
      healRandomFault(using: &rng)
      reasonIfSkipped = "there is no fault to heal"
    } else {
      injectRandomFault(using: &rng)
      reasonIfSkipped = "the drawn fault has no target, is in effect already, or would destroy the swarm's data"
    }
    // Every step that does something writes an entry.
    if log.count > entryCount { return }
    report.skippedSteps += 1
    appendToLog("skipped: \(reasonIfSkipped)")
  }

  /// Heals all faults.
  public mutating func healAllFaults() {
    while let last = broken.popLast() { healFault(last) }
    for brief in lab.world.faults.active { lab.applyFault(.healFault(brief.id)) }
    lab.checkAllInvariants()
    appendToLog("all faults are healed")
  }

  /// Waits until the swarm has converged to its desired state or the timeout expires, then completes the report.
  public mutating func awaitRecovery(afterEachStep between: (inout FaultStorm) -> Void = { _ in }) {
    let end = lab.now + FaultStormTimeouts.recoveryTimeout(nodeCount: lab.world.hosts.count)
    let start = lab.now
    var unmet = ["no request was sent to the swarm"]
    while lab.now < end, !unmet.isEmpty, lab.checker?.violations.isEmpty != false {
      lab.advance(by: .seconds(1))
      between(&self)
      users.collectResponses(in: &lab)
      users.performManualRecovery(in: &lab)
      if users.isSwarmLost {
        report.isSwarmLost = true
        unmet = []
        break
      }
      users.sendRepairRequests(in: &lab)
      addManualInterventionsToReport()
      unmet = users.describeUnfinishedRecovery(in: lab)
      if unmet.isEmpty { unmet = ConvergenceChecker.unmetConvergenceConditions(in: lab.world) }
      if unmet.isEmpty { unmet = probePublishedPortReturningFailures() }
    }
    // The swarm's state often explains why the users' repairs failed.
    if !unmet.isEmpty {
      for fact in ConvergenceChecker.unmetConvergenceConditions(in: lab.world) where !unmet.contains(fact) {
        unmet.append(fact)
      }
    }
    lab.checkAllInvariants()
    report.recordFinalResults(
      from: lab, unmetConditions: unmet, acknowledgedRequests: users.acknowledged, recoveryDuration: lab.now - start,
      stepLog: log)
  }

  private mutating func addManualInterventionsToReport() {
    for action in users.rescues { appendToLog("by hand: \(action)") }
    report.rescues += users.rescues
    users.rescues = []
  }

  // MARK: Faults

  private mutating func injectRandomFault(using rng: inout SeededRNG) {
    let hosts = lab.world.hosts
    let up = hosts.filter { lab.world[$0].isUp }
    if plan.isWide && rng.randomBool(numerator: 2, denominator: 5) {
      return injectRandomAdvancedFault(among: hosts, rng: &rng)
    }
    switch rng.nextBelow(8) {
    case 0, 1:
      guard let host = rng.pick(up) else { return }
      let losesPower = rng.randomBool(numerator: 1, denominator: 2)
      killNode(
        host, with: losesPower ? .powerCut(host) : .kill(host),
        loggedAs: (losesPower ? FaultVerb.powerCut : .kill).word)
    case 2:
      guard let leader = lab.leader else { return }
      killNode(leader, with: .kill(leader), loggedAs: "kill leader")
    case 3:
      guard let host = rng.pick(hosts.filter { !broken.contains(.cut($0)) }) else { return }
      lab.applyFault(.cut(host))
      broken.append(.cut(host))
      report.cuts += 1
      appendToLog("cut \(hostname(of: host))")
    case 4:
      guard let a = rng.pick(hosts), let b = rng.pick(hosts.filter { $0 != a }) else { return }
      partitionHosts([a], from: [b])
    case 5:
      if hosts.count < 2 { return }
      var sides = hosts
      rng.shuffle(&sides)
      let border = rng.int(in: 1..<sides.count)
      partitionHosts(Array(sides[..<border]), from: Array(sides[border...]))
    case 6:
      // A restart so quick that the swarm hardly notices it.
      guard let host = rng.pick(up) else { return }
      lab.applyFault(.kill(host))
      lab.advance(by: rng.duration(in: .milliseconds(1)..<Duration.seconds(2)))
      lab.applyFault(.restart(host))
      report.kills += 1
      appendToLog("kill and restart \(hostname(of: host))")
    default: users.disruptRandomContainer(in: &lab, rng: &rng).map { appendToLog($0) }
    }
  }

  /// Injects a random fault from the extended set, such as packet loss or a lost disk. The extended set is used only if
  /// `FaultStormParameters.isWide` is true.
  private mutating func injectRandomAdvancedFault(among hosts: [HostID], rng: inout SeededRNG) {
    guard let host = rng.pick(hosts) else { return }
    switch rng.nextBelow(8) {
    case 0...1: if lab.world[host].isUp { injectFaultUntilHealed(.freeze(host)) }
    case 2: injectFaultUntilHealed(.blockPort(host, SwarmNode.managerPort))
    case 3: injectFaultUntilHealed(.slow(host, rng.duration(in: .milliseconds(5)..<Duration.seconds(2))))
    case 4: injectFaultUntilHealed(.lossy(host, percent: rng.int(in: 5..<60)))
    case 5:
      // This cut heals automatically.
      let duration = rng.duration(in: .seconds(1)..<Duration.seconds(40))
      if broken.contains(.cut(host)) { return }
      lab.applyFault(.cut(host), for: duration)
      report.cuts += 1
      appendToLog("cut \(hostname(of: host)) for \(duration)")
    case 6:
      let duration = rng.duration(in: .seconds(20)..<Duration.seconds(200))
      appendToLog("let \(duration) pass")
      lab.advance(by: duration)
    default: if canSwarmSurviveDiskWipe(host) { killNode(host, with: .wipe(host), loggedAs: FaultVerb.wipe.word) }
    }
  }

  /// Returns whether the swarm can recover if this node's disk is wiped, which requires that it keeps its quorum.
  private func canSwarmSurviveDiskWipe(_ host: HostID) -> Bool {
    guard lab.world[host].isUp else { return false }
    guard let id = lab.world[host].raftID else { return lab.world[host].certificateRole != .manager }
    guard let leader = lab.leader else { return false }
    let members = lab.world[leader].raftMembers
    let others = members.count { member in
      member.id != id && lab.world.hosts.contains { lab.world[$0].isUp && lab.world[$0].raftID == member.id }
    }
    return others >= members.count / 2 + 1
  }

  private mutating func injectFaultUntilHealed(_ fault: Fault) {
    if broken.contains(.persistent(fault)) { return }
    lab.applyFault(fault)
    broken.append(.persistent(fault))
    report.cuts += 1
    appendToLog(FaultParser.commandText(for: fault, in: lab.world))
  }

  private mutating func killNode(_ host: HostID, with fault: Fault, loggedAs logVerb: String) {
    lab.applyFault(fault)
    broken.append(.down(host))
    report.kills += 1
    appendToLog("\(logVerb) \(hostname(of: host))")
  }

  private mutating func partitionHosts(_ firstGroup: [HostID], from secondGroup: [HostID]) {
    // The world has one block per pair of nodes, so healing one of two overlapping partitions would affect the other.
    let isNew = !broken.contains {
      if case .partitioned(let a, let b) = $0 { partitionsOverlap(a, b, firstGroup, secondGroup) } else { false }
    }
    if !isNew { return }
    for a in firstGroup { for b in secondGroup { lab.applyFault(.block(a, b)) } }
    broken.append(.partitioned(firstGroup, secondGroup))
    report.cuts += 1
    appendToLog("partition \(firstGroup.map(hostname)) | \(secondGroup.map(hostname))")
  }

  private func partitionsOverlap(
    _ firstSideA: [HostID], _ firstSideB: [HostID], _ secondSideA: [HostID], _ secondSideB: [HostID]
  ) -> Bool {
    secondSideA.contains { one in
      secondSideB.contains { other in
        firstSideA.contains(one) && firstSideB.contains(other) || firstSideA.contains(other) && firstSideB.contains(one)
      }
    }
  }

  private mutating func healRandomFault(using rng: inout SeededRNG) {
    if broken.isEmpty { return }
    let index = rng.int(in: 0..<broken.count)
    healFault(broken.remove(at: index))
  }

  private mutating func healFault(_ injectedFault: InjectedFault) {
    switch injectedFault {
    case .down(let host):
      lab.applyFault(.restart(host))
      report.restarts += 1
      appendToLog("restart \(hostname(of: host))")
    case .cut(let host):
      lab.applyFault(.heal(host))
      appendToLog("heal \(hostname(of: host))")
    case .partitioned(let some, let others):
      for a in some { for b in others { lab.applyFault(.unblock(a, b)) } }
      appendToLog("join \(some.map(hostname)) | \(others.map(hostname))")
    case .persistent(let fault):
      for active in lab.world.faults.active where active.fault == fault { lab.applyFault(.healFault(active.id)) }
      appendToLog("heal \(FaultParser.commandText(for: fault, in: lab.world))")
    }
  }

  private func hostname(of host: HostID) -> String { lab.world[host].hostname }
  private mutating func appendToLog(_ message: String) { log.append("\(lab.now)  step \(stepsDone): \(message)") }
}
