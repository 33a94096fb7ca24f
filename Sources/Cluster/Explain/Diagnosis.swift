import SimBase
import SimKernel
import SwarmModel
import SwarmNode
import SwarmStore
import Timeline
import World

/// The diagnosis of a service, task or node: its state, the causes, and remedies to try, the least invasive first.
///
/// This file covers machines and the quorum; `+Service` and `+Placement` cover the rest.
struct Diagnosis {
  var kind: String = "node"
  var name: String = ""
  var state: String = ""
  private(set) var causes: [String] = []
  private(set) var remedies: [[SuggestedFixStep]] = []
  let world: World
  /// The name of the manager node on which the suggested `docker` commands should be run.
  private var manager: String?

  init(of subject: ExplanationSubject, in world: World) {
    self.world = world
    let swarms = TimelineRecorder(world).swarmRowBuilders(in: world)
    switch subject {
    case .service(let id, let task):
      guard let swarm = swarms.first(where: { $0.store.services.contains(id) }),
        let service = swarm.store.services[id]?.value
      else { return }
      diagnoseQuorum(of: swarm)
      diagnoseService(service, task: task.flatMap { swarm.store.tasks[$0]?.value }, in: swarm)
    case .node(let host):
      diagnoseNode(host, in: swarms.first { Self.swarmNode(of: host, in: $0) != nil } ?? swarms.first)
    }
  }

  mutating func addCause(_ cause: String) { if !causes.contains(cause) { causes.append(cause) } }
  mutating func suggestRemedy(_ steps: [SuggestedFixStep]) { if !remedies.contains(steps) { remedies.append(steps) } }

  /// Adds a remedy that runs `docker` with these arguments on the leader. Does nothing if there is no leader.
  mutating func suggestDockerCommand(_ arguments: [String]) {
    if let manager { suggestRemedy([.command(on: manager, ["docker"] + arguments)]) }
  }

  mutating func suggestUpdate(of node: Node, flags: String..., in swarm: SwarmDashboardRowBuilder) {
    let isUnique = swarm.store.nodes.values.count { $0.value.hostname == node.hostname } == 1
    suggestDockerCommand(["node", "update"] + flags + [isUnique ? node.hostname : node.id.description])
  }

  // MARK: Nodes

  /// Returns the swarm node object of a machine. If the machine has joined more than once, returns its newest node.
  private static func swarmNode(of host: HostID, in swarm: SwarmDashboardRowBuilder) -> Node? {
    let own = swarm.world[host].nodeID.flatMap { swarm.store.nodes[$0]?.value }
    let hostname = swarm.world[host].hostname
    return own
      ?? swarm.store.nodes.values.map(\.value).filter { $0.hostname == hostname }.max {
        $0.meta.createdAt < $1.meta.createdAt
      }
  }

  private mutating func diagnoseNode(_ host: HostID, in swarm: SwarmDashboardRowBuilder?) {
    name = world.name(of: host)
    state = "Node \(name) is in no swarm."
    diagnoseMachines([host])
    if let swarm { diagnoseQuorum(of: swarm) }
    if world[host].isUp, world[host].localState == .inactive, !world[host].hasEncryptedKeys {
      suggestJoiningSwarm(host, swarm: swarm)
    }
    guard let swarm, let node = Self.swarmNode(of: host, in: swarm) else { return }
    state = "Node \(name) is a \(node.role.apiName): \(node.status.state.apiName), \(node.spec.availability.apiName)."
    if node.status.state != .ready {
      addCause("The leader has it as \(node.status.state.apiName): \(node.status.message).")
      // The cause of the missing heartbeats may be on the managers' side.
      diagnoseMachines(managerHosts(of: swarm))
    }
    if node.spec.availability != .active {
      addCause("Its availability is \(node.spec.availability.apiName), so it gets no new tasks.")
      suggestUpdate(of: node, flags: "--availability", "active", in: swarm)
    }
  }

  private mutating func suggestJoiningSwarm(_ host: HostID, swarm: SwarmDashboardRowBuilder?) {
    addCause("Its engine is not part of a swarm: it has left, was never joined, or has lost its disk.")
    let leader = manager.flatMap(world.host(named:))
    guard let leader, let token = swarm?.store.cluster?.value.joinTokens.worker else {
      if swarm == nil {
        suggestRemedy([.command(on: name, ["docker", "swarm", "init", "--advertise-addr", world[host].ip])])
      }
      return
    }
    let address = "\(world[leader].ip):\(SwarmNode.managerPort)"
    suggestRemedy([.command(on: name, ["docker", "swarm", "join", "--token", token, address])])
  }

  /// Adds causes and remedies for the machines that are off, stopped, locked or affected by a fault.
  mutating func diagnoseMachines(_ hosts: [HostID]) {
    let off = hosts.filter { !world.isPoweredOn($0) }.map(world.name)
    if !off.isEmpty {
      addCause("\(off.englishList) \(off.count == 1 ? "is" : "are") switched off.")
      suggestRemedy([.chaos(["restart"] + off)])
    }
    for host in hosts where world.isPoweredOn(host) {
      let name = world.name(of: host)
      if !world[host].isUp {
        addCause("The Docker engine of \(name) is stopped; `journalctl -u docker` there says why.")
        suggestRemedy([.command(on: name, ["systemctl", "start", "docker"])])
      } else if world[host].localState == .locked {
        addCause("\(name) is locked: `docker swarm unlock` there needs the swarm's unlock key.")
      } else if world[host].localState == .inactive, world[host].hasEncryptedKeys {
        addCause(
          "\(name) still has its swarm's encrypted state: restart its engine, then run `docker swarm unlock` there. "
            + "`docker swarm init` or `join` would erase that state.")
      } else if case .error(let reason) = world[host].localState {
        addCause("\(name) cannot get into its swarm: \(reason).")
      }
    }
    let involved = Set(hosts)
    diagnoseActiveFaults { $0.downedHost == nil && $0.hosts.contains(where: involved.contains) }
  }

  mutating func diagnoseActiveFaults(where isRelevant: (Fault) -> Bool) {
    let faults = world.faults.active.filter { isRelevant($0.fault) }
    for active in faults.prefix(5) {
      let left = active.until.map { ", and ends in \(($0 - world.now).seconds) s" } ?? ""
      let commandText = FaultParser.commandText(for: active.fault, in: world)
      addCause("The fault `\(commandText)` (\(active.id)) has lasted \((world.now - active.since).seconds) s\(left).")
      suggestRemedy([.chaos(["heal", active.id.description])])
    }
    if faults.count > 5 { addCause("\(faults.count - 5) more faults last: `swarmlab chaos ls` lists them.") }
    if faults.count > 1 { suggestRemedy([.chaos(["heal", "all"])]) }
  }

  // MARK: The quorum

  private func managerHosts(of swarm: SwarmDashboardRowBuilder) -> [HostID] {
    swarm.store.nodes.values.filter { $0.value.role == .manager }.compactMap { swarm.host(of: $0.value.id) }
      .filter(world.machineExists).sorted()
  }

  private mutating func diagnoseQuorum(of swarm: SwarmDashboardRowBuilder) {
    let hosts = managerHosts(of: swarm)
    let running = hosts.filter { world[$0].isManager && !world.isFrozen($0) }
    let count = swarm.store.nodes.values.count { $0.value.role == .manager }
    if running.count > count / 2, let leader = running.first(where: { world[$0].isLeading }) {
      return manager = world.name(of: leader)
    }
    addCause(
      "The swarm has no leader, so nothing is scheduled or changed: a quorum is \(count / 2 + 1) of \(count) managers "
        + "that reach each other, and \(running.count) \(running.count == 1 ? "runs" : "run").")
    diagnoseMachines(hosts)
    guard let survivor = running.first else { return }
    if world[survivor].hasEncryptedKeys {
      return addCause("Autolock is on, so `--force-new-cluster` would fail and stop its manager. Bring managers back.")
    }
    let arguments = ["docker", "swarm", "init", "--force-new-cluster", "--advertise-addr", world[survivor].ip]
    suggestRemedy([.command(on: world.name(of: survivor), arguments)])
  }
}
