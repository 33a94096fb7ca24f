import Causes
import Diagnosis
import Engine
import EngineTypes
import InProcessBackend
import Personas
import SimBase
import Simulation
import Testing
import World

@testable import Explain

/// A lab in this process, which a script breaks.
struct BrokenLab {
  var simulation: Simulation

  init(managers: Int = 1, workers: Int = 2, script: String) throws {
    let names = (1...managers).map { "manager\($0)" } + (0..<workers).map { "worker\($0 + 1)" }
    let nodes = names.enumerated().map { WorldConfiguration.NodeConfiguration(name: $1, ip: "192.168.99.\(100 + $0)") }
    simulation = try InProcessBackend(nodes, managers: managers, seed: 7, catalog: .init(isStrict: false)).simulation
    for line in script.split(separator: "\n") { try run(String(line)) }
    simulation.advance(by: .seconds(40))
  }

  /// Runs `chaos …`, `pass DURATION`, `NODE# COMMAND`, or a command on the first manager. `web` creates that service.
  mutating func run(_ line: String) throws {
    let words = line.split(separator: " ").map(String.init)
    if words[0] == "chaos" {
      try simulation.injectFault(Array(words.dropFirst()))
    } else if words[0] == "pass" {
      simulation.advance(by: try #require(Duration(go: words[1])))
    } else {
      let node = words[0].hasSuffix("#") ? String(words[0].dropLast()) : nil
      let command = (node == nil ? words : Array(words.dropFirst())).joined(separator: " ")
      let functions = #"create() { docker service create -d --name "$@"; }; web() { create web "$@"; }; "#
      let result = simulation.execute(["sh", "-c", functions + command], on: node ?? "manager1")
      try #require(result?.exitCode == 0, "\(line): \(result?.lines ?? [])")
    }
  }

  /// Runs the commands of an explanation, as a user would.
  mutating func follow(_ explanation: Explanation) throws {
    for command in explanation.remedies.flatMap(\.commands) {
      if let node = command.node {
        #expect(simulation.execute(command.words, on: node)?.exitCode == 0, "\(command.words)")
      } else {
        try run(command.words[0] == "wait" ? "pass " + command.words[1] : command.words.joined(separator: " "))
      }
    }
  }

  func explain(_ name: String) throws -> Explanation { try Explanation(of: name, in: simulation) }
}

extension Explanation {
  var kinds: [Cause.Kind] { findings.filter { $0.severity > .note }.map(\.cause.kind) }
  var cureText: String {
    remedies.flatMap(\.commands).map { $0.words.joined(separator: " ") }.joined(separator: " && ")
  }
}
