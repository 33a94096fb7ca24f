import Causes
import SimBase
import SimKernel
import SwarmModel
import SwarmNode
import SwarmStore
import Timeline
import World

/// The diagnosis of a service, task or node: its state, and the causes with their remedies.
///
/// This file covers machines and the quorum; `+Service` and `+Placement` cover the rest.
struct Diagnosis {
  var kind: String = "node"
  var name: String = ""
  var state: String = ""
  private(set) var causes: [Cause] = []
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

  /// The remedies of all causes, the cheapest first. Those for a manager run on the leader, or are left out without one.
  var remedies: [Remedy] {
    var distinct: [Remedy] = []
    for var remedy in causes.flatMap(\.remedies) {
      if remedy.commands.contains(where: { $0.place == .anyManager }) {
        guard let manager else { continue }
        remedy.commands = remedy.commands.map { $0.place == .anyManager ? .on(manager, $0.words) : $0 }
      }
      if !distinct.contains(remedy) { distinct.append(remedy) }
    }
    return Remedy.Cost.allCases.flatMap { cost in distinct.filter { $0.cost == cost } }
  }

  /// Adds a cause. If it is known already, only its remedies are added.
  mutating func add(_ kind: Cause.Kind, of subject: Cause.Subject, _ evidence: String, remedies: [Remedy] = []) {
    if let known = causes.firstIndex(where: { ($0.kind, $0.subject, $0.evidence) == (kind, subject, evidence) }) {
      causes[known].remedies += remedies
    } else {
      causes.append(Cause(kind, of: subject, evidence: evidence, remedies: remedies))
    }
  }

  func update(of node: Node, flags: String..., in swarm: SwarmDashboardRowBuilder) -> Remedy {
    let isUnique = swarm.store.nodes.values.count { $0.value.hostname == node.hostname } == 1
    return .run([.docker(["node", "update"] + flags + [isUnique ? node.hostname : node.id.description])])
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
      let evidence = "Its engine is not part of a swarm: it has left, was never joined, or has lost its disk."
      add(.notInSwarm, of: .nodes([name]), evidence, remedies: waysIntoSwarm(for: host, swarm: swarm))
    }
    guard let swarm, let node = Self.swarmNode(of: host, in: swarm) else { return }
    state = "Node \(name) is a \(node.role.apiName): \(node.status.state.apiName), \(node.spec.availability.apiName)."
    if node.status.state != .ready {
      add(
        .nodeUnavailable, of: .nodes([name]),
        "The leader has it as \(node.status.state.apiName): \(node.status.message).")
      // The cause of the missing heartbeats may be on the managers' side.
      diagnoseMachines(managerHosts(of: swarm))
    }
    if node.spec.availability != .active {
      add(
        .nodeUnavailable, of: .nodes([name]),
        "Its availability is \(node.spec.availability.apiName), so it gets no new tasks.",
        remedies: [update(of: node, flags: "--availability", "active", in: swarm)])
    }
  }

  private func waysIntoSwarm(for host: HostID, swarm: SwarmDashboardRowBuilder?) -> [Remedy] {
    guard let swarm else {
      return [.run([.on(name, ["docker", "swarm", "init", "--advertise-addr", world[host].ip])])]
    }
    guard let leader = manager.flatMap(world.host(named:)), let token = swarm.store.cluster?.value.joinTokens.worker
    else { return [] }
    let address = "\(world[leader].ip):\(SwarmNode.managerPort)"
    return [.run([.on(name, ["docker", "swarm", "join", "--token", token, address])])]
  }

  /// Adds causes for the machines that are off, stopped, locked or affected by a fault.
  mutating func diagnoseMachines(_ hosts: [HostID]) {
    let off = hosts.filter { !world.isPoweredOn($0) }.map(world.name)
    if !off.isEmpty {
      let evidence = "\(off.englishList) \(off.count == 1 ? "is" : "are") switched off."
      add(.nodeOff, of: .nodes(off), evidence, remedies: [Self.chaos(["restart"] + off)])
    }
    for host in hosts where world.isPoweredOn(host) {
      let name = world.name(of: host)
      let node = Cause.Subject.nodes([name])
      if !world[host].isUp {
        add(
          .engineStopped, of: node, "The Docker engine of \(name) is stopped; `journalctl -u docker` there says why.",
          remedies: [.run([.on(name, ["systemctl", "start", "docker"])], cost: .keepsSettings)])
      } else if world[host].localState == .locked {
        add(.nodeLocked, of: node, "\(name) is locked: `docker swarm unlock` there needs the swarm's unlock key.")
      } else if world[host].localState == .inactive, world[host].hasEncryptedKeys {
        add(
          .nodeLocked, of: node,
          "\(name) still has its swarm's encrypted state: restart its engine, then run `docker swarm unlock` there. "
            + "`docker swarm init` or `join` would erase that state.")
      } else if case .error(let reason) = world[host].localState {
        add(.notInSwarm, of: node, "\(name) cannot get into its swarm: \(reason).")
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
      let isLastOfSeveral = faults.count > 1 && active.id == faults.prefix(5).last?.id
      let targets = [active.id.description] + (isLastOfSeveral ? ["all"] : [])
      add(
        .injectedFault, of: .nodes(active.fault.hosts.map(world.name)),
        "The fault `\(commandText)` (\(active.id)) has lasted \((world.now - active.since).seconds) s\(left).",
        remedies: targets.map { Self.chaos(["heal", $0]) })
    }
    if faults.count > 5 {
      add(.injectedFault, of: .swarm, "\(faults.count - 5) more faults last: `swarmlab chaos ls` lists them.")
    }
  }

  private static func chaos(_ words: [String]) -> Remedy { .run([.swarmlab(["chaos"] + words)], cost: .keepsSettings) }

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
    let isAutolocked = running.first.map { world[$0].hasEncryptedKeys } ?? false
    let newClusters = running.prefix(isAutolocked ? 0 : 1).map { survivor in
      let words = ["docker", "swarm", "init", "--force-new-cluster", "--advertise-addr", world[survivor].ip]
      return Remedy.run([.on(world.name(of: survivor), words)], cost: .lastResort)
    }
    add(
      .lostQuorum, of: .swarm,
      "The swarm has no leader, so nothing is scheduled or changed: a quorum is \(count / 2 + 1) of \(count) managers "
        + "that reach each other, and \(running.count) \(running.count == 1 ? "runs" : "run").", remedies: newClusters)
    diagnoseMachines(hosts)
    if isAutolocked {
      add(
        .autolock, of: .swarm,
        "Autolock is on, so `--force-new-cluster` would fail and stop its manager. Bring managers back.")
    }
  }
}
