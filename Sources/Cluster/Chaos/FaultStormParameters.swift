import SimBase

/// The parameters of a storm (a randomized fault test), which are derived from its seed before it begins.
public struct FaultStormParameters: Sendable, Equatable, CustomStringConvertible {
  /// The random seed for both the simulated cluster and the storm's own choices.
  public var seed: UInt64
  public var managers = 3
  public var workers = 3
  /// The number of steps. Each step sends a user request, injects a fault or heals one.
  public var steps: Int
  /// The longest pause between two steps.
  public var longestPause: Duration
  /// The percentage of steps that are user requests. The others inject or heal faults.
  public var requestShare: UInt64
  /// The percentage of the non-request steps that heal a fault instead of injecting one.
  public var healShare: UInt64
  /// Whether most service updates use the `start-first` order, which starts a new task before stopping the old one.
  public var startsFirst: Bool
  /// Whether the fault test uses all fault types. If false, it only crashes nodes, cuts links, and changes services and
  /// nodes. If true, nodes also freeze, lose their disks, slow down, lose packets or leave, and the cluster's keys,
  /// certificates and autolock setting change.
  public var isWide: Bool
  /// The 1-based numbers of the steps to run; nil to run all steps. During any other step, only the clock advances.
  /// This list is used to reduce a failing test to fewer steps.
  public var only: [Int]?

  /// Draws a plan from the seed.
  public init(seed: UInt64) {
    self.seed = seed
    var rng = SeededRNG(seed: seed, label: "storm/plan")
    steps = rng.int(in: 20..<60)
    longestPause = .milliseconds(Int64(rng.nextBelow(8) + 1) * 1_500)
    requestShare = 20 + rng.nextBelow(50)
    healShare = 35 + rng.nextBelow(30)
    startsFirst = rng.randomBool(numerator: 1, denominator: 2)
    isWide = FaultStormParameters.shouldUseAllFaultTypes(forSeed: seed)
  }

  private static func shouldUseAllFaultTypes(forSeed seed: UInt64) -> Bool {
    var rng = SeededRNG(seed: seed, label: "storm/breadth")
    return rng.randomBool(numerator: 1, denominator: 2)
  }

  /// The number of the last step to take.
  var lastStep: Int { only.map { $0.last ?? 0 } ?? steps }

  /// Returns whether the step with this number is taken.
  func shouldRunStep(_ step: Int) -> Bool { only?.contains(step) ?? true }

  /// The command that reproduces this storm.
  public var command: String {
    var arguments = ["swarmlab", "chaos", "storm", "--seed", "\(seed)"]
    if managers != 3 { arguments += ["--managers", "\(managers)"] }
    if workers != 3 { arguments += ["--workers", "\(workers)"] }
    if isWide != FaultStormParameters.shouldUseAllFaultTypes(forSeed: seed) {
      arguments.append(isWide ? "--wide" : "--narrow")
    }
    if let only { arguments += ["--only", only.map(String.init).joined(separator: ",")] }
    return arguments.joined(separator: " ")
  }

  /// A one-line summary of the plan, printed before the storm runs.
  public var description: String {
    "seed \(seed): \(managers) managers, \(workers) workers, \(only.map { "\($0.count) of " } ?? "")\(steps) steps up to "
      + "\(longestPause) apart, \(requestShare) % requests, \(healShare) % of the other steps heal, "
      + "\(startsFirst ? "start" : "stop")-first, \(isWide ? "all kinds of faults" : "node and link faults only")"
  }
}
