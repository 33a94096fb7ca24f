import Engine
import EngineTypes
import HTTP
import OSSupport
import Personas
import SimBase
import SimKernel
import SimServers
import Workloads

/// A lab's configuration. It is fixed when the lab is created, and stored in the lab's folder as `lab.json`.
public struct LabConfiguration: Sendable, Equatable {
  /// A virtual node.
  public struct Node: Sendable, Equatable {
    /// The node's name in the lab.
    public var name: String
    /// The node's hostname; nil if it is the name.
    public var hostname: String?
    /// The node's IP address on the simulated network.
    public var address: String
    /// The flags that the node's dockerd starts with.
    public var daemon: DaemonFlags
    /// The node labels that the node gets when the swarm is formed.
    public var labels: SortedMap<String, String> = [:]

    public init(name: String, address: String, daemon: DaemonFlags = DaemonFlags()) {
      self.name = name
      self.address = address
      self.daemon = daemon
    }
  }

  /// The lab's name.
  public var name: String
  /// The seed for all random choices.
  public var seed: UInt64
  /// The nodes, managers first.
  public var nodes: [Node]
  /// The laptop's flags. Machines that are added later inherit their `machineArguments`.
  public var machineDefaults: DaemonFlags = DaemonFlags()
  /// Whether the nodes' containers come from a Compose file (see `WorldConfiguration.isComposed`).
  public var isComposed: Bool = false
  /// The number of nodes that become managers, or 0 if the nodes form no swarm.
  public var managers: Int
  /// The clock's speed, in virtual seconds per second of wall time.
  public var speed: Double
  /// The second byte of the lab's block of loopback addresses. For example, 99 means 127.99.0.0/16.
  public var block: Int
  /// The images that are available in the lab.
  public var catalog: ImagePersonaCatalog
  /// The settings for real containers, or nil if all containers are simulated.
  public var real: RealContainerSettings?
  /// The path at which every node has the lab's project folder; nil if there is none.
  public var projectPath: String?
  /// Whether the lab is sandboxed for an untrusted user. A sandboxed lab opens no ports on the host, reads no host
  /// files, and is subject to `StudentLimits`.
  package var isConfined: Bool = false
  /// The version of the folder format that was current when the lab was created.
  var firstFormat = LabFolderFormat.current
  /// The version of the lab folder's format when this configuration was read from it.
  var format: Int = LabFolderFormat.current
  /// The secret from which the keys in the nodes' `/certs` are derived. It is nil for labs older than folder format 5, which derive
  /// their keys from the random seed.
  public var tlsSecret: String? = LabConfiguration.generateTLSSecret()

  static func generateTLSSecret() -> String { hexText((0..<32).map { _ in UInt8.random(in: 0...255) }) }

  package var authority: DockerCertificateAuthority.KeyDerivationSeed { tlsSecret.map { .secret($0) } ?? .seed(seed) }

  public init(
    name: String, seed: UInt64, nodes: [Node], managers: Int, speed: Double = 1, block: Int = 99,
    catalog: ImagePersonaCatalog = ImagePersonaCatalog(), real: RealContainerSettings? = nil
  ) {
    self.name = name
    self.seed = seed
    self.nodes = nodes
    self.managers = managers
    self.speed = speed
    self.block = block
    self.catalog = catalog
    self.real = real
  }

  /// Whether the nodes start without forming a swarm.
  public var isBare: Bool { managers == 0 }
  /// How many of the nodes join as workers.
  public var workers: Int { isBare ? 0 : nodes.count - managers }

  /// Returns a short description of a running lab that has this many machines, including those that its laptop made.
  public func summary(machineCount: Int) -> String {
    if isComposed, !nodes.isEmpty, machineCount > nodes.count { return "\(machineCount) bare nodes" }
    guard nodes.isEmpty else { return summary }
    if machineCount == 0 { return "only the laptop" }
    return machineCount == 1 ? "the laptop and 1 machine" : "the laptop and \(machineCount) machines"
  }

  /// A short description, such as `1 manager and 3 workers`.
  public var summary: String {
    if nodes.isEmpty { return "the laptop's machines" }
    if isBare { return nodes.count == 1 ? "1 bare node" : "\(nodes.count) bare nodes" }
    let leading = managers == 1 ? "1 manager" : "\(managers) managers"
    return "\(leading) and \(workers == 1 ? "1 worker" : "\(workers) workers")"
  }

  /// Returns the index of the node with this name.
  public func nodeIndex(named name: String) throws(LabError) -> Int {
    if let index = nodes.firstIndex(where: { $0.name == name }) { return index }
    throw .unknownNode(name, lab: self.name, known: nodes.map(\.name))
  }

  /// Returns the loopback address on the user's machine at which the node with this index can be reached.
  public func loopbackAddress(of node: Int) -> String {
    LoopbackAddresses.isSingleAddress ? LoopbackAddresses.localhost : HostID(node).loopbackAddress(inBlock: block)
  }
}

extension LabConfiguration {
  /// The configuration encoded as JSON, as stored in `lab.json`.
  public var json: [UInt8] {
    var writer = JSONWriter()
    writer.object {
      $0.field("format", LabFolderFormat.current)
      $0.field("firstFormat", firstFormat)
      $0.field("name", name)
      $0.field("seed", String(seed))
      $0.field("managers", managers)
      $0.field("speed", speed)
      $0.field("block", block)
      if let tlsSecret { $0.field("tlsSecret", tlsSecret) }
      if !machineDefaults.arguments.isEmpty { $0.field("machineDefaults", machineDefaults.arguments) }
      if isComposed { $0.field("composed", true) }
      if isConfined { $0.field("confined", true) }
      if let real { $0.field("real") { real.write(to: &$0) } }
      if let projectPath { $0.field("projectPath", projectPath) }
      if catalog.enforcesStartChecks { $0.field("startChecks", true) }
      if var captured = catalog.captured {
        // A configuration without its TLS secret is a saved lab's, which gets no other secret either.
        if tlsSecret == nil { captured.comparer = captured.comparer.withoutSecrets }
        $0.field("captured") { $0.writeValue(captured.json) }
      }
      if !catalog.imageFacts.isEmpty { $0.field("imageFacts", JSON.array(catalog.imageFacts.map(\.lockEntry))) }
      if catalog.isStrict { $0.field("strictImages", true) }
      if !catalog.givenNames.isEmpty { $0.field("givenImages", catalog.givenNames) }
      if !catalog.preloaded.isEmpty { $0.field("preloadedImages", catalog.preloaded) }
      if !catalog.outsideServers.isEmpty { $0.field("outsideServers", catalog.outsideServers) }
      if !catalog.startups.isEmpty {
        $0.field("startups") {
          $0.array(Array(catalog.startups)) { writer, startup in
            writer.object {
              $0.field("persona", startup.key)
              $0.field("span", startup.value.description)
            }
          }
        }
      }
      if !catalog.standIns.isEmpty {
        $0.field("standIns") {
          $0.array(Array(catalog.standIns)) { writer, standIn in standIn.value.write(service: standIn.key, to: &writer)
          }
        }
      }
      if !catalog.files.isEmpty {
        $0.field("personas") {
          $0.array(catalog.files) { writer, file in
            writer.object {
              $0.field("file", file.name)
              $0.field("text", file.text)
            }
          }
        }
      }
      $0.field("nodes") {
        $0.array(nodes) { writer, node in
          writer.object {
            $0.field("name", node.name)
            $0.field("address", node.address)
            if let hostname = node.hostname { $0.field("hostname", hostname) }
            if !node.daemon.arguments.isEmpty { $0.field("dockerd", node.daemon.arguments) }
            if node.labels.isEmpty { return }
            $0.field("labels") { $0.writeValue(.object(node.labels.map { JSON.Field($0.key, .string($0.value)) })) }
          }
        }
      }
    }
    return writer.bytes + [0x0A]
  }

  /// Reads a lab's `lab.json`, in the current format or any older one.
  public static func read(_ path: String) throws(LabError) -> LabConfiguration {
    let bytes = try Files.read(path)
    if let format = (try? JSON.parse(bytes))?["format"].int, format > LabFolderFormat.current {
      throw .laterFormat(path, Int(format))
    }
    guard let plan = LabConfiguration(json: bytes) else {
      throw .damaged(path, why: "it is not the JSON that `up` writes")
    }
    return plan
  }

  /// Parses `lab.json`. Returns nil if a field is missing or invalid.
  public init?(json bytes: [UInt8]) {
    guard let document = try? JSON.parse(bytes), let name = document["name"].string,
      let seed = document["seed"].string.flatMap({ UInt64($0) }), let managers = document["managers"].int,
      let speed = document["speed"].double, let block = document["block"].int, let nodes = document["nodes"].array,
      (0...Int64(nodes.count)).contains(managers), (0...255).contains(block), VirtualClockLimits.speeds.contains(speed)
    else { return nil }
    var read: [Node] = []
    for node in nodes {
      guard let name = node["name"].string, let address = node["address"].string,
        let daemon = try? DaemonFlags(arguments: (node["dockerd"].array ?? []).compactMap(\.string), isLenient: true)
      else { return nil }
      var entry = Node(name: name, address: address, daemon: daemon)
      entry.hostname = node["hostname"].string
      for label in node["labels"].fields ?? [] { entry.labels[label.key] = label.value.string }
      read.append(entry)
    }
    var files: [ImagePersonaFile] = []
    for file in document["personas"].array ?? [] {
      guard let name = file["file"].string, let text = file["text"].string else { return nil }
      files.append(ImagePersonaFile(name: name, text: text))
    }
    guard var catalog = try? ImagePersonaCatalog(files, isStrict: document["strictImages"].bool ?? false) else {
      return nil
    }
    catalog.enforcesStartChecks = document["startChecks"].bool ?? false
    catalog.captured = CapturedEnvironment(json: document["captured"])
    for entry in document["imageFacts"].array ?? [] {
      guard let facts = try? ImageFacts(lockEntry: entry) else { return nil }
      catalog.imageFacts.append(facts)
    }
    catalog.givenNames = (document["givenImages"].array ?? []).compactMap(\.string)
    catalog.preloaded = (document["preloadedImages"].array ?? []).compactMap(\.string)
    catalog.outsideServers = (document["outsideServers"].array ?? []).compactMap(\.string)
    for startup in document["startups"].array ?? [] {
      catalog.startups[startup["persona"].string ?? ""] = startup["span"].string.flatMap { Duration(parsing: $0) }
    }
    for standIn in document["standIns"].array ?? [] {
      guard let service = standIn["service"].string else { return nil }
      catalog.standIns[service] = StandInBehavior(json: standIn)
    }
    self.init(
      name: name, seed: seed, nodes: read, managers: Int(managers), speed: speed, block: Int(block), catalog: catalog)
    guard let defaults = try? DaemonFlags(arguments: (document["machineDefaults"].array ?? []).compactMap(\.string))
    else { return nil }
    machineDefaults = defaults
    tlsSecret = document["tlsSecret"].string
    isComposed = document["composed"].bool ?? false
    isConfined = document["confined"].bool ?? false
    format = Int(document["format"].int ?? 1)
    real = RealContainerSettings(document["real"], labName: name)
    projectPath = document["projectPath"].string
    firstFormat = Int(document["firstFormat"].int ?? document["format"].int ?? 1)
  }
}

/// Allocates the nodes' simulated IP addresses, by default from 192.168.99.100 up.
public struct NodeAddressAllocator: Sendable {
  private let subnet: IPv4Subnet
  private let text: String

  /// Parses a subnet such as `10.0.0.0/24`. In a /24 or larger subnet, the first 100 addresses are not given to nodes,
  /// so that the user can assign them.
  public init(subnet text: String) throws(LabError) {
    guard let (_, subnet) = IPv4Subnet.parse(text), (8...30).contains(subnet.prefixLength) else {
      throw .malformed("'\(text)' is not a subnet: write it as 192.168.99.0/24.")
    }
    self.subnet = subnet
    self.text = text
  }

  /// Returns the address of the node with this index.
  public func address(forNodeAt index: Int) throws(LabError) -> String {
    let offset = (subnet.count >= 256 ? 100 : 1) + UInt64(index)
    if offset >= subnet.count - 1 {
      throw .malformed("subnet \(text) has no room for \(index + 1) nodes: give a wider one with --subnet.")
    }
    return subnet.address(at: UInt32(offset)).description
  }
}

extension LabConfiguration {
  /// Returns the default node names: `manager1`, …, `worker1`, ….
  public static func defaultNodeNames(managers: Int, workers: Int) -> [String] {
    (0..<managers).map { "manager\($0 + 1)" } + (0..<workers).map { "worker\($0 + 1)" }
  }
}
