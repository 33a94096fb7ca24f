import Crypto
import Engine
import EngineTypes
import SimBase
import Workloads

extension JSONWriter {
  /// Writes a container as `GET /containers/{id}/json` returns it.
  mutating func writeContainer(
    _ view: ContainerResponseModel, sizes: (own: UInt64, all: UInt64)?, for version: APIVersion
  ) {
    let isInContainerd = view.engine.config.daemon.usesContainerdImageStore
    let container = view.container
    let directory = "/var/lib/docker/containers/\(container.id)"
    object { writer in
      writer.field("Id", container.id.description)
      writer.field("Created", container.created)
      writer.field("Path", container.path)
      writer.field("Args", container.arguments)
      writer.object("State") { $0.writeContainerState(container) }
      writer.field("Image", "sha256:\(container.image)")
      // Files that the engine writes at the first start.
      let hasRun = container.state.startedAt != nil
      writer.field("ResolvConfPath", hasRun ? "\(directory)/resolv.conf" : "")
      writer.field("HostnamePath", hasRun ? "\(directory)/hostname" : "")
      writer.field("HostsPath", hasRun ? "\(directory)/hosts" : "")
      let isInFile = hasRun && container.host.value.logDriver == "json-file"
      writer.field("LogPath", isInFile ? "\(directory)/\(container.id)-json.log" : "")
      writer.field("Name", "/" + container.name)
      writer.field("RestartCount", container.state.restartCount)
      writer.field("Driver", isInContainerd ? "overlayfs" : "overlay2")
      writer.field("Platform", "linux")
      writer.field("MountLabel", "")
      writer.field("ProcessLabel", "")
      writer.field("AppArmorProfile", "")
      writer.writeNonEmptyArrayOrNull(
        "ExecIDs", strings: view.engine.runningExecIDs(in: container.id).map(\.description))
      let links = view.engine.legacyLinks(of: container).map { "/\($0.target.name):/\(container.name)/\($0.alias)" }
      writer.object("HostConfig") { $0.writeHostConfig(container.host.value, links: links) }
      if isInContainerd, version.isAtLeast(minor: 52) {
        writer.object("Storage") { $0.object("RootFS") { $0.object("Snapshot") { $0.field("Name", "overlayfs") } } }
      } else {
        writer.object("GraphDriver") {
          $0.writeGraphDriver(id: container.id.description, isContainer: true, isInContainerd: isInContainerd)
        }
      }
      if let sizes {
        writer.field("SizeRw", sizes.own)
        writer.field("SizeRootFs", sizes.all)
      }
      writer.writeObjectArray("Mounts", view.mounts) { $0.writeMountPoint($1) }
      writer.object("Config") { $0.writeContainerConfig(container, for: version) }
      writer.object("NetworkSettings") { $0.writeNetworkSettings(view, for: version) }
    }
  }

  private mutating func writeContainerState(_ container: Container) {
    let state = container.state
    field("Status", state.status.text)
    field("Running", state.isRunning)
    field("Paused", state.status == .paused)
    field("Restarting", state.status == .restarting)
    field("OOMKilled", state.isOOMKilled)
    field("Dead", state.status == .dead)
    field("Pid", state.pid)
    field("ExitCode", Int(state.exitCode))
    field("Error", state.error)
    writeDateOrZeroTime("StartedAt", state.startedAt)
    writeDateOrZeroTime("FinishedAt", state.finishedAt)
    guard let health = container.health else { return }
    object("Health") { writer in
      writer.field("Status", health.status.text)
      writer.field("FailingStreak", health.failingStreak)
      writer.writeObjectArray("Log", health.log) { writer, result in
        writer.field("Start", result.start)
        writer.field("End", result.end)
        writer.field("ExitCode", Int(result.exitCode))
        writer.field("Output", result.output)
      }
    }
  }

  /// Writes a date field, using Go's zero time for nil.
  mutating func writeDateOrZeroTime(_ key: StaticString, _ instant: Instant?) {
    if let instant { field(key, instant) } else { field(key, "0001-01-01T00:00:00Z") }
  }

  /// Writes the `GraphDriver` storage paths of a container or image. The paths are made up from the ID; no such files
  /// exist.
  mutating func writeGraphDriver(id: String, isContainer: Bool, isInContainerd: Bool) {
    if isInContainerd {
      writeNullField("Data")
      return field("Name", "overlayfs")
    }
    let root = "/var/lib/docker/overlay2/\(SHA256.hexDigest("layer \(id)"))"
    object("Data") { writer in
      if isContainer {
        writer.field("ID", id)
        writer.field("LowerDir", "\(root)-init/diff")
      }
      writer.field("MergedDir", "\(root)/merged")
      writer.field("UpperDir", "\(root)/diff")
      writer.field("WorkDir", "\(root)/work")
    }
    field("Name", "overlay2")
  }

  private mutating func writeContainerConfig(_ container: Container, for version: APIVersion) {
    let config = container.config.value
    field("Hostname", container.hostname)
    field("Domainname", config.domainname)
    field("User", config.user)
    field("AttachStdin", config.attachStdin)
    field("AttachStdout", config.attachStdout)
    field("AttachStderr", config.attachStderr)
    writeExposedPorts(config.exposedPorts)
    field("Tty", config.tty)
    field("OpenStdin", config.openStdin)
    field("StdinOnce", config.stdinOnce)
    field("Env", config.env)
    writeNonEmptyArrayOrNull("Cmd", strings: config.command)
    if let check = config.healthCheck { object("Healthcheck") { $0.writeHealthCheck(check) } }
    field("Image", config.image)
    writeVolumePaths(config.volumes)
    field("WorkingDir", config.workingDirectory)
    writeNonEmptyArrayOrNull("Entrypoint", strings: config.entrypoint)
    if !version.isAtLeast(minor: 52) { writeNullField("OnBuild") }
    field("Labels", container.labels)
    writeUnlessEmpty("StopSignal", config.stopSignal ?? "")
    if let seconds = config.stopTimeoutSeconds { field("StopTimeout", seconds) }
  }

  /// Writes `ExposedPorts` as an object keyed by port, unless there are none.
  mutating func writeExposedPorts(_ ports: [ContainerPort]) {
    if ports.isEmpty { return }
    object("ExposedPorts") { writer in
      for port in ports.map(\.description).sorted() { writer.field(named: port) { $0.object { _ in } } }
    }
  }

  /// Writes `Volumes` as an object keyed by path, or `null` if there are none.
  mutating func writeVolumePaths(_ paths: [String]) {
    if paths.isEmpty { return writeNullField("Volumes") }
    object("Volumes") { writer in
      for path in paths.sorted() { writer.field(named: path) { $0.object { _ in } } }
    }
  }

  /// Writes a health check, omitting zero values.
  mutating func writeHealthCheck(_ check: HealthCheck) {
    writeUnlessEmpty("Test", check.test)
    writeUnlessZero("Interval", check.interval)
    writeUnlessZero("Timeout", check.timeout)
    writeUnlessZero("StartPeriod", check.startPeriod)
    writeUnlessZero("StartInterval", check.startInterval)
    writeUnlessZero("Retries", Int64(check.retries))
  }

  private mutating func writeNetworkSettings(_ view: ContainerResponseModel, for version: APIVersion) {
    let sandbox = view.sandbox
    let hasLegacyFields = !version.isAtLeast(minor: 52)
    if hasLegacyFields { field("Bridge", "") }
    field("SandboxID", sandbox?.description ?? "")
    field("SandboxKey", sandbox.map { "/var/run/docker/netns/\($0.short)" } ?? "")
    object("Ports") { $0.writePublishedPorts(view) }
    if hasLegacyFields { writeLegacyNetworkSettings(view) }
    object("Networks") { $0.writeEndpoints(view, isForContainerList: false) }
  }

  private mutating func writeLegacyNetworkSettings(_ view: ContainerResponseModel) {
    let bridge = view.networkEndpoints.first { $0.record.map { $0.isPredefined && $0.driver == "bridge" } ?? false }
    let address = bridge?.endpoint.address
    let id = view.container.id
    field("HairpinMode", false)
    field("LinkLocalIPv6Address", "")
    field("LinkLocalIPv6PrefixLen", 0)
    writeNullField("SecondaryIPAddresses")
    writeNullField("SecondaryIPv6Addresses")
    // These legacy fields describe only the default bridge.
    field("EndpointID", bridge?.endpoint.id(in: id)?.description ?? "")
    field("Gateway", address == nil ? "" : bridge?.record?.gateway?.description ?? "")
    field("GlobalIPv6Address", "")
    field("GlobalIPv6PrefixLen", 0)
    field("IPAddress", address?.description ?? "")
    field("IPPrefixLen", address == nil ? 0 : bridge?.record?.subnet?.prefixLength ?? 0)
    field("IPv6Gateway", "")
    field("MacAddress", bridge?.endpoint.macAddress(in: id, isOverlay: false) ?? "")
  }

  private mutating func writePublishedPorts(_ view: ContainerResponseModel) {
    if view.sandbox == nil { return }
    let bound = Dictionary(grouping: view.container.boundPorts, by: \.port.description)
    let exposed = view.container.config.value.exposedPorts.map(\.description)
    var seen = ""
    for text in (exposed + bound.keys).sorted() where text != seen {
      seen = text
      let bindings = bound[text] ?? []
      field(named: text) { writer in
        if bindings.isEmpty { return writer.writeRaw("null") }
        writer.array { writer in
          for binding in bindings {
            writer.object {
              $0.writePortBinding(hostIP: binding.address.description, hostPort: String(binding.hostPort))
            }
            if binding.isOnIPv6 {
              writer.object { $0.writePortBinding(hostIP: "::", hostPort: String(binding.hostPort)) }
            }
          }
        }
      }
    }
  }

  /// Writes the host address and port of a port binding.
  mutating func writePortBinding(hostIP address: String, hostPort port: String) {
    field("HostIp", address)
    field("HostPort", port)
  }
}
