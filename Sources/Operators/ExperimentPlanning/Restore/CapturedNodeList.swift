import Applications
import Capture
import DockerCLI
import Engine
import EngineTypes
import OSSupport
import SimBase
import SimSockets
import SwarmManager
import SwarmModel
import SwarmNode

/// The nodes of a captured swarm as a lab's machines: the leader, the other managers, and then the workers.
struct CapturedNodeList {
  private(set) var nodes: [ExperimentNodePlan.Node] = []
  /// By a machine's name, the parts of its description that no `dockerd` flag can set.
  private(set) var descriptions: SortedMap<String, JSON> = [:]
  /// A report line for each difference from the real nodes.
  private(set) var gaps: [String] = []
  /// The names that are taken, in lower case, since each becomes a file name. Fault selectors are taken from the start.
  private var names: Set<String> = ["all", "leader", "followers", "managers", "workers", "laptop"]
  private var addresses: Set<IPv4Address> = []
  private var lastSpareAddress: IPv4Address = IPv4Address(198, 18, 0, 1)

  private static let builtInPlugins: [EnginePlugin] = BuiltInPlugins.all(withVolumeDrivers: ["local"])
  private static let managerLimit: Int = 99

  init(_ swarm: CapturedSwarm) throws(ExperimentError) {
    // Of two nodes with one name or address, the one that is up keeps it.
    let objects = swarm.nodes.sorted { Self.rank(of: $0) < Self.rank(of: $1) }
    for object in objects { nodes.append(try makeNode(object)) }
    copyMinimumAPIVersion(of: swarm)
    let managers = nodes.filter(\.isManager)
    nodes = managers + nodes.filter { !$0.isManager }
    if managers.count > Self.managerLimit || nodes.count > InputLimits.nodes {
      throw .badInput(
        "a lab holds at most \(InputLimits.nodes) nodes, and restores at most \(Self.managerLimit) managers.")
    }
    if managers.count(where: { !$0.isDown }) * 2 <= managers.count {
      throw .badInput("the captured swarm has no majority of managers that are up. Capture it again once it has one.")
    }
    for text in Set(objects.compactMap { $0["Description"]["Engine"]["EngineVersion"].string }).sorted() {
      if let note = EngineVersion(nearestTo: text)?.substitutionNote(for: text) { gaps.append(String(note.dropLast())) }
    }
  }

  /// Gives the oldest API version of the manager that was read to the managers of Docker 29, where operators lower it
  /// for old clients.
  private mutating func copyMinimumAPIVersion(of swarm: CapturedSwarm) {
    let managers = nodes.indices.filter {
      nodes[$0].isManager && nodes[$0].flags.contains(EngineVersion.v29.daemonFlag)
    }
    guard managers.contains(where: { nodes[$0].hostname == swarm.managerName }),
      let flag = swarm.document["minAPIVersion"].string.map({ "--lab-min-api-version=" + $0 }),
      (try? DaemonFlags(arguments: [flag])) != nil
    else { return }
    for index in managers { nodes[index].flags.append(flag) }
  }

  private static func rank(of object: JSON) -> (Int, Int, String) {
    let hostname = object["Description"]["Hostname"].string ?? ""
    let group = object["Status"]["State"] == "down" ? 2 : 1
    // Shorter names come first, so that node2 precedes node10.
    return (object["ManagerStatus"]["Leader"] == true ? 0 : group, hostname.utf8.count, hostname)
  }

  private mutating func makeNode(_ object: JSON) throws(ExperimentError) -> ExperimentNodePlan.Node {
    let description = object["Description"]
    let hostname = description["Hostname"].string ?? ""
    let name = claimName(like: hostname)
    var node = ExperimentNodePlan.Node(name: name, isManager: !object["ManagerStatus"].isNull)
    node.capturedID = object["ID"].string
    node.hostname = hostname
    node.address = claimAddress(of: object, named: name).description
    node.availability = object["Spec"]["Availability"].string ?? "active"
    node.isDown = object["Status"]["State"] == "down" && object["ManagerStatus"]["Leader"] != true
    node.labels = Self.labels(object["Spec"]["Labels"])
    node.engineLabels = Self.labels(description["Engine"]["Labels"])
    // A capture of a restored lab keeps the IDs that its constraints name.
    node.engineLabels[PlacementConstraint.capturedIDLabel] =
      node.engineLabels[PlacementConstraint.capturedIDLabel] ?? node.capturedID
    node.flags = Self.machineFlags(description)
    do { _ = try DaemonFlags(arguments: node.daemonArguments) } catch {
      throw .badInput("the captured node \(name) is invalid: \(error.text.printable).")
    }
    let facts = Self.facts(description, name: name)
    if !facts.isEmpty { descriptions[name] = .object(facts) }
    if name != hostname {
      gaps.append("the\(node.isDown ? " down" : "") node '\(hostname)' is called \(name) in swarmlab's own commands")
    }
    if !node.isDown, object["Status"]["State"] != "ready" || object["ManagerStatus"]["Reachability"] == "unreachable" {
      gaps.append("\(name) was out of contact but not yet down; here it is up")
    }
    if node.isManager != (object["Spec"]["Role"] == "manager") {
      gaps.append("\(name) was changing its role; here it keeps the old one")
    }
    return node
  }

  private mutating func claimName(like hostname: String) -> String {
    var base = hostname
    if (try? LabNameRules.validate(hostname, objectKind: "node")) == nil {
      base = String(
        hostname.prefix { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-") }.drop { $0 == "-" }.prefix(50))
    }
    if base.isEmpty { base = "node" }
    var name = base
    var number = 1
    while !names.insert(name.lowercased()).inserted {
      number = number < 9 ? number + 1 : number + names.count
      name = "\(base.prefix(50))-\(number)"
    }
    return name
  }

  private mutating func claimAddress(of object: JSON, named name: String) -> IPv4Address {
    // A manager's `Status.Addr` can be 0.0.0.0.
    for text in [object["ManagerStatus"]["Addr"].string, object["Status"]["Addr"].string].compactMap({ $0 }) {
      guard let address = IPv4Address(String(text.prefix { $0 != ":" })), address != .any, !address.isLoopback else {
        continue
      }
      if addresses.insert(address).inserted { return address }
    }
    repeat {
      lastSpareAddress = IPv4Address(raw: lastSpareAddress.raw + 1)
    } while !addresses.insert(lastSpareAddress).inserted
    gaps.append("\(name) has no IPv4 address of its own; here it has \(lastSpareAddress)")
    return lastSpareAddress
  }

  private static func labels(_ object: JSON) -> SortedMap<String, String> {
    SortedMap((object.fields ?? []).map { ($0.key, $0.value.string ?? "") })
  }

  private static func version(in description: JSON) -> EngineVersion? {
    EngineVersion(nearestTo: description["Engine"]["EngineVersion"].string ?? "")
  }

  private static func machineFlags(_ description: JSON) -> [String] {
    let resources = description["Resources"]
    var flags: [String] = []
    if let nanoCPUs = resources["NanoCPUs"].int {
      flags.append("--lab-cpus=\(min(1_024, max(1, nanoCPUs / 1_000_000_000)))")
    }
    if let bytes = resources["MemoryBytes"].int, bytes > 0 { flags.append("--lab-memory=\(bytes)") }
    for resource in resources["GenericResources"].array ?? [] {
      guard let offer = resource.fields?.first(where: { !$0.value.isNull })?.value else { continue }
      let value = offer["Value"].string ?? String(offer["Value"].int ?? 0)
      flags.append("--node-generic-resource=\(offer["Kind"].string ?? "")=\(value)")
    }
    let architecture = MachineArchitecture(name: description["Platform"]["Architecture"].string ?? "")
    return flags + [version(in: description)?.daemonFlag, architecture?.daemonFlag].compactMap { $0 }
  }

  private static func facts(_ description: JSON, name: String) -> [JSON.Field] {
    var facts: [JSON.Field] = []
    if description["Hostname"].string ?? name != name { facts.append(.init("Hostname", description["Hostname"])) }
    let platform = description["Platform"]
    if platform["OS"].string ?? "linux" != "linux" { facts.append(.init("OS", platform["OS"])) }
    if let text = platform["Architecture"].string, MachineArchitecture(name: text) == nil {
      facts.append(.init("Architecture", .string(text)))
    }
    if let nanoCPUs = description["Resources"]["NanoCPUs"].int, (1..<1 << 50).contains(nanoCPUs),
      nanoCPUs % 1_000_000_000 != 0
    {
      facts.append(.init("NanoCPUs", .int(nanoCPUs)))
    }
    let plugins = (description["Engine"]["Plugins"].array ?? []).filter { plugin in
      !builtInPlugins.contains { plugin["Name"].string == $0.name && plugin["Type"].string == $0.type }
    }
    if !plugins.isEmpty { facts.append(.init("Plugins", .array(plugins))) }
    return facts
  }
}
