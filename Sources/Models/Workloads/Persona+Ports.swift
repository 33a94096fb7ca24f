import SimBase
import SimServers
import SimSockets

extension Persona {
  /// Returns a container's services. Each has its default port, unless the container's arguments, environment or files
  /// configure another.
  public func services(in context: ProgramEnvironment) -> [ContainerServiceDefinition] {
    services.map { service in
      guard let port = service.port else { return service }
      let number = service.server.listeningPort(default: port.number, in: context)
      if number == port.number { return service }
      var moved = service
      moved.port?.number = number
      return moved
    }
  }
}

extension Persona {
  /// The image's web server, if the image is a reverse proxy.
  private var proxySite: WebServerDefinition? {
    guard case .site(let site)? = services.first?.server, site.proxyKind != nil else { return nil }
    return site
  }

  public var proxyKind: ReverseProxyKind? {
    guard case .traefik? = proxySite?.proxyKind, let release else { return proxySite?.proxyKind }
    return .traefik(release: release)
  }

  /// Returns the services that run a reverse proxy with this configuration: one for each listening port, and one
  /// without a port. The portless service makes the proxy start before its first request arrives. All of them run the
  /// same server, except that of an admin API.
  public func reverseProxyServices(for config: ProxyConfig, isFromConfigReload isReloaded: Bool)
    -> [ContainerServiceDefinition]
  {
    guard var site = proxySite else { return [] }
    site.proxy = config
    site.isReloaded = isReloaded
    site.log = config.logsRequests ? site.log : nil
    site.bodyLimit = 64 << 20
    let admin: [ContainerServiceDefinition] =
      config.admin.map { [ContainerServiceDefinition($0.port, $0.server)] } ?? []
    return ([nil] + config.ports).map { ContainerServiceDefinition($0, .site(site)) } + admin
  }
}
