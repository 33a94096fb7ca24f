import Foundation
import Testing

/// `make test` takes two short walks. The suite `walk` sets WALK to the first seed, the last seed and a walk's length.
@Suite struct RandomWalkTests {
  private static let settings = (ProcessInfo.processInfo.environment["WALK"] ?? "1 2 60").split(separator: " ")
    .compactMap { UInt64($0) }

  @Test("nothing acknowledged is lost, in any order of commands", arguments: settings[0]...settings[1])
  func walk(seed: UInt64) throws {
    let length = Int(Self.settings[2])
    let walk = RandomWalk(seed: seed, length: length)
    let outcome = try walk.run()
    let kills = outcome.performed.count { $0.kind == .killServer }
    print("walk \(seed): \(outcome.performed.count) operations, \(kills) kills")
    guard outcome.failure != nil else { return #expect(outcome.performed.count > length / 2) }
    let smallest = try walk.shrink(outcome)
    Issue.record(
      """
      \(smallest.failure ?? "")
      These commands repeat it (\(smallest.performed.count) of \(outcome.performed.count) operations):
      \(smallest.script.joined(separator: "\n"))
      The whole walk: make run SUITE=walk ARGS="\(seed) \(seed) \(length)"
      """)
  }

  @Test("shrinking keeps only the actions that a failure needs") func shrinking() {
    let smallest = shrunk(Array(1...100), attempts: 100) { Set($0).isSuperset(of: [7, 40, 41, 93]) }
    #expect(smallest == [7, 40, 41, 93])
  }
}
