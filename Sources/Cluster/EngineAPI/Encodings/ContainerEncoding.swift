import Crypto
import Engine
import EngineTypes
import SimBase
import SimSockets
import Workloads

/// A container as the API presents it, together with the engine's data on its networks and image.
///
/// Source: moby/moby `api/types/container/container.go`, `daemon/inspect.go`, `daemon/container/view.go`.
struct ContainerResponseModel {
  let container: Container
  /// The engine that runs the container.
  let engine: Engine
  /// The current time, for durations such as the uptime.
  let now: Instant
  /// Whether the container's short ID is listed among its network aliases.
  var hasShortAlias = false

  /// The container's `Status` text as `docker ps` shows it: `Up 9 seconds (healthy)`.
  ///
  /// Source: moby/moby `daemon/container/state.go` (`String`).
  var status: String {
    let state = container.state
    let sinceStart = (now - (state.startedAt ?? now)).humanText
    let sinceEnd = (now - (state.finishedAt ?? now)).humanText
    switch state.status {
    case .paused: return "Up \(sinceStart) (Paused)"
    case .restarting: return "Restarting (\(state.exitCode)) \(sinceEnd) ago"
    case .running:
      switch container.health?.status {
      case nil: return "Up \(sinceStart)"
      case .starting: return "Up \(sinceStart) (health: starting)"
      case .healthy: return "Up \(sinceStart) (healthy)"
      case .unhealthy: return "Up \(sinceStart) (unhealthy)"
      }
    case .removing: return "Removal In Progress"
    case .dead: return "Dead"
    case .created, .exited:
      if state.startedAt == nil { return "Created" }
      return "Exited (\(state.exitCode)) \(sinceEnd) ago"
    }
  }

  /// The image name that the container was created with, or the image's ID if that name now refers to another image.
  var imageName: String {
    let name = container.config.value.image
    if name.hasPrefix("sha256:") || (try? engine.findImage(name))?.id == container.image { return name }
    return "sha256:\(container.image)"
  }

  /// The container's command and arguments joined by spaces, with quotes around arguments that contain a space.
  var command: String {
    let arguments = container.arguments.map { $0.includes(" ") ? "'\($0)'" : $0 }
    return ([container.path] + arguments).joined(separator: " ")
  }

  /// A container's endpoint and its network. For a network that has not been resolved yet, only the name is known.
  struct NetworkEndpoint {
    let name: String
    let record: EngineNetwork?
    let endpoint: EngineEndpoint
    /// The network's ID. For a standalone container, it is empty until the endpoint is first set up.
    let networkID: String
  }

  /// The container's endpoints, sorted by network name.
  var networkEndpoints: [NetworkEndpoint] {
    let all = container.endpoints.map { endpoint in
      let record = endpoint.pendingNetworkName == nil ? engine.network(endpoint.network) : nil
      let isKnown = endpoint.generation > 0 || container.task != nil
      return NetworkEndpoint(
        name: record?.name ?? endpoint.pendingNetworkName ?? "", record: record, endpoint: endpoint,
        networkID: isKnown ? record?.id.description ?? "" : "")
    }
    return all.sorted { $0.name < $1.name }
  }

  /// Returns the container's DNS names on a network; nil on the predefined networks.
  func dnsNames(for networkEndpoint: NetworkEndpoint) -> [String]? {
    let endpoint = networkEndpoint.endpoint
    if networkEndpoint.record?.isPredefined ?? true || !endpoint.hasDNSNames { return nil }
    var names: [String] = []
    let hostname = container.config.value.hostname
    for name in [container.name] + (endpoint.settings?.value.aliases ?? []) + [container.id.short, hostname]
    where !name.isEmpty && !names.contains(name) {
      names.append(name)
    }
    return names
  }

  /// The container's mounts, except those from `--tmpfs`, which Docker does not list.
  var mounts: [EngineMount] {
    let host = container.host.value
    return container.mounts.filter { $0.kind != .tmpfs || !host.tmpfs.contains($0.target) }
      .sorted { $0.target < $1.target }
  }

  /// The ID of the container's network namespace, while it has one.
  var sandbox: ContainerID? {
    container.state.status == .running || container.state.status == .paused ? container.id.derivedID(salt: 1) : nil
  }
}

extension JSONWriter {
  /// Writes a container as `GET /containers/json` lists it, with its writable and total sizes if given.
  mutating func writeContainerSummary(
    _ view: ContainerResponseModel, sizes: (own: UInt64, all: UInt64)?, for version: APIVersion
  ) {
    let container = view.container
    object { writer in
      writer.field("Id", container.id.description)
      writer.field("Names", ([container.name] + view.engine.linkNames(of: container.id)).map { "/" + $0 })
      writer.field("Image", view.imageName)
      writer.field("ImageID", "sha256:\(container.image)")
      writer.field("Command", view.command)
      writer.field("Created") { $0.writeDate(container.created, as: .unixSeconds) }
      writer.field("Ports") { $0.writePortSummary(view) }
      if let sizes {
        writer.writeUnlessZero("SizeRw", sizes.own)
        writer.writeUnlessZero("SizeRootFs", sizes.all)
      }
      writer.field("Labels", container.labels)
      writer.field("State", container.state.status.text)
      writer.field("Status", view.status)
      writer.object("HostConfig") { $0.field("NetworkMode", container.host.value.effectiveNetworkMode) }
      if version.isAtLeast(minor: 52) {
        writer.object("Health") { writer in
          writer.field("Status", container.health?.status.text ?? "none")
          writer.field("FailingStreak", container.health?.failingStreak ?? 0)
        }
      }
      writer.object("NetworkSettings") { writer in
        writer.object("Networks") { $0.writeEndpoints(view, isForContainerList: true) }
      }
      writer.writeObjectArray("Mounts", view.mounts) { $0.writeMountPoint($1) }
    }
  }

  private mutating func writePortSummary(_ view: ContainerResponseModel) {
    let container = view.container
    let ports = view.sandbox == nil ? [] : container.config.value.exposedPorts
    let bound = Dictionary(grouping: container.boundPorts, by: \.port)
    var seen: ContainerPort?
    array { writer in
      for port in (ports + bound.keys).sorted() where seen != port {
        seen = port
        let bindings = bound[port] ?? []
        if bindings.isEmpty { writer.object { $0.writePort(port, address: nil, hostPort: nil) } }
        for binding in bindings {
          writer.object { $0.writePort(port, address: binding.address.description, hostPort: binding.hostPort) }
          if binding.isOnIPv6 { writer.object { $0.writePort(port, address: "::", hostPort: binding.hostPort) } }
        }
      }
    }
  }

  private mutating func writePort(_ port: ContainerPort, address: String?, hostPort: UInt16?) {
    if let address { field("IP", address) }
    field("PrivatePort", Int(port.number))
    if let hostPort { field("PublicPort", Int(hostPort)) }
    field("Type", port.transport.name)
  }

  /// Writes a container's endpoints, keyed by network name.
  mutating func writeEndpoints(_ view: ContainerResponseModel, isForContainerList inList: Bool) {
    for networkEndpoint in view.networkEndpoints {
      field(named: networkEndpoint.name) { writer in
        writer.object { $0.writeEndpoint(networkEndpoint, of: view, isForContainerList: inList) }
      }
    }
  }

  private mutating func writeEndpoint(
    _ networkEndpoint: ContainerResponseModel.NetworkEndpoint, of view: ContainerResponseModel,
    isForContainerList inList: Bool
  ) {
    let record = networkEndpoint.record
    let endpoint = networkEndpoint.endpoint
    let settings = endpoint.settings?.value
    let id = view.container.id
    if let settings, settings.hasAddresses {
      object("IPAMConfig") { writer in
        if let requested = settings.address { writer.field("IPv4Address", requested.description) }
        writer.writeUnlessEmpty("IPv6Address", settings.address6)
        writer.writeUnlessEmpty("LinkLocalIPs", settings.linkLocalAddresses)
      }
    } else {
      writeNullField("IPAMConfig")
    }
    writeNonEmptyArrayOrNull("Links", strings: settings?.links)
    // Older API versions list the short ID among the aliases on a user-defined network.
    let hasOwnNames = view.hasShortAlias && record.map { !$0.isPredefined } ?? false
    let aliases = (settings?.aliases ?? []) + (hasOwnNames ? [id.short] : [])
    if !inList && (settings?.specifiesAliases ?? false || !aliases.isEmpty) {
      field("Aliases", aliases)
    } else {
      writeNullField("Aliases")
    }
    field("MacAddress", endpoint.macAddress(in: id, isOverlay: record?.driver == "overlay") ?? "")
    if let settings, settings.specifiesOptions || !settings.driverOptions.isEmpty {
      field("DriverOpts", settings.driverOptions)
    } else {
      writeNullField("DriverOpts")
    }
    field("GwPriority", settings?.gatewayPriority ?? 0)
    field("NetworkID", networkEndpoint.networkID)
    field("EndpointID", endpoint.id(in: id)?.description ?? "")
    let hasGateway = endpoint.isUp && record?.driver != "overlay" && record?.isInternal == false
    field("Gateway", hasGateway ? record?.gateway?.description ?? "" : "")
    field("IPAddress", endpoint.address?.description ?? "")
    field("IPPrefixLen", endpoint.address == nil ? 0 : record?.subnet?.prefixLength ?? 0)
    let block6 = endpoint.isUp ? record?.ipv6Config : nil
    field("IPv6Gateway", hasGateway ? block6?.gateway.ipv6Text ?? "" : "")
    field("GlobalIPv6Address", endpoint.ipv6Address(on: record)?.ipv6Text ?? "")
    field("GlobalIPv6PrefixLen", block6?.subnet.length ?? 0)
    writeNonEmptyArrayOrNull("DNSNames", strings: inList ? nil : view.dnsNames(for: networkEndpoint))
  }

  /// Writes a string array field, or `null` if the array is nil or empty.
  mutating func writeNonEmptyArrayOrNull(_ key: StaticString, strings texts: [String]?) {
    if let texts, !texts.isEmpty { field(key, texts) } else { writeNullField(key) }
  }

  /// Writes an entry of a container's `Mounts`.
  mutating func writeMountPoint(_ mount: EngineMount) {
    field("Type", mount.kind.text)
    if mount.kind == .volume {
      field("Name", mount.source)
      field("Source", "/var/lib/docker/volumes/\(mount.source)/_data")
    } else if mount.kind == .image {
      field("Name", mount.source)
      field("Source", "/var/lib/docker/overlay2/\(SHA256.hexDigest(mount.source))/merged")
    } else {
      field("Source", mount.source)
    }
    field("Destination", mount.target)
    if mount.kind == .volume { field("Driver", mount.driver.isEmpty ? "local" : mount.driver) }
    field("Mode", mount.mode)
    field("RW", !mount.isReadOnly)
    field(
      "Propagation", [.bind, .image].contains(mount.kind) && mount.propagation.isEmpty ? "rprivate" : mount.propagation)
  }
}
