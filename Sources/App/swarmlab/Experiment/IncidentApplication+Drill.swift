import Applications
import ExperimentPlanning
import Incidents
import LabFiles
import OSSupport
import SimBase
import SwarmModel

/// Makes an application of a user's stack or captured swarm.
///
/// It copies what Swarm acts on: nodes, labels, networks, replicas, placement and ports. Every program becomes a
/// stand-in, so the lab file needs no other file and holds none of the user's variables, commands or secrets.
extension IncidentApplication {
  private static let mostNodes: Int = 100
  private static let mostReplicas: Int = 10

  package init(drillOf plan: ExperimentPlan) throws(LabError) {
    let usable = plan.cluster.nodes.filter { !$0.isDown && $0.hostname ?? $0.name == $0.name }
    let ordered = usable.filter(\.isManager) + usable.filter { !$0.isManager }
    guard ordered.first?.isManager == true, ordered.count <= Self.mostNodes else {
      throw .refused(
        "a drill needs a manager that is up, and at most \(Self.mostNodes) nodes. Give the stack's file with -c instead."
      )
    }
    var services: [Placeholders] = []
    var commands: [String] = []
    var networks: Set<String> = []
    for service in plan.application.facts.values.map(\.service) where plan.services.contains(service.name) {
      let eligible = plan.cluster.eligibleNodeNames(for: service).filter(ordered.map(\.name).contains)
      if eligible.isEmpty { continue }
      let standIn = StandInService(service, eligibleNodes: eligible, allNodes: ordered.map(\.name))
      services.append(standIn.facts)
      commands.append(standIn.command)
      networks.formUnion(standIn.networks)
    }
    if services.isEmpty { throw .refused("a drill needs a service that keeps running, and a node that can run it.") }
    let labels = ordered.filter { !$0.labels.isEmpty }.map { node in
      Self.docker(["node", "update"] + node.labels.flatMap { ["--label-add", "\($0.key)=\($0.value)"] } + [node.name])
    }
    let joins = ordered.dropFirst().map { node in
      let token = "docker -H ssh://root@<manager> swarm join-token -q \(node.isManager ? "manager" : "worker")"
      return "$ docker -H ssh://root@\(node.name) swarm join --token $(\(token)) <manager-address>:2377"
    }
    var setup = ["[root@<manager> ~]# docker swarm init --advertise-addr <manager-address>"] + joins + labels
    setup += networks.sorted().map { Self.docker(["network", "create", "--driver", "overlay", $0]) } + commands
    let values: Placeholders = [
      "application-setup": setup.joined(separator: "\n"),
      "node-list": "[" + ordered.map(\.name).joined(separator: ", ") + "]",
    ]
    self.init(
      nodes: .bare(ordered.map { LabNode(name: $0.name) }), managerCount: ordered.count(where: \.isManager),
      services: services, values: values)
  }

  private static func docker(_ words: [String]) -> String {
    let quoted = words.map { word in
      word.allSatisfy { $0.isLetter || $0.isNumber || "-_.,:=/".contains($0) } ? word : word.printable.shellQuoted
    }
    return "[root@<manager> ~]# docker " + quoted.joined(separator: " ").replacing("\n", with: " ")
  }

  /// One of the user's services as the drill creates it.
  private struct StandInService {
    var facts: Placeholders
    let command: String
    let networks: [String]

    init(_ service: StackService, eligibleNodes: [String], allNodes: [String]) {
      let name = service.image.prefix { $0 != "@" }.split(separator: "/").last?.prefix { $0 != ":" } ?? ""
      let image = "stand-in/\(name.lowercased().filter { $0.isASCII && ($0.isLetter || $0.isNumber) })-drill:1"
      let ports = service.ports.filter { $0.protocol == .tcp && $0.publishedPort > 0 }
      let health = "curl -fs 127.0.0.1:\(ports.first?.targetPort ?? 80)"
      let placement = service.spec.task.placement ?? Placement()
      let perNode = ports.contains { $0.mode == .host } ? 1 : Int(clamping: placement.maxReplicas)
      let room = perNode == 0 ? mostReplicas : min(perNode, mostReplicas) * eligibleNodes.count
      let replicas = min(service.replicas, room, mostReplicas)
      networks = service.networks.filter { !["host", "bridge", "none", "ingress"].contains($0) }

      facts = ["service": service.name, "role": "stand-in", "image": image, "health": health]
      facts[service.spec.mode == .global ? "tasks" : "replicas"] = String(
        service.spec.mode == .global ? eligibleNodes.count : replicas)
      facts["network"] = networks.first
      facts["published"] = ports.first { $0.mode == .ingress }.map { String($0.publishedPort) }
      facts["target"] = ports.first { $0.mode == .ingress }.map { String($0.targetPort) }
      if eligibleNodes.count == 1, service.mounts.contains(where: { $0.kind == .volume }) {
        facts["home"] = eligibleNodes[0]
      }

      // The drill's engines are all alike, so other constraints are restated by the nodes that they exclude.
      let kept = placement.constraints.filter {
        ["node.role", "node.hostname", "node.labels."].contains(where: $0.hasPrefix)
      }
      let excluded = kept == placement.constraints ? [] : allNodes.filter { !eligibleNodes.contains($0) }
      var words = ["service", "create", "-d", "--name", service.name]
      words += service.spec.mode == .global ? ["--mode", "global"] : ["--replicas", String(replicas)]
      if placement.maxReplicas > 0, service.spec.mode != .global {
        words += ["--replicas-max-per-node", String(perNode)]
      }
      words += (kept + excluded.map { "node.hostname!=" + $0 }).flatMap { ["--constraint", $0] }
      words += networks.flatMap { ["--network", $0] }
      words += ports.flatMap {
        ["--publish", "mode=\($0.mode.apiName),published=\($0.publishedPort),target=\($0.targetPort)"]
      }
      if !service.stackName.isEmpty { words += ["--label", StackService.stackLabel + "=" + service.stackName] }
      command = docker(words + ["--health-cmd", health]) + " <health-timing> " + image
    }
  }
}
