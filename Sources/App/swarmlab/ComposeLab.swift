import ClusterControl
import Compose
import DockerCLI
import Engine
import EngineTypes
import LabStore
import OSSupport
import SimBase
import Workloads

/// The lab of `up -f`. The built-in Compose starts the whole file on the laptop, with one override file.
///
/// The override gives each machine its service's name and an address on the network `lab`, as other labs' nodes have.
/// Machines keep Compose's names and addresses if they are replicas, or if a script starts an engine, since that may rely
/// on them. The name that a machine does not get is its alias.
struct ComposeLab {
  /// The machines, in the order of the file.
  let machines: [ComposeMachine]
  private let path: String
  private let text: [UInt8]
  private let document: JSON

  /// The override's key for the network `lab`, where the file has settings of its own for its default network.
  private static let extraNetwork: String = "swarmlab-nodes"

  init(at path: String) throws {
    self.path = path
    // The path may name the built-in file. Text that is not Unicode is rejected here, with its line number.
    text = Array(try UserEditedFile(path: path).readYAML().utf8)
    let host = CurrentProcessCLIHost(variables: [:])
    host.substitutes[host.absolutePath(path)] = text
    do { document = try ComposeCommandLine.loadDocument(path, project: "lab", in: host) } catch {
      throw LabError.refused("\(error.message)\nCorrect that in \(path); docker compose says the same.")
    }
    machines = (document["services"].fields ?? []).compactMap(ComposeMachine.init)
    if machines.isEmpty {
      throw LabError.refused("\(path) has no service of image docker:dind that runs dockerd: there is no node in it.")
    }
  }

  /// Given a node for each machine, returns those that the lab names, with their settings.
  func plannedNodes(among candidates: [LabConfiguration.Node]) throws(LabError) -> [LabConfiguration.Node] {
    if machines.contains(where: \.daemon.isInScript) { return [] }
    var nodes: [LabConfiguration.Node] = []
    for (machine, var node) in zip(machines, candidates) where machine.isSingle {
      do { node.daemon = try DaemonFlags(arguments: machine.daemonArguments, isLenient: true) } catch {
        throw .refused("service \(machine.serviceName): \(error.text)")
      }
      node.hostname = machine.service["hostname"].string
      nodes.append(node)
    }
    return nodes
  }

  /// Starts all services in a new lab, as `docker compose up -d` does.
  func start(in folder: LabFolder, plan: LabConfiguration) throws {
    let host = BuiltInDockerCLIRunner.makeTerminalHost(dockerHost: try folder.clientMachineDockerHost())
    let project = String(folder.name.lowercased().replacing(".", with: "-").drop { $0 == "_" })
    let overridePath = host.absolutePath(path) + ".override"
    host.substitutes[host.absolutePath(path)] = text
    host.substitutes[overridePath] = Array(override(for: plan, project: project).text.replacing("$", with: "$$").utf8)
    let options = ["--progress", "quiet", "-p", project, "-f", path, "-f", overridePath]
    if ComposeCommandLine.run(options + ["up", "-d"], as: .plugin, in: host) == 0 { return }
    throw LabError.refused(
      "not all services of \(path) have started. Correct the file, delete the unfinished lab with "
        + "`\(CommandLineIO.program) down --name \(folder.name)`, and start it again.")
  }

  private func override(for plan: LabConfiguration, project: String) -> JSON {
    let labNetwork = document["networks"]["default"].isNull ? "default" : Self.extraNetwork
    let services = (document["services"].fields ?? []).map { service in
      let machine = machines.first { $0.serviceName == service.key }
      let node = plan.nodes.first { $0.name == machine?.name }
      let composeName = "\(project)-\(service.key)-1"
      var settings: JSON = machine.map { Self.settings(of: $0, as: node, composeName: composeName) } ?? [:]
      if !plan.nodes.isEmpty, service.value["network_mode"].isNull {
        settings[field: "networks"] = Self.networks(
          of: service.value, as: node, composeName: composeName, adding: labNetwork)
      }
      return JSON.Field(service.key, settings)
    }
    var networks = externalResources(under: "networks")
    if !plan.nodes.isEmpty { networks[field: labNetwork] = ["name": "lab", "external": true] }
    return ["services": .object(services), "networks": networks, "volumes": externalResources(under: "volumes")]
  }

  private static func settings(of machine: ComposeMachine, as node: LabConfiguration.Node?, composeName: String) -> JSON
  {
    // Docker refuses a container name of one character.
    let takesName = node != nil && machine.name.count > 1
    let alias = takesName && machine.name == machine.serviceName ? composeName : machine.serviceName
    var settings: JSON = ["privileged": true, "labels": .object([JSON.Field(Engine.nodeAliasLabel, .string(alias))])]
    guard let node else { return settings }
    if takesName { settings[field: "container_name"] = .string(node.name) }
    settings[field: "hostname"] = .string(node.hostname ?? node.name)
    // Programs in the container learn the machine's size from its command, so that needs the flags of `--cpus` too.
    let added = node.daemon.arguments.filter { $0.hasPrefix("--lab-") && !machine.daemonArguments.contains($0) }
    if !added.isEmpty { settings[field: "command"] = .stringArray(machine.service["command"].strings + added) }
    return settings
  }

  /// Returns a service's networks with the lab's. A node's address is that of its first network.
  private static func networks(
    of service: JSON, as node: LabConfiguration.Node?, composeName: String, adding labNetwork: String
  ) -> JSON {
    var networks: JSON = .object((service["networks"].fields ?? []).map { JSON.Field($0.key, [:]) })
    guard let node else {
      networks[field: labNetwork] = [:]
      return networks
    }
    var first: JSON = ["priority": .int(Int64(Int32.max)), "aliases": [.string(composeName)]]
    let withOwnAddress = service["networks"].fields?.first { !$0.value["ipv4_address"].isNull }
    if withOwnAddress == nil { first[field: "ipv4_address"] = .string(node.address) }
    networks[field: withOwnAddress?.key ?? labNetwork] = first
    return networks
  }

  /// Has Compose create the networks or volumes that the file expects to exist, since the laptop is new.
  private func externalResources(under key: String) -> JSON {
    let external = (document[key].fields ?? []).filter { $0.value["external"] == true }
    return .object(
      external.compactMap { resource in
        let name = resource.value["name"].string ?? resource.key
        return key == "networks" && name == "lab"
          ? nil : JSON.Field(resource.key, ["external": false, "name": .string(name)])
      })
  }
}
