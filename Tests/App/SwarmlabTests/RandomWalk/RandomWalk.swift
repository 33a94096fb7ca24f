import Foundation
import SimBase

/// A sequence of user actions on a served lab, which is compared with a `LabModel` after each of them.
struct RandomWalk {
  struct Outcome {
    /// The actions that were possible, up to the one that failed.
    var performed: [WalkAction] = []
    /// The same as a bash script.
    var script: [String] = []
    var failure: String?
  }

  let seed: UInt64
  let managers: Int
  var actions: [WalkAction]

  /// The binary under test: the quick build, unless `make run SUITE=walk` names another.
  private static let binary = ProcessInfo.processInfo.environment["WALK_BINARY"] ?? Command.binary

  private static let functions = ". '\(Command.repository)/Tests/Support/walk-functions.sh'"

  /// Draws a walk. It ends with a restart of everything, which shows damage that only a start would find.
  init(seed: UInt64, length: Int) {
    var rng = SeededRNG(seed: seed, label: "walk")
    self.seed = seed
    managers = seed % 2 == 1 ? 1 : 3
    actions = (0..<length).map { WalkAction.random(number: $0, using: &rng) }
    actions += [WalkAction(kind: .nodeUp), WalkAction(kind: .stopAndUp)]
  }

  /// Runs it on a new lab, up to the first failure.
  func run() throws -> Outcome {
    let command = try Command()
    for name in ["swarmlab", "docker-machine"] {
      try FileManager.default.createSymbolicLink(atPath: "\(command.home)/\(name)", withDestinationPath: Self.binary)
    }
    var model = LabModel(managers: managers)
    let start = [
      "export SWARMLAB_LAB=lab1",
      "swarmlab up --seed \(seed) --speed 20 --managers \(managers) --workers 1 \(LabModel.imageLockOption) "
        + LabModel.machineOptions,
    ]
    var outcome = Outcome(script: [Self.functions] + start)
    outcome.failure = try execute(start, in: model.lab.name, command)
    for (index, action) in actions.enumerated() where outcome.failure == nil {
      let lab = model.lab.name
      guard let commands = model.perform(action) else { continue }
      outcome.performed.append(action)
      outcome.script += commands
      outcome.failure = try execute(commands, in: lab, command)
      // A kill comes right after the acknowledgement, before anything else can store the lab.
      let isKilledNext = actions.dropFirst(index + 1).first?.kind == .killServer
      if outcome.failure == nil, !isKilledNext { outcome.failure = compare(&model, command) }
    }
    return outcome
  }

  /// Runs an action's commands. Returns their output if one fails.
  private func execute(_ commands: [String], in lab: String, _ command: Command) throws -> String? {
    let environment = ["HOME": command.home, "PATH": "\(command.home):\(Command.path)", "SWARMLAB_LAB": lab]
    let script = (["cd", Self.functions] + commands).joined(separator: "\n")
    let result = try command.run(["-ec", script], environment: environment, program: "/bin/bash")
    return result.code == 0 ? nil : "the last commands failed with status \(result.code):\n\(result.out)\(result.error)"
  }

  /// Compares both labs with the model, and notes the instant for later rewinds. Returns the differences.
  private func compare(_ model: inout LabModel, _ command: Command) -> String? {
    do {
      for lab in [model.otherLab, model.lab].compactMap(\.self) {
        let state = lab.timeline.state
        let manager = state.hasQuorum ? state.runningManagers.last : nil
        let found = try LabObserver(lab: lab.name, home: command.home).facts(askingManager: manager)
        let unreadable = manager == nil ? state.facts.swarmPart : [:]
        let differing = Set(state.facts.keys).union(found.keys).sorted()
          .filter { unreadable[$0] == nil && state.facts[$0] != found[$0] }
        if differing.isEmpty { continue }
        func quoted(_ content: String?) -> String { content.map { "'\($0)'" } ?? "missing" }
        return differing.map { "in \(lab.name), \($0) is \(quoted(found[$0])), not \(quoted(state.facts[$0]))" }
          .joined(separator: "\n")
      }
      let instant = try LabObserver(lab: model.lab.name, home: command.home).now()
      model.lab.timeline.checkpoints.append((instant, model.state))
      return nil
    } catch {
      return "the lab cannot be read: \(error)"
    }
  }

  /// Removes actions from a failing walk for as long as it still fails.
  func shrink(_ failed: Outcome) throws -> Outcome {
    var smallest = failed
    _ = try shrunk(failed.performed, attempts: 100) { fewer in
      var walk = self
      walk.actions = fewer
      let outcome = try walk.run()
      if outcome.failure != nil { smallest = outcome }
      return outcome.failure != nil
    }
    return smallest
  }
}

/// Removes ever smaller runs of elements from a list, and keeps each removal after which the list still fails.
func shrunk<Element>(_ failing: [Element], attempts: Int, fails: ([Element]) throws -> Bool) rethrows -> [Element] {
  var smallest = failing
  var attemptsLeft = attempts
  var size = max(1, failing.count / 2)
  while size > 0 {
    var start = 0
    while start < smallest.count, attemptsLeft > 0 {
      var fewer = smallest
      fewer.removeSubrange(start..<min(start + size, fewer.count))
      attemptsLeft -= 1
      if try fails(fewer) { smallest = fewer } else { start += size }
    }
    size /= 2
  }
  return smallest
}
