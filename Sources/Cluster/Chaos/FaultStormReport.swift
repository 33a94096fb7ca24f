import Invariants
import SimBase
import Simulation
import World

/// The steps, statistics and failures of a storm.
public struct FaultStormReport: Sendable, CustomStringConvertible {
  /// The storm's parameters.
  public let plan: FaultStormParameters
  /// The invariant violations that were found.
  public private(set) var violations: [InvariantViolation] = []
  /// The convergence conditions that were still unmet when the recovery timeout expired.
  public private(set) var unmet: [String] = []
  /// The log of the steps, one line each.
  public private(set) var log: [String] = []
  /// How many nodes were killed.
  public var kills = 0
  /// How many nodes were started again.
  public var restarts = 0
  /// The number of injected faults that kill no node, such as cut links and partitions.
  public var cuts = 0
  /// How many steps could not be taken. The log has the reasons.
  public internal(set) var skippedSteps: Int = 0
  /// The manual interventions that the swarm needed to recover.
  public var rescues: [String] = []
  /// Whether the quorum was lost for good under autolock. A real swarm cannot recover from that either.
  public internal(set) var isSwarmLost: Bool = false
  /// How many user requests succeeded.
  public private(set) var acknowledged = 0
  /// The invariant checker's statistics.
  public private(set) var checkCounts = InvariantCheckCounts()
  /// How long the swarm took to recover.
  public private(set) var recovery = Duration.zero
  /// How many simulation events were handled.
  public private(set) var events: UInt64 = 0
  /// The virtual time at which the storm ended.
  public private(set) var end = Instant.zero
  /// The hash of the simulation's event trace, in hexadecimal. Identical runs have the same hash.
  public private(set) var traceHex = ""

  init(_ plan: FaultStormParameters) { self.plan = plan }

  /// Whether no invariant was violated and the swarm recovered wherever a real one would.
  public var isClean: Bool { violations.isEmpty && unmet.isEmpty }
  /// Whether the fault test exercised the swarm at all: it injected faults, wrote Raft entries and completed user
  /// requests.
  public var hadEffect: Bool { kills + cuts > 0 && checkCounts.entries > 0 && acknowledged > 0 }

  /// The full report, including the log.
  public var description: String {
    (["\(plan)"] + log + findings + [summary]).joined(separator: "\n")
  }

  /// One line per failure, followed by the command that reproduces them; empty for a clean storm.
  public var findings: [String] {
    let lines = violations.map { "BROKEN  \($0)" } + unmet.map { "UNMET   \($0)" }
    return lines.isEmpty ? [] : lines + ["again: \(plan.command)"]
  }

  /// The text of a lab file that reruns this fault test. The file fails until the cause of the failure is fixed.
  ///
  /// The file describes the steps in prose only. Running them as commands would change their timing and produce a
  /// different run.
  public var labFile: String {
    let lines =
      [
        "---", "title: Storm \(plan.seed)", "nodes: 1", "---", "", "# Storm \(plan.seed)", "", "\(plan).", "",
        "```text",
      ]
      + log + findings.dropLast() + ["```", "", "The swarm must keep its invariants, and recover.", "", "```console"]
      + [
        "$ \(plan.command) --no-shrink | grep -E '^(BROKEN|UNMET|FAILED|clean)' | sed 's/^clean .*/clean/'", "clean",
        "```",
      ]
    return lines.joined(separator: "\n") + "\n"
  }

  /// A one-line summary of the result and the statistics.
  public var summary: String {
    let outcome = isSwarmLost ? "not recoverable (quorum lost under autolock)" : "recovered in \(recovery)"
    return
      "\(isClean ? "clean" : "FAILED") at \(end): \(kills) kills, \(restarts) restarts, \(cuts) cuts, \(acknowledged) "
      + "requests done, \(checkCounts.elections) elections, \(checkCounts.entries) entries, \(checkCounts.placements) placements, "
      + "\(events) events, \(skippedSteps) steps skipped, \(rescues.count) rescues by hand, "
      + "\(outcome), trace \(traceHex) seed \(plan.seed)"
  }

  mutating func recordFinalResults(
    from lab: Simulation, unmetConditions unmet: [String], acknowledgedRequests acknowledged: Int,
    recoveryDuration recovery: Duration, stepLog: [String]
  ) {
    violations = lab.checker?.violations ?? []
    checkCounts = lab.checker?.counts ?? InvariantCheckCounts()
    // A violation ends the storm early, so unmet conditions are meaningless then.
    self.unmet = violations.isEmpty ? unmet : []
    self.acknowledged = acknowledged
    self.recovery = recovery
    self.log = stepLog
    events = lab.world.handledEvents
    end = lab.now
    traceHex = lab.world.traceHex
  }
}
