import Engine
import EngineTypes
import SimBase
import SwarmManager
import SwarmModel
import SwarmNode

/// The data of `GET /info`: an engine's state and its swarm membership.
///
/// **Differs from Docker:** machine-dependent values (supported limits, storage driver, security options) are those of
/// a Linux host with cgroup v1, whatever machine the lab runs on.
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
  /// The machine's CPU architecture, such as `x86_64` or `aarch64`.
  public var architecture = "x86_64"
  /// The engine's labels.
  public var labels: [String] = []
  /// The address of the lab's registry. That registry stands in for Docker Hub, so `docker info` lists it as a registry
  /// mirror.
  public var registry = ""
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

  /// Returns the `GET /version` response. `architecture` is Go's name for it: `amd64`.
  public static func versionResponse(architecture: String = "amd64") -> SimulatedAPIResponse {
    .jsonResponse { writer in
      writer.object { writer in
        writer.object("Platform") { $0.field("Name", "Docker Engine - Community") }
        writer.field("Components") { writer in
          writer.array { writer in
            writer.writeVersionComponent(name: "Engine", version: DockerReleaseConstants.version) {
              $0.writeEngineVersionDetails(architecture: architecture)
            }
            writer.writeVersionComponent(name: "containerd", version: DockerReleaseConstants.containerd.version) {
              writer in
              writer.field("GitCommit", DockerReleaseConstants.containerd.commit)
            }
            writer.writeVersionComponent(name: "runc", version: DockerReleaseConstants.runc.version) {
              $0.field("GitCommit", DockerReleaseConstants.runc.commit)
            }
            writer.writeVersionComponent(name: "docker-init", version: DockerReleaseConstants.dockerInit.version) {
              writer in
              writer.field("GitCommit", DockerReleaseConstants.dockerInit.commit)
            }
          }
        }
        writer.field("Version", DockerReleaseConstants.version)
        writer.field("ApiVersion", APIVersion.newest.description)
        writer.field("MinAPIVersion", APIVersion.oldest.description)
        writer.field("GitCommit", DockerReleaseConstants.commit)
        writer.field("GoVersion", DockerReleaseConstants.goVersion)
        writer.field("Os", "linux")
        writer.field("Arch", architecture)
        writer.field("KernelVersion", DockerReleaseConstants.kernelVersion)
        writer.field("BuildTime", DockerReleaseConstants.buildTime)
      }
    }
  }

  /// Returns the `GET /info` response. Before API 1.50, the JSON keys are sorted. Docker adds legacy fields for those
  /// versions by converting the response to a Go map, whose keys Go sorts.
  public static func infoResponse(_ info: DockerInfoResponse, for version: APIVersion = .newest) -> SimulatedAPIResponse
  {
    .jsonResponse(sortingKeys: version < APIVersion("1.50")) { $0.writeEngineInfo(info, for: version) }
  }
}

extension JSONWriter {
  fileprivate mutating func writeVersionComponent(
    name: String, version: String, details: (inout JSONWriter) -> Void
  ) {
    object { writer in
      writer.field("Name", name)
      writer.field("Version", version)
      writer.object("Details", details)
    }
  }

  fileprivate mutating func writeEngineVersionDetails(architecture: String) {
    field("ApiVersion", APIVersion.newest.description)
    field("Arch", architecture)
    field("BuildTime", DockerReleaseConstants.buildTime)
    field("Experimental", "false")
    field("GitCommit", DockerReleaseConstants.commit)
    field("GoVersion", DockerReleaseConstants.goVersion)
    field("KernelVersion", DockerReleaseConstants.kernelVersion)
    field("MinAPIVersion", APIVersion.oldest.description)
    field("Os", "linux")
  }

  fileprivate mutating func writeEngineInfo(_ info: DockerInfoResponse, for version: APIVersion) {
    object { writer in
      writer.field("ID", info.hosted?.id ?? info.id)
      writer.field("Containers", info.containersRunning + info.containersPaused + info.containersStopped)
      writer.field("ContainersRunning", info.containersRunning)
      writer.field("ContainersPaused", info.containersPaused)
      writer.field("ContainersStopped", info.containersStopped)
      writer.field("Images", info.images)
      writer.writeStorageDriverInfo()
      writer.object("Plugins") { writer in
        writer.field("Volume", info.volumeDrivers)
        writer.field("Network", ReportedDockerVersion.networkDrivers)
        writer.writeNullField("Authorization")
        writer.field("Log", Engine.logDrivers)
      }
      writer.writeKernelFeatures(for: version, isDebugEnabled: info.daemon.settings.isFlagEnabled("debug"))
      writer.field("SystemTime", info.now)
      writer.field("LoggingDriver", info.daemon.logDriver)
      writer.field("CgroupDriver", "cgroupfs")
      writer.field("CgroupVersion", "1")
      writer.field("NEventsListener", info.eventListeners)
      writer.field("KernelVersion", DockerReleaseConstants.kernelVersion)
      writer.field("OperatingSystem", "Debian GNU/Linux 13 (trixie)")
      writer.field("OSVersion", "13")
      writer.field("OSType", "linux")
      writer.field("Architecture", info.architecture)
      writer.writeRegistryConfig(mirrorAddress: info.registry, for: version)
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
      writer.field("ServerVersion", DockerReleaseConstants.version)
      writer.writeContainerRuntimes(for: version)
      writer.object("Swarm") { $0.writeSwarmInfo(info.swarm) }
      writer.field("LiveRestoreEnabled", info.daemon.restoresLive)
      writer.writeRuntimeAndSecurityInfo(for: version)
      if info.swarm.warnings.isEmpty {
        writer.writeNullField("Warnings")
      } else {
        writer.field("Warnings", info.swarm.warnings)
      }
    }
  }

  private mutating func writeStorageDriverInfo() {
    field("Driver", "overlay2")
    field("DriverStatus") { writer in
      let rows = [
        ["Backing Filesystem", "extfs"], ["Supports d_type", "true"], ["Using metacopy", "false"],
        ["Native Overlay Diff", "true"], ["userxattr", "false"],
      ]
      writer.array(rows) { writer, row in writer.array(row) { $0.writeString($1) } }
    }
  }

  private mutating func writeKernelFeatures(for version: APIVersion, isDebugEnabled isDebugging: Bool) {
    let abilities: [StaticString] = [
      "MemoryLimit", "SwapLimit", "KernelMemoryTCP", "CpuCfsPeriod", "CpuCfsQuota", "CPUShares", "CPUSet", "PidsLimit",
      "IPv4Forwarding",
    ]
    for key in abilities { field(key, true) }
    if version < APIVersion("1.42") { field("KernelMemory", true) }
    if version < APIVersion("1.50") {
      field("BridgeNfIptables", false)
      field("BridgeNfIp6tables", false)
    }
    field("Debug", isDebugging)
    field("NFd", 24)
    field("OomKillDisable", true)
    field("NGoroutines", 48)
  }

  private mutating func writeRegistryConfig(mirrorAddress registry: String, for version: APIVersion) {
    let mirrors = registry.isEmpty ? [] : ["http://\(registry)/"]
    field("IndexServerAddress", "https://index.docker.io/v1/")
    object("RegistryConfig") { writer in
      writer.object("IndexConfigs") { writer in
        if !registry.isEmpty { writer.writeRegistryIndex(registry, mirrors: [], isOfficial: false) }
        writer.writeRegistryIndex("docker.io", mirrors: mirrors, isOfficial: true)
      }
      writer.field("InsecureRegistryCIDRs", ["::1/128", "127.0.0.0/8"])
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

  private mutating func writeContainerRuntimes(for version: APIVersion) {
    object("Runtimes") { writer in
      for key in ["io.containerd.runc.v2", "runc"] as [StaticString] {
        writer.object(key) { writer in
          writer.field("path", "runc")
          if version >= APIVersion("1.44") {
            writer.field("status", ["org.opencontainers.runtime-spec.features": DockerReleaseConstants.runtimeFeatures])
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

  private mutating func writeRuntimeAndSecurityInfo(for version: APIVersion) {
    field("Isolation", "")
    field("InitBinary", "docker-init")
    writeGitCommitField("ContainerdCommit", commitID: DockerReleaseConstants.containerd.commit, for: version)
    writeGitCommitField("RuncCommit", commitID: DockerReleaseConstants.runc.commit, for: version)
    writeGitCommitField("InitCommit", commitID: DockerReleaseConstants.dockerInit.commit, for: version)
    field("SecurityOptions", [version < APIVersion("1.25") ? "seccomp" : "name=seccomp,profile=builtin"])
    if version >= APIVersion("1.49") { object("FirewallBackend") { $0.field("Driver", "iptables") } }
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
