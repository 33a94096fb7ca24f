import Dataplane
import SimBase
import SimKernel
import SwarmModel
import SwarmStore
import Testing

@testable import Chaos
@testable import Invariants
@testable import Simulation
@testable import SwarmManager
@testable import SwarmNode
@testable import SwarmWorker
@testable import World

/// Tests that storms detect planted bugs. Each test changes the swarm between two steps as a broken component would.
/// The bug must be found within a few seeds, and the right invariant must be reported.
@Suite struct PlantedBugTests {
  /// A planted bug: the invariant that it violates, and the action that triggers it once.
  struct Bug: Sendable, CustomTestStringConvertible {
    let testDescription: String
    let invariant: Invariant
    let harm: @Sendable (inout FaultStorm, BugContext) -> Void
  }

  /// The context that a planted bug acts on: the leader and its state.
  struct BugContext {
    let leader: HostID
    let store: Store
  }

  static let bugs: [Bug] = [
    Bug(testDescription: "an orchestrator that makes a task in a slot that has one", invariant: .slots) { storm, harm in
      guard let web = harm.store.service(named: "web"), !harm.store.tasks(of: web.value.id).isEmpty else { return }
      storm.change(harm.leader) { $0.replicated.writes.append(.create(web, slot: 1, node: nil)) }
    },
    Bug(testDescription: "a scheduler that takes every node for what a constraint asks for", invariant: .placement) {
      storm, harm in
      for box in harm.store.nodes.values {
        var node = box.value
        node.role = .worker
        node.spec.annotations.labels["zone"] = "a"
        let believed = Shared(node)
        storm.change(harm.leader) { $0.scheduler.nodes.addOrUpdateNode(believed) }
      }
    },
    Bug(testDescription: "an allocator that forgets what it gave away", invariant: .addresses) { storm, harm in
      storm.change(harm.leader) { parts in
        var fresh = Allocator().networks
        for box in harm.store.networks.values {
          var network = box.value
          try? fresh.allocate(&network)
        }
        parts.allocator.networks = fresh
      }
    },
    Bug(testDescription: "a dispatcher that sends a secret to every node", invariant: .secrets) { storm, harm in
      for secret in harm.store.secrets.values {
        for host in storm.lab.world.hosts {
          storm.lab.world.nodeSlots[host].node.swarm?.agent?.secrets[secret.value.id] = secret
        }
      }
    },
    Bug(testDescription: "a reaper that deletes what runs", invariant: .taskMoves) { storm, harm in
      guard let task = harm.store.tasks.values.first(where: { $0.value.status.state == .running }) else { return }
      storm.change(harm.leader) { $0.reaper.tasksToDelete.insert(task.value.id) }
    },
    Bug(testDescription: "a reaper that keeps everything", invariant: .history) { storm, harm in
      storm.change(harm.leader) { $0.reaper.limit = 1_000 }
    },
    Bug(testDescription: "a follower that loses a task on its own", invariant: .storesAgree) { storm, harm in
      guard let task = harm.store.tasks.keys.last,
        let follower = storm.lab.world.hosts.first(where: { $0 != harm.leader && storm.lab.world[$0].isManager })
      else { return }
      _ = storm.lab.world.nodeSlots[follower].node.swarm?.manager?.value.store.apply(.removeTask(task))
    },
  ]

  @Test("a storm detects a load balancer that is not notified of stopping tasks") func deafBalancer() throws {
    for seed in UInt64(1)...20 {
      var storm = try FaultStorm(FaultStormParameters(seed: seed))
      let report = storm.run { storm in
        // Every cached view is made to look current, however old it is.
        let revision = storm.lab.world.traffic.gossip.revision
        for key in storm.lab.world.traffic.cachedViews.keys {
          storm.lab.world.traffic.cachedViews.update(key) { cached in
            cached.builtAt = .distantFuture
            cached.validUntil = .distantFuture
            cached.gossipRevision = revision
          }
        }
        var rng = SeededRNG(seed: seed, label: "visit \(storm.lab.now)")
        for _ in 0..<4 { storm.sendRandomRequestToService(using: &rng) }
      }
      if report.violations.contains(where: { $0.invariant == .rotation }) { return }
    }
    Issue.record("twenty storms did not find it")
  }

  @Test("a storm finds each planted bug within twenty seeds, and names the violated invariant", arguments: bugs)
  func found(bug: Bug) throws {
    for seed in UInt64(1)...20 {
      var storm = try FaultStorm(FaultStormParameters(seed: seed))
      let report = storm.run { storm in
        let world = storm.lab.world
        guard let leader = world.hosts.first(where: { world[$0].isLeading }), let store = world[leader].store else {
          return
        }
        bug.harm(&storm, BugContext(leader: leader, store: store))
      }
      guard let first = report.violations.first else { continue }
      #expect(first.invariant == bug.invariant, "\(first)")
      #expect(report.findings.last?.contains("swarmlab chaos storm --seed \(seed)") == true)
      return
    }
    Issue.record("twenty storms did not find \(bug.testDescription)")
  }
}

extension FaultStorm {
  /// Modifies the leader's control-plane components.
  fileprivate mutating func change(_ leader: HostID, _ body: (inout LeaderComponents) -> Void) {
    guard var parts = lab.world.nodeSlots[leader].node.swarm?.manager?.value.components?.value else { return }
    body(&parts)
    lab.world.nodeSlots[leader].node.swarm?.manager?.value.components?.value = parts
  }
}
