import Shell
import SimBase
import SimServers
import SimSockets
import Workloads

/// What containers answer, and on which of their ports.
///
/// What an image serves is known when its container's process begins: its words, variables and files may say other ports than
/// the usual ones. A program of which nothing is known answers plainly on every port that is declared for it: by its image, by
/// `--expose` and `-p`, by its health check, or by its service. Where none is declared, it answers on any. And a command may open a
/// port of its own, for as long as it runs.
extension Engine {
  /// Stands for every TCP port that no command has opened.
  static let anyPort: ContainerPort = ContainerPort(0)

  /// What a running container answers by itself, as long as its main program is up.
  func services(of number: ContainerNumber) -> [PersonaService] { memory.running.read(number) { $0.services } ?? [] }

  /// Finds out what a container will answer, as its process begins.
  mutating func findServices(of number: ContainerNumber, isReloading: Bool = false, at now: Instant) {
    let persona = persona(of: number).value
    if persona.services.isEmpty, !persona.answersPlainly { return }
    if let config = proxyConfiguration(of: number) {
      return memory.running[existing: number].services = persona.services(for: config, isReloaded: isReloading)
    }
    let container = disk.containers[existing: number]
    if container.config.value.commandLine.contains(where: { $0.hasSuffix(".conf") }) {
      // A configuration is read from there, by whoever may not look it up.
      _ = freshFiles(of: number)
    }
    var services = persona.services(in: place(of: number))
    if persona.answersPlainly {
      let known = PlainServer.ports(of: persona.name).map { ContainerPort($0) }
      services.add(known + container.config.value.exposedPorts + container.boundPorts.map(\.port))
      services.add(container.config.value.portsOfHealthCheck)
      if services.isEmpty { services.add([Self.anyPort]) }
    }
    memory.running[existing: number].services = services
  }

  /// What a container's files and words tell its reverse proxy; nil where it is none, or an nginx as it came.
  mutating func proxyConfiguration(of number: ContainerNumber) -> ProxyConfig? {
    guard let kind = persona(of: number).value.proxyKind else { return nil }
    let container = disk.containers[existing: number]
    let isUntouched =
      container.mounts.isEmpty && memory.handedFiles[number]?.isEmpty != false && container.files == nil
      && disk.images[container.image]?.isOwn != true
    if kind == .nginx, let error = nginxStartError(in: number) {
      return ProxyConfig(kind, error: "[emerg] 1#1: " + error)
    }
    if kind == .nginx, isUntouched { return nil }
    _ = freshFiles(of: number)
    return kind.configuration(in: place(of: number))
  }

  /// Why the official nginx does not start in a hardened container, unless it was told of other folders.
  private func nginxStartError(in number: ContainerNumber) -> String? {
    let container = disk.containers[existing: number]
    let (host, user) = (container.host.value, container.config.value.user)
    guard host.isReadOnly || !host.capabilities.contains(.changeOwner), knownPersona(of: number).name == "nginx",
      ["", "0", "root"].contains(user),
      contents(of: "/etc/nginx/nginx.conf", in: number)?.includes("_temp_path") != true
    else { return nil }
    func isWritable(_ path: String) -> Bool {
      !host.isReadOnly || container.mounts.contains { !$0.isReadOnly && path.hasPrefix(FileTree.normal($0.target)) }
    }
    let cache = "/var/cache/nginx/client_temp"
    if !isWritable(cache) { return "mkdir() \"\(cache)\" failed (30: Read-only file system)" }
    if !host.capabilities.contains(.changeOwner) {
      return "chown(\"\(cache)\", 101) failed (1: Operation not permitted)"
    }
    return ["/run", "/var/run"].contains(where: isWritable)
      ? nil : "open() \"/run/nginx.pid\" failed (30: Read-only file system)"
  }

  /// The configuration with which a container's reverse proxy was started.
  func runningProxy(of number: ContainerNumber) -> ProxyConfig? {
    if case .site(let site)? = services(of: number).first?.server { site.proxy } else { nil }
  }

  /// Lets a container's reverse proxy read its configuration again, and look its names up again. Its connections end.
  mutating func reloadProxy(of number: ContainerNumber, at now: Instant, into out: inout Outbox<EngineNotice>) {
    guard memory.running.contains(number), persona(of: number).value.proxyKind != nil,
      proxyConfiguration(of: number)?.error == nil
    else { return }
    endPrograms { if case .server = $0.role { $0.container == number } else { false } }
    memory.running.update(number) { ($0.servers, $0.hasStartedWorkers) = ([:], false) }
    findServices(of: number, isReloading: true, at: now)
    startWorkers(of: number, isReloading: true, at: now, into: &out)
  }

  /// A service has published ports of its tasks: a program of which nothing is known answers there.
  mutating func declare(_ ports: [MeshPort], of number: ContainerNumber) {
    if ports.isEmpty || !knownPersona(of: number).answersPlainly { return }
    memory.running.update(number) { run in
      run.services.removeAll { $0.port == Self.anyPort }
      run.services.add(ports.map { ContainerPort($0.target, $0.transport) })
    }
  }

  /// After how long a silence a container probes its connections: redis by its own default, others by the kernel's.
  public func keepaliveTime(of id: ContainerID) -> Duration {
    guard let number = disk.numbers[id] else { return .seconds(7_200) }
    if services(of: number).contains(where: { $0.server == .redis }) { return .seconds(300) }
    let setting = disk.containers[existing: number].host.value.sysctls["net.ipv4.tcp_keepalive_time"]
    return .seconds(setting.flatMap { Int32($0) }.map(Int64.init) ?? 7_200)
  }

  /// The command that has opened a port of a container; nil if none has.
  func command(on port: ContainerPort, of number: ContainerNumber) -> ProgramID? {
    if let real = realProgram(of: number) { return real }
    let wanted = ListeningPort(port.number, port.transport)
    return memory.programs.first { $0.value.container == number && $0.value.machine.openPort == wanted }?.key
  }

  /// The ports on which a container's programs listen, in order.
  func openPorts(of number: ContainerNumber) -> [ContainerPort] {
    let isServing = memory.running[number]?.process?.isServing ?? false
    let own = isServing ? services(of: number).compactMap(\.port).filter { $0 != Self.anyPort } : []
    let others = memory.programs.compactMap { _, program in
      program.container == number ? program.machine.openPort.map { ContainerPort($0.number, $0.transport) } : nil
    }
    return (own + others).sorted()
  }
}

extension [PersonaService] {
  /// Answers plainly on these ports too, where nothing does yet. Only TCP has anything to say.
  fileprivate mutating func add(_ ports: [ContainerPort]) {
    for port in ports where port.transport == .tcp && !contains(where: { $0.port == port }) {
      append(PersonaService(port.number, PlainServer.page))
    }
  }
}

extension ContainerConfig {
  /// The container's own ports that its health check asks: `localhost:8080/health`, `nc -z 127.0.0.1 $PORT`.
  fileprivate var portsOfHealthCheck: [ContainerPort] {
    let line = (healthCheck?.command ?? []).joined(separator: " ").replacing("${", with: "$")
    let words = line.split { " \t/:'\"}?,()".contains($0) }.map(String.init)
    return words.indices.filter { ["localhost", "127.0.0.1", "0.0.0.0", "$HOSTNAME"].contains(words[$0]) }.map {
      index in
      let next = words.dropFirst(index + 1).first ?? ""
      let variable = next.hasPrefix("$") ? env.last { $0.hasPrefix(next.dropFirst() + "=") } : nil
      return ContainerPort(UInt16(variable.map { String($0.dropFirst(next.count)) } ?? next) ?? 80)
    }
  }
}
