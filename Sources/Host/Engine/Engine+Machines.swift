import Archives
import EngineTypes
import Shell
import SimBase
import Workloads

/// What becomes of a machine that is a container.
public enum MachineNews: Sendable, Equatable {
  /// It is switched on.
  case on(ContainerID)
  /// It is off: shut down, or without power.
  case off(ContainerID, inGoodOrder: Bool)
  /// It stands still.
  case halted(ContainerID)
  /// It goes on.
  case resumed(ContainerID)
  /// It is gone, and its disk with it.
  case gone(ContainerID)
  /// It was connected to a network, or disconnected from one.
  case rewired(ContainerID, isConnected: Bool)
  /// Its daemon is to read its configuration again.
  case reload(ContainerID)
  /// Somebody administers it; `answerNodeCommand` is due.
  case command(ContainerID, id: Int, [String])
}

/// Containers that are machines: those of the image `docker:dind`, where the engine is the laptop's own. The engine runs their
/// first process as any other; the machine itself is the world's.
extension Engine {
  /// Whether something has become of such a machine.
  public var hasMachineNews: Bool { !memory.machineNews.isEmpty }

  /// Takes out what has become of them, in order.
  public mutating func drainMachineNews() -> [MachineNews] {
    defer { memory.machineNews = [] }
    return memory.machineNews
  }

  /// What the engine on such a machine is started with; nil where the container is none.
  public func machineFlags(of id: ContainerID) -> [String]? { disk.numbers[id].flatMap { machineFlags(of: $0) } }

  func machineFlags(of number: ContainerNumber) -> [String]? {
    guard config.hostsMachines, let container = disk.containers[number], container.host.value.isPrivileged else {
      return nil
    }
    return knownPersona(of: number).engineFlags(of: container.config.value.commandLine)
  }

  /// Only privileged containers can become machines, so those count.
  func checkMachineLimit(for spec: ContainerSpec) throws(EngineError) {
    guard config.hostsMachines, spec.host.value.isPrivileged, disk.containers.count >= config.machineLimit,
      disk.containers.values.count(where: \.host.value.isPrivileged) >= config.machineLimit
    else { return }
    throw .system("too many machines: a lab's limit is \(config.machineLimit). Remove one first")
  }

  /// The machine has died by itself, and its container's process with it.
  public mutating func machineDied(_ id: ContainerID, at now: Instant) {
    guard let number = disk.numbers[id], case .running? = memory.running[number]?.phase else { return }
    processEnded(number, code: Signal.kill.exitCode, at: now)
    reschedule(number)
  }

  /// The machine lives again, and its container with it, once its end has been seen to.
  public mutating func machineRevived(_ id: ContainerID, at now: Instant, into out: inout Outbox<EngineNotice>) {
    guard let number = disk.numbers[id] else { return }
    if case .ending? = memory.running[number]?.phase {
      memory.running[existing: number].restartsAfter = true
    } else {
      try? start(.id(id), at: now, into: &out)
    }
  }

  /// Notes what becomes of a container, if it is a machine.
  mutating func noteMachine(_ number: ContainerNumber, _ news: (ContainerID) -> MachineNews) {
    if config.hostsMachines, machineFlags(of: number) != nil {
      memory.machineNews.append(news(disk.containers[existing: number].id))
    }
  }

  /// Adds what such a machine has made for its clients when it is up.
  func addCertificates(to files: inout FileTree) {
    guard let source = config.machineAuthority else { return }
    for file in DockerAuthority(source).files(names: [], addresses: []) {
      let path = "/certs/" + file.path
      try? files.makeDirectory(FileTree.absolute("..", from: path), parents: true, at: .zero)
      try? files.write(path, Array(file.text.utf8), mode: file.mode, at: .zero)
    }
  }

  /// Puts what an archive holds in the place of all that is at a path of the machine's own files.
  public mutating func showFiles(_ archive: TarArchive, at path: String, _ now: Instant) {
    try? disk.machineFiles.remove(path, recursive: true)
    for item in archive.items {
      // A path that cannot be, below a file say, is left out.
      try? disk.machineFiles.put(item, under: path, at: now)
    }
    for id in memory.nodeViews.keys { syncNodeMounts(of: id, at: now) }
  }

  /// The containers in which commands run.
  public var containersWithExecs: [ContainerID] {
    memory.execs.compactMap { $0.value.isRunning ? disk.containers[$0.value.host]?.id : nil }
  }

  /// The files of a machine that nobody has changed.
  public static var freshMachineFiles: FileTree { EngineDisk.freshMachine }

  /// The paths of the machine that its containers have mounted.
  public var mountedPaths: [String] {
    containers.flatMap { $0.mounts.filter { $0.kind == .bind }.map(\.source) }
      + volumes.compactMap { if case .folder(let path) = storage(ofVolume: $0.name) { path } else { nil } }
  }

  /// What a container runs: an engine in one needs more rights than most have.
  func permitted(_ launch: Launch, in number: ContainerNumber) -> Launch {
    let container = disk.containers[existing: number]
    guard case .program = launch, !container.host.value.isPrivileged,
      knownPersona(of: number).engineFlags(of: container.config.value.commandLine) != nil
    else { return launch }
    return .program(PersonaLibrary.engineWithoutRights)
  }
}

extension Engine {
  /// A machine that is there already, and is to be a container of this engine.
  public struct Adoption: Sendable {
    /// Its name, which is its host name too.
    public var name: String
    /// Its address.
    public var address: IPv4Address?
    /// What its engine was started with.
    public var flags: [String]
    /// Whether it runs.
    public var isUp: Bool

    /// A machine.
    public init(name: String, address: IPv4Address?, flags: [String], isUp: Bool) {
      (self.name, self.address, self.flags, self.isUp) = (name, address, flags, isUp)
    }
  }

  /// Takes machines on as containers that have run since the lab began, on a network of their own. Only for an engine that
  /// has just been made: its own time begins with theirs.
  public mutating func adopt(
    _ machines: [Adoption], on name: String, _ subnet: IPv4Subnet, gateway: IPv4Address, until now: Instant,
    into out: inout Outbox<EngineNotice>
  ) -> [ContainerID] {
    var network = NetworkSpec(name)
    network.subnets = [SubnetConfig(subnet: subnet.description, gateway: gateway.description)]
    let hasNetwork = (try? createNetwork(network, at: .zero, into: &out)) != nil
    var adopted: [ContainerID] = []
    for machine in machines {
      var spec = ContainerSpec(image: Engine.machineImage, command: machine.flags, name: machine.name)
      var host = HostConfig()
      host.isPrivileged = true
      if hasNetwork { host.networkMode = name }
      spec.host = Shared(host)
      spec.config = Shared(spec.config.value.called(machine.name))
      if hasNetwork, let address = machine.address, subnet.contains(address) {
        var settings = EndpointSettings()
        settings.address = address
        spec.networks = [ContainerSpec.NetworkRequest(name, settings: settings)]
      }
      // Names are a lab's own, and unique in it; the image is at hand.
      guard let id = try? create(spec, at: .zero, into: &out) else { continue }
      try? start(.id(id), at: .zero, into: &out)
      adopted.append(id)
    }
    // Those that are down have been for a moment at least.
    let earlier = max(.zero, now - .milliseconds(200))
    advance(to: earlier, into: &out)
    for (id, machine) in zip(adopted, machines) where !machine.isUp { machineDied(id, at: earlier) }
    advance(to: now, into: &out)
    _ = drainMachineNews()
    return adopted
  }

  /// The image whose containers are machines.
  public static let machineImage = "docker:dind"
}

extension ContainerConfig {
  fileprivate func called(_ hostname: String) -> ContainerConfig {
    var config = self
    config.hostname = hostname
    return config
  }
}
