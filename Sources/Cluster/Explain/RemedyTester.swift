import Causes
import EngineTypes
import SimBase
import Simulation
import World

/// Tests suggested fixes, each in a copy of the simulation. A fix works if the affected service or node becomes healthy
/// and stays healthy.
struct RemedyTester {
  private let subject: ExplanationSubject
  private let start: Simulation
  private let isCancelled: () -> Bool
  /// How many more simulation events may be handled while remedies are tested. The limit bounds the user's wait.
  private var eventsLeft: Int = 1_500_000
  private var trialsLeft: Int = 16

  static let timeout: Duration = .minutes(3)
  private static let steadyTime: Duration = .minutes(1)

  init(of subject: ExplanationSubject, from start: Simulation, isCancelled: @escaping () -> Bool) {
    self.subject = subject
    self.start = start
    self.isCancelled = isCancelled
  }

  var isExhausted: Bool { eventsLeft <= 0 }

  /// Tests the suggested fixes in order and returns the first that works.
  ///
  /// A fix may fail but reveal another cause of the problem. That fix is then tested again in combination with each fix
  /// for the new cause.
  mutating func findWorkingRemedy(among remedies: [Remedy]) -> (steps: [Remedy], recovery: Duration)? {
    var queue = remedies.map { [$0] }
    var seen = remedies
    while !queue.isEmpty, trialsLeft > 0, !isExhausted, !isCancelled() {
      let steps = queue.removeFirst()
      trialsLeft -= 1
      let (recovery, world) = simulateRemedy(steps.flatMap(\.commands))
      if let recovery { return (steps, recovery) }
      guard let world else { continue }
      let uncovered = Diagnosis(of: subject, in: world).remedies.filter { !seen.contains($0) }
      seen += uncovered
      // Managers that come back need time to elect a leader.
      let pause: [Remedy] = steps.last?.commands.last?.place == .lab ? [.run([.swarmlab(["wait", "60s"])])] : []
      queue += uncovered.map { steps + pause + [$0] }
    }
    return nil
  }

  /// Runs a suggested fix in a copy of the simulation.
  ///
  /// In the result, `recovery` is how long the service or node took to become healthy, or nil if it did not. `world` is
  /// the final state of the copy, or nil if a step failed or the test was cancelled.
  mutating func simulateRemedy(_ steps: [RemedyCommand]) -> (recovery: Duration?, world: World?) {
    var copy = start
    func countHandledSimulationEvents() -> Int { Int(copy.world.handledEvents - start.world.handledEvents) }
    defer { eventsLeft -= countHandledSimulationEvents() }
    for step in steps where !copy.tryPerformRemedyStep(step) { return (nil, nil) }
    let began = copy.now
    var health = subject.runningTaskIDsIfHealthy(in: copy.world)
    var since = began
    while countHandledSimulationEvents() < eventsLeft, (health == nil ? copy.now : since) - began < Self.timeout {
      if isCancelled() { return (nil, nil) }
      if health != nil, copy.now - since >= Self.steadyTime { return (since - began, copy.world) }
      copy.advance(by: .seconds(1))
      let present = subject.runningTaskIDsIfHealthy(in: copy.world)
      if present != health {
        health = present
        since = copy.now
      }
    }
    return (nil, copy.world)
  }
}

extension Simulation {
  /// Performs one step of a remedy and returns whether it succeeded. A command runs on its node, as with `docker exec`.
  fileprivate mutating func tryPerformRemedyStep(_ step: RemedyCommand) -> Bool {
    guard let node = step.node else {
      if step.words[0] == "chaos" { return (try? injectFault(Array(step.words.dropFirst()))) != nil }
      guard step.words[0] == "wait", let duration = Duration(go: step.words[1]) else { return false }
      advance(by: duration)
      return true
    }
    let laptop = world.laptop
    let config = ["Cmd": .array(step.words.map(JSON.string)), "AttachStdout": true] as JSON
    guard let id = (try? sendJSONRequest("POST", "/containers/\(node)/exec", config, at: laptop))?.json["Id"].string,
      (try? sendJSONRequest("POST", "/exec/\(id)/start", [:], at: laptop, timeout: .minutes(1))) != nil
    else { return false }
    return (try? sendJSONRequest("GET", "/exec/\(id)/json", at: laptop))?.json["ExitCode"].int == 0
  }
}
