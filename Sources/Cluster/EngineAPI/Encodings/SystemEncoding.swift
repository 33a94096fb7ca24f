import Engine
import EngineTypes
import SimBase
import SwarmManager
import SwarmModel
import SwarmNode

/// The data of `GET /info`: an engine's state and its swarm membership.
///
/// **Differs from Docker:** machine-dependent values (supported limits, storage driver, security options) are those of
/// a Linux host with cgroup v2, whatever machine the lab runs on.
///
/// Source: moby/moby `api/types/system/info.go`, `daemon/info.go`, `api/server/router/system/system_routes.go`.
public struct DockerInfoResponse: Sendable, Equatable {
  /// The engine's own UUID.
  public var id = ""
  /// The hostname of the engine's machine.
  public var name = ""
  /// The number of running containers.
  public var containersRunning = 0
  /// The number of paused containers.
  public var containersPaused = 0
  /// The number of containers that have exited or never started.
  public var containersStopped = 0
  /// The number of images.
  public var images = 0
  /// The number of CPUs.
  public var cpus = 1
  /// The machine's total memory in bytes.
  public var memory: Int64 = 0
  /// The engine's labels.
  public var labels: [String] = []
  /// The resources other than CPU and memory that tasks can reserve.
  public var genericResources: [GenericResource] = []
  /// The available volume drivers.
  public var volumeDrivers = ["local"]
  /// The daemon's command-line flags. Their `hosted` property is set if the daemon runs as a real process on the user's
  /// machine.
  public var daemon: DaemonFlags = DaemonFlags()
  public var hosted: StandaloneDaemonSettings? { daemon.hosted }
  /// The number of clients subscribed to events.
  public var eventListeners = 0
  /// The engine's clock.
  public var now = Instant.zero
  /// The engine's swarm membership.
  public var swarm = DockerInfoSwarmSection()

  /// Creates an `DockerInfoResponse` with default values.
  public init() {}
}

/// The `Swarm` part of `GET /info`. Source: moby/moby `daemon/cluster/swarm.go` (`Info`).
public struct DockerInfoSwarmSection: Sendable, Equatable {
  /// The JSON that Docker writes when there is no cluster information: a Go struct with every field at its zero value.
  static let noCluster =
    #"{"ID":"","Version":{},"CreatedAt":"0001-01-01T00:00:00Z","UpdatedAt":"0001-01-01T00:00:00Z","#
    + #""Spec":{"Labels":null,"Orchestration":{},"Raft":{"ElectionTick":0,"HeartbeatTick":0},"Dispatcher":{},"#
    + #""CAConfig":{},"TaskDefaults":{},"EncryptionConfig":{"AutoLockManagers":false}},"TLSInfo":{},"#
    + #""RootRotationInProgress":false,"DefaultAddrPool":null,"SubnetSize":0,"DataPathPort":0}"#

  /// A node's swarm state (`LocalNodeState`).
  public enum State: String, Sendable {
    /// The node is not in a swarm.
    case inactive
    /// The node's swarm component has started but is not ready.
    case pending
    /// The node is a member of a swarm.
    case active
    /// The node's swarm component has failed.
    case error
    /// The node is a manager that waits for its unlock key.
    case locked
  }

  /// A manager that the node knows.
  public struct Peer: Sendable, Equatable {
    /// The manager's node ID; nil while it is unknown.
    public var node: NodeID?
    /// The manager's address and port.
    public var address: String

    public init(node: NodeID?, address: String) {
      self.node = node
      self.address = address
    }
  }

  /// The node's ID; nil while it has none.
  public var nodeID: NodeID?
  /// The address that the node advertises.
  public var nodeAddress = ""
  /// The node's swarm state.
  public var state = State.inactive
  /// Whether the node serves the control API.
  public var isManager = false
  /// The swarm error message; empty if there is none.
  public var error = ""
  /// The managers that the node knows.
  public var remoteManagers: [Peer] = []
  /// The cluster summary from the control API; nil on workers, and when there is no leader.
  public var summary: DockerInfoSwarmSummary?

  /// Creates the info of a node that is not in a swarm.
  public init() {}

  /// The value of the `Swarm` header in a ping response, such as `active/manager`.
  public var pingHeaderValue: String {
    state == .active ? "active/\(isManager ? "manager" : "worker")" : state.rawValue
  }

  /// The swarm warnings that `docker info` shows. The only one is for a swarm with exactly two managers, which
  /// tolerates no manager failure.
  public var warnings: [String] {
    guard summary?.managers == 2, state == .active || state == .pending else { return [] }
    return [
      [
        "WARNING: Running Swarm in a two-manager configuration. This configuration provides",
        "no fault tolerance, and poses a high risk to lose control over the cluster.",
        "Refer to https://docs.docker.com/engine/swarm/admin_guide/ to configure the", "Swarm for fault-tolerance.",
      ].joined(separator: "\n         ")
    ]
  }
}

extension SimulatedAPIResponse {
  /// Returns the `/_ping` response, which has no body for a HEAD request. `swarm` is the value of the `Swarm` header,
  /// such as `active/manager`.
  public static func pingResponse(swarmHeaderValue swarm: String, isHEADRequest isHead: Bool) -> SimulatedAPIResponse {
    SimulatedAPIResponse(
      status: 200,
      headers: [
        HTTPHeader("Builder-Version", "2"), HTTPHeader("Cache-Control", "no-cache, no-store, must-revalidate"),
        HTTPHeader("Content-Type", "text/plain; charset=utf-8"), HTTPHeader("Pragma", "no-cache"),
        HTTPHeader("Swarm", swarm),
      ],
      body: isHead ? DatePlaceholderBuffer() : DatePlaceholderBuffer("OK"))
  }

  /// Returns the `GET /info` response. Before API 1.50, the JSON keys are sorted. Docker adds legacy fields for those
  /// versions by converting the response to a Go map, whose keys Go sorts.
  public static func infoResponse(_ info: DockerInfoResponse, for version: APIVersion = .newest) -> SimulatedAPIResponse
  {
    .jsonResponse(sortingKeys: version < APIVersion("1.50")) { $0.writeEngineInfo(info, for: version) }
  }
}

extension JSONWriter {
  fileprivate mutating func writeEngineInfo(_ info: DockerInfoResponse, for version: APIVersion) {
    object { writer in
      writer.field("ID", info.hosted?.id ?? info.id)
      writer.field("Containers", info.containersRunning + info.containersPaused + info.containersStopped)
      writer.field("ContainersRunning", info.containersRunning)
      writer.field("ContainersPaused", info.containersPaused)
      writer.field("ContainersStopped", info.containersStopped)
      writer.field("Images", info.images)
      writer.writeStorageDriverInfo(of: info.daemon)
      writer.object("Plugins") { writer in
        writer.field("Volume", info.volumeDrivers)
        writer.field("Network", BuiltInPlugins.networkDrivers)
        writer.writeNullField("Authorization")
        writer.field("Log", Engine.logDrivers)
      }
      writer.writeKernelFeatures(for: version, isDebugEnabled: info.daemon.settings.isFlagEnabled("debug"))
      writer.field("SystemTime", info.now)
      writer.field("LoggingDriver", info.daemon.logDriver)
      writer.field("CgroupDriver", "systemd")
      writer.field("CgroupVersion", "2")
      writer.field("NEventsListener", info.eventListeners)
      writer.field("KernelVersion", DockerReleaseConstants.kernelVersion)
      writer.field("OperatingSystem", "Debian GNU/Linux 13 (trixie)")
      writer.field("OSVersion", "13")
      writer.field("OSType", "linux")
      writer.field("Architecture", info.daemon.architecture.kernelName)
      writer.writeRegistryConfig(of: info.daemon, for: version)
      writer.field("NCPU", info.cpus)
      writer.field("MemTotal", info.memory)
      if info.genericResources.isEmpty {
        writer.writeNullField("GenericResources")
      } else {
        writer.writeGenericResources(info.genericResources)
      }
      writer.field("DockerRootDir", info.hosted?.dataRoot ?? "/var/lib/docker")
      for key in ["HttpProxy", "HttpsProxy", "NoProxy"] as [StaticString] { writer.field(key, "") }
      writer.field("Name", info.name)
      writer.field("Labels", info.labels)
      writer.field("ExperimentalBuild", info.daemon.settings.isFlagEnabled("experimental"))
      writer.field("ServerVersion", info.daemon.engineVersion.release.number)
      writer.writeContainerRuntimes(of: info.daemon, for: version)
      writer.object("Swarm") { $0.writeSwarmInfo(info.swarm) }
      writer.field("LiveRestoreEnabled", info.daemon.restoresLive)
      writer.writeRuntimeAndSecurityInfo(of: info.daemon, for: version)
      if info.swarm.warnings.isEmpty {
        writer.writeNullField("Warnings")
      } else {
        writer.field("Warnings", info.swarm.warnings)
      }
    }
  }

  private mutating func writeStorageDriverInfo(of daemon: DaemonFlags) {
    field("Driver", daemon.usesContainerdImageStore ? "overlayfs" : "overlay2")
    field("DriverStatus") { writer in
      let overlay2Rows = [
        ["Backing Filesystem", "extfs"], ["Supports d_type", "true"], ["Using metacopy", "false"],
        ["Native Overlay Diff", "true"], ["userxattr", "false"],
      ]
      let rows = daemon.usesContainerdImageStore ? [["driver-type", "io.containerd.snapshotter.v1"]] : overlay2Rows
      writer.array(rows) { writer, row in writer.array(row) { $0.writeString($1) } }
    }
  }

  /// Docker omits `KernelMemory` and `KernelMemoryTCP`, which cgroup v2 lacks.
  private mutating func writeKernelFeatures(for version: APIVersion, isDebugEnabled isDebugging: Bool) {
    let abilities: [StaticString] = [
      "MemoryLimit", "SwapLimit", "CpuCfsPeriod", "CpuCfsQuota", "CPUShares", "CPUSet", "PidsLimit",
      "IPv4Forwarding",
    ]
    for key in abilities { field(key, true) }
    if version < APIVersion("1.50") {
      field("BridgeNfIptables", false)
      field("BridgeNfIp6tables", false)
    }
    field("Debug", isDebugging)
    field("NFd", 24)
    field("OomKillDisable", false)
    field("NGoroutines", 48)
  }

  /// Writes the registries that the daemon's options name. Source: moby/moby `registry/config.go`.
  private mutating func writeRegistryConfig(of daemon: DaemonFlags, for version: APIVersion) {
    let mirrors = daemon.settings.allValues(ofOption: "registry-mirror").map { $0.hasSuffix("/") ? $0 : $0 + "/" }
    let insecure = daemon.settings.allValues(ofOption: "insecure-registry").map {
      String($0.trimmingPrefix("http://").trimmingPrefix("https://"))
    }
    let subnets = insecure.filter { $0.contains("/") }
    let hosts = Set(insecure + ["docker.io"]).subtracting(subnets).sorted()
    field("IndexServerAddress", "https://index.docker.io/v1/")
    object("RegistryConfig") { writer in
      writer.object("IndexConfigs") { writer in
        for host in hosts {
          let isOfficial = host == "docker.io"
          writer.writeRegistryIndex(host, mirrors: isOfficial ? mirrors : [], isOfficial: isOfficial)
        }
      }
      writer.field("InsecureRegistryCIDRs", subnets + ["::1/128", "127.0.0.0/8"])
      if mirrors.isEmpty { writer.writeNullField("Mirrors") } else { writer.field("Mirrors", mirrors) }
      if version < APIVersion("1.47") {
        writer.writeNullField("AllowNondistributableArtifactsCIDRs")
        writer.writeNullField("AllowNondistributableArtifactsHostnames")
      }
    }
  }

  private mutating func writeRegistryIndex(_ name: String, mirrors: [String], isOfficial: Bool) {
    field(named: name) { writer in
      writer.object { writer in
        writer.field("Mirrors", mirrors)
        writer.field("Name", name)
        writer.field("Official", isOfficial)
        writer.field("Secure", isOfficial)
      }
    }
  }

  private mutating func writeContainerRuntimes(of daemon: DaemonFlags, for version: APIVersion) {
    let features = DockerReleaseConstants.runtimeFeatures[daemon.engineVersion] ?? ""
    object("Runtimes") { writer in
      for key in ["io.containerd.runc.v2", "runc"] as [StaticString] {
        writer.object(key) { writer in
          writer.field("path", "runc")
          if version >= APIVersion("1.44") {
            writer.field("status", ["org.opencontainers.runtime-spec.features": features])
          }
        }
      }
    }
    field("DefaultRuntime", "runc")
  }

  private mutating func writeGitCommitField(_ key: StaticString, commitID id: String, for version: APIVersion) {
    object(key) { writer in
      writer.field("ID", id)
      if version < APIVersion("1.49") { writer.writeUnlessEmpty("Expected", id) }
    }
  }

  private mutating func writeRuntimeAndSecurityInfo(of daemon: DaemonFlags, for version: APIVersion) {
    field("Isolation", "")
    field("InitBinary", "docker-init")
    writeGitCommitField("ContainerdCommit", commitID: daemon.engineVersion.release.containerdCommit, for: version)
    writeGitCommitField("RuncCommit", commitID: daemon.engineVersion.release.runcCommit, for: version)
    writeGitCommitField("InitCommit", commitID: DockerReleaseConstants.dockerInit.commit, for: version)
    field(
      "SecurityOptions",
      version < APIVersion("1.25") ? ["seccomp", "cgroupns"] : ["name=seccomp,profile=builtin", "name=cgroupns"])
    if version >= APIVersion("1.49") { object("FirewallBackend") { $0.field("Driver", daemon.firewallBackend) } }
    field("CDISpecDirs", ["/etc/cdi", "/var/run/cdi"])
    if version < APIVersion("1.46") { return }
    object("Containerd") { writer in
      writer.field("Address", "/run/containerd/containerd.sock")
      writer.object("Namespaces") { writer in
        writer.field("Containers", "moby")
        writer.field("Plugins", "plugins.moby")
      }
    }
  }

  private mutating func writeSwarmInfo(_ info: DockerInfoSwarmSection) {
    field("NodeID", info.nodeID?.description ?? "")
    field("NodeAddr", info.nodeAddress)
    field("LocalNodeState", info.state.rawValue)
    field("ControlAvailable", info.isManager)
    field("Error", info.error)
    if info.remoteManagers.isEmpty {
      writeNullField("RemoteManagers")
    } else {
      writeObjectArray("RemoteManagers", info.remoteManagers) { writer, peer in
        writer.field("NodeID", peer.node?.description ?? "")
        writer.field("Addr", peer.address)
      }
    }
    guard let summary = info.summary else {
      // A manager that cannot reach the control API shows Go's zero value of a cluster.
      if info.isManager { field("Cluster") { $0.writeRaw(DockerInfoSwarmSection.noCluster) } }
      return
    }
    writeUnlessZero("Nodes", Int64(summary.nodes))
    writeUnlessZero("Managers", Int64(summary.managers))
    object("Cluster") { $0.writeClusterInfo(summary.cluster.value) }
    writeUnlessEmpty("Warnings", info.warnings)
  }
}
