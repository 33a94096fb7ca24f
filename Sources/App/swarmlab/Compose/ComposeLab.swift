import ClusterControl
import Compose
import DockerCLI
import Engine
import EngineTypes
import LabStore
import OSSupport
import SimBase
import Workloads

/// The Compose file of `up -f`, and the nodes that a lab plans for it.
///
/// Each machine gets its service's name and an address on the network `lab`, as other labs' nodes have. Machines keep
/// Compose's names and addresses if they are replicas, or if the script of a `sh -c` starts an engine, since that may rely
/// on them. The name that a machine does not get is its alias.
struct ComposeLab {
  let path: String
  let text: [UInt8]
  /// The file in long syntax, with the services that `docker compose up` starts.
  let document: JSON
  /// The machines, in the order of the file.
  let machines: [ComposeMachine]

  init(at path: String) throws {
    self.path = path
    // The path may name the built-in file. Text that is not Unicode is rejected here, with its line number.
    text = Array(try UserEditedFile(path: path).readText().utf8)
    let host = CurrentProcessCLIHost(variables: [:])
    host.substitutes[host.absolutePath(path)] = text
    do { document = try ComposeCommandLine.loadDocument(path, project: "lab", in: host) } catch {
      throw LabError.refused("\(error.message)\nCorrect that in \(path); docker compose says the same.")
    }
    machines = ComposeMachine.all(in: document)
    if machines.isEmpty {
      throw LabError.refused("\(path) has no service of image docker:dind that runs dockerd: there is no node in it.")
    }
  }

  /// Given a node for each machine, returns those that the lab names, with their settings.
  func plannedNodes(among candidates: [LabConfiguration.Node]) throws(LabError) -> [LabConfiguration.Node] {
    if machines.contains(where: \.daemon.isInScript) { return [] }
    let addresses = addressesOfMachines(proposed: candidates.map(\.address))
    var nodes: [LabConfiguration.Node] = []
    for (index, machine) in machines.enumerated() where machine.isSingle {
      var node = candidates[index]
      do { node.daemon = try DaemonFlags(arguments: machine.daemonArguments, isLenient: true) } catch {
        throw .refused("service \(machine.serviceName): \(error.text)")
      }
      node.hostname = machine.service["hostname"].string
      node.address = addresses[index]
      nodes.append(node)
    }
    return nodes
  }

  /// Returns the key of the file's network that has the name or the subnet of the lab's own, which then stands in for it.
  func keyOfLabNetwork(forNodeAt address: String) -> String? {
    let match = document["networks"].fields?.first { network in
      let subnets = (network.value["ipam"]["config"].array ?? []).compactMap { $0["subnet"].string }
      let overlaps = subnets.contains { IPv4Subnet($0)?.overlaps(Self.subnet(around: address)) == true }
      return overlaps || network.value["name"] == "lab"
    }
    return match?.key
  }

  /// Gives each machine the address that the file states on the lab's network, and the others addresses that are free.
  private func addressesOfMachines(proposed: [String]) -> [String] {
    guard let key = keyOfLabNetwork(forNodeAt: proposed[0]) else { return proposed }
    let stated = machines.map { machine in
      machine.service["networks"][key]["ipv4_address"].string.flatMap { IPv4Address($0) }
        .flatMap { Self.subnet(around: proposed[0]).contains($0) ? $0.description : nil }
    }
    var spare = zip(proposed, stated).filter { $1 != nil && !stated.contains($0) }.map(\.0)[...]
    return zip(proposed, stated).map { usual, own in
      own ?? (stated.contains(usual) ? spare.popFirst() ?? usual : usual)
    }
  }

  private static func subnet(around address: String) -> IPv4Subnet {
    IPv4Subnet(containing: IPv4Address(address) ?? .any, prefixLength: 24)
  }
}
