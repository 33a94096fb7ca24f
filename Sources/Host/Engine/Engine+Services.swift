import Shell
import SimBase
import SimServers
import SimSockets
import Workloads

/// Determines which servers a container runs and on which ports.
///
/// This is decided when the main process starts, because its arguments, environment and files can change the default
/// ports.
///
/// A program that the simulator does not know gets a generic server. That server listens on every port declared by the
/// image, `--expose`, `-p`, the health check or the swarm service. If no port is declared, or the service has a
/// `StandInBehavior`, it listens on all ports. A catalogued image keeps to its own ports (`portsThatMayBeOpen`).
///
/// A command can also listen on a port while it runs.
extension Engine {
  /// The port number that means "all ports". A server bound to it accepts connections on every TCP port on which no
  /// command, such as `nc`, is already listening.
  static let anyPort: ContainerPort = ContainerPort(0)

  /// Returns the simulated servers, such as an HTTP server, that a container runs while its main process is up.
  func serversAndWorkers(of containerNumber: ContainerNumber) -> [ContainerServiceDefinition] {
    memory.running.read(containerNumber) { $0.simulated?.services } ?? []
  }

  /// Determines and records which simulated servers a container runs. Called when the container's main process starts
  /// or reloads.
  mutating func determineServersToRun(of containerNumber: ContainerNumber, isReloading: Bool = false, at now: Instant) {
    let persona = persona(of: containerNumber).value
    let usesGenericServer = needsGenericServer(containerNumber)
    if persona.services.isEmpty, !usesGenericServer { return }
    defer { if persona.guessedOriginal != nil { addServersForWrongGuess(to: containerNumber) } }
    if let config = parseReverseProxyConfig(of: containerNumber) {
      let services = persona.reverseProxyServices(
        for: adaptedToCapturedSwarm(config, in: containerNumber), isFromConfigReload: isReloading)
      memory.running[existing: containerNumber].simulated?.services = services
      return
    }
    let container = disk.containers[existing: containerNumber]
    if container.config.value.commandLine.contains(where: { $0.hasSuffix(".conf") }) {
      // Cache the image's files now, because the configuration is read through non-mutating code.
      _ = initialFileSystem(of: containerNumber)
    }
    var services = persona.services(in: programEnvironment(of: containerNumber))
    var ownServices: [ContainerServiceDefinition] = []
    // An experiment's stand-ins follow the description of the application instead.
    if usesGenericServer, standInBehavior(of: containerNumber) == nil {
      if let own = behavior(of: containerNumber)?.ownServers {
        if !own.mayOpenOtherPorts {
          memory.running[existing: containerNumber].simulated?.services = own.services
          return
        }
        ownServices = own.services
      }
      let page = servicesOfFirstPage(in: containerNumber, persona: persona)
      if let port = page.first?.port {
        services = page + services.filter { $0.port != port }
        // A container that declares no port keeps answering on all of them.
        if persona.config.exposedPorts.isEmpty { services.addFallbackHTTPServers(on: [Self.anyPort]) }
      }
    }
    if usesGenericServer {
      let known = persona.runsAnything ? persona.config.exposedPorts : []
      let published: [ContainerPort] = container.config.value.exposedPorts + container.boundPorts.map(\.port)
      services.addFallbackHTTPServers(on: known + portsThatMayBeOpen(among: published, in: containerNumber))
      let checked: [ContainerPort] = container.config.value.portsOfHealthCheck
      let isImagesCheck: Bool = container.config.value.healthCheck?.command == persona.config.healthCheck?.command
      services.addFallbackHTTPServers(
        on: isImagesCheck ? checked : portsThatMayBeOpen(among: known + checked, in: containerNumber))
      if services.isEmpty || standInBehavior(of: containerNumber) != nil {
        services.addFallbackHTTPServers(on: [Self.anyPort])
      }
    }
    services.removeAll { service in ownServices.contains { $0.port == service.port } }
    memory.running[existing: containerNumber].simulated?.services = ownServices + services
  }

  /// Parses a container's reverse proxy configuration. Returns nil if it is not a proxy or is an unmodified nginx.
  mutating func parseReverseProxyConfig(of containerNumber: ContainerNumber) -> ProxyConfig? {
    guard let kind = persona(of: containerNumber).value.proxyKind else { return nil }
    let container = disk.containers[existing: containerNumber]
    let hasOwnFiles = persona(of: containerNumber).value.files.contains { !$0.path.hasPrefix("/usr/share/nginx/html/") }
    let isUntouched =
      !hasOwnFiles && container.mounts.isEmpty && memory.injectedFiles[containerNumber]?.isEmpty != false
      && container.files == nil
      && disk.images[container.image]?.isLocallyCreated != true
    if kind == .nginx, let error = nginxStartError(in: containerNumber) {
      return ProxyConfig(kind, error: "[emerg] 1#1: " + error)
    }
    if kind == .nginx, isUntouched { return nil }
    _ = initialFileSystem(of: containerNumber)
    let standIn = standInBehavior(of: containerNumber)
    return kind.parseConfig(
      in: programEnvironment(of: containerNumber), assumesValidClients: standIn != nil,
      containerLabels: standIn?.containerLabels ?? [:])
  }

  /// Returns the startup error of the official nginx image if it cannot write its temporary directories in this
  /// container. Returns nil if nginx can start.
  private func nginxStartError(in containerNumber: ContainerNumber) -> String? {
    let container = disk.containers[existing: containerNumber]
    let host = container.host.value
    let user = container.config.value.user
    guard host.isReadOnly || !host.capabilities.contains(.changeOwner),
      lookUpPersonaReadOnly(of: containerNumber).isOfficialNginx,
      ["", "0", "root"].contains(user),
      readFile(at: "/etc/nginx/nginx.conf", in: containerNumber)?.includes("_temp_path") != true
    else { return nil }
    return Nginx.temporaryFileError(host: host, mounts: container.mounts)
  }

  /// Returns the configuration that a container's reverse proxy has currently loaded.
  func loadedReverseProxyConfig(of containerNumber: ContainerNumber) -> ProxyConfig? {
    if case .site(let site)? = serversAndWorkers(of: containerNumber).first?.server { site.proxy } else { nil }
  }

  /// Reloads a container's reverse proxy: rereads its configuration, resolves names again and closes its connections.
  mutating func reloadReverseProxy(
    of containerNumber: ContainerNumber, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) {
    guard memory.running[containerNumber]?.simulated != nil, persona(of: containerNumber).value.proxyKind != nil,
      parseReverseProxyConfig(of: containerNumber)?.error == nil
    else { return }
    recordChange(of: containerNumber)
    endNetworkPrograms { if case .server = $0.role { $0.container == containerNumber } else { false } }
    memory.running.update(containerNumber) {
      $0.simulated?.servers = [:]
      $0.simulated?.hasStartedWorkers = false
    }
    determineServersToRun(of: containerNumber, isReloading: true, at: now)
    startBackgroundWorkers(of: containerNumber, isReloading: true, at: now, into: &out)
  }

  /// Makes the container's generic server listen on the target ports of its swarm service. Only containers of images
  /// that the simulator does not know run a generic server.
  mutating func bindFallbackServerToTargetPorts(_ ports: [RoutingMeshPort], of containerNumber: ContainerNumber) {
    if ports.isEmpty || runsOnRealDocker(containerNumber) || runsOwnProgram(containerNumber)
      || !lookUpPersonaReadOnly(of: containerNumber).usesGenericServer
    {
      return
    }
    let keepsAnyPort = standInBehavior(of: containerNumber) != nil
    let before = serversAndWorkers(of: containerNumber).map(\.port)
    let open: [ContainerPort] = portsThatMayBeOpen(
      among: ports.map { ContainerPort($0.target, $0.transport) }, in: containerNumber)
    memory.running.update(containerNumber) { run in
      if !keepsAnyPort { run.simulated?.services.removeAll { $0.port == Self.anyPort } }
      run.simulated?.services.addFallbackHTTPServers(on: open)
    }
    let after = serversAndWorkers(of: containerNumber).map(\.port)
    if after != before { publishChange(of: containerNumber) }
    if !after.starts(with: before) { discardRecordedHealthCheck(of: containerNumber) }
  }

  /// Returns how long a container's TCP connection must be idle before keepalive probes are sent. A Redis container
  /// uses Redis's default; any other uses the kernel's setting.
  public func keepaliveTime(of id: ContainerID) -> Duration {
    guard let number = disk.numbers[id] else { return .seconds(7_200) }
    if serversAndWorkers(of: number).contains(where: { $0.server == .redis }) { return .seconds(300) }
    let setting = disk.containers[existing: number].host.value.sysctls["net.ipv4.tcp_keepalive_time"]
    return .seconds(setting.flatMap { Int32($0) }.map(Int64.init) ?? 7_200)
  }

  /// Returns the command that listens on a container's port, if any.
  func listeningCommandID(onPort port: ContainerPort, of containerNumber: ContainerNumber) -> NetworkProgramID? {
    if let real = realContainerRelayProgramID(of: containerNumber) { return real }
    let wanted = ListeningPort(port.number, port.transport)
    return memory.programs.first { $0.value.container == containerNumber && $0.value.machine.openPort == wanted }?.key
  }

  /// Returns the sorted ports on which a container's programs listen.
  func listeningPorts(of containerNumber: ContainerNumber) -> [ContainerPort] {
    let isServing = memory.running[containerNumber]?.simulated?.process?.isServing ?? false
    let own = isServing ? serversAndWorkers(of: containerNumber).compactMap(\.port).filter { $0 != Self.anyPort } : []
    let others = memory.programs.compactMap { _, program in
      program.container == containerNumber
        ? program.machine.openPort.map { ContainerPort($0.number, $0.transport) } : nil
    }
    return (own + others).sorted()
  }
}

extension [ContainerServiceDefinition] {
  /// Adds a generic HTTP server on each of these TCP ports that has no server yet.
  mutating func addFallbackHTTPServers(on ports: [ContainerPort]) {
    for port in ports where port.transport == .tcp && !contains(where: { $0.port == port }) {
      append(ContainerServiceDefinition(port.number, WellKnownImageServers.fallbackPage))
    }
  }
}

extension ContainerConfig {
  /// The local ports that the health check connects to, as in `localhost:8080/health` or `nc -z 127.0.0.1 $PORT`.
  var portsOfHealthCheck: [ContainerPort] {
    let line = (healthCheck?.command ?? []).joined(separator: " ").replacing("${", with: "$")
    let fields = line.split { " \t/:'\"}?,()".contains($0) }.map(String.init)
    return fields.indices.filter { ["localhost", "127.0.0.1", "0.0.0.0", "$HOSTNAME"].contains(fields[$0]) }.map {
      index in
      let next = fields.dropFirst(index + 1).first ?? ""
      let variable = next.hasPrefix("$") ? env.last { $0.hasPrefix(next.dropFirst() + "=") } : nil
      return ContainerPort(UInt16(variable.map { String($0.dropFirst(next.count)) } ?? next) ?? 80)
    }
  }
}
