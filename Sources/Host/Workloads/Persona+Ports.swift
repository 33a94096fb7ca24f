import SimBase
import SimServers
import SimSockets

extension Persona {
  /// What a container answers, each on the port that its words, variables and files say, or else on the usual one.
  public func services(in place: NetPlace) -> [PersonaService] {
    services.map { service in
      guard let port = service.port else { return service }
      let number = service.server.port(port.number, in: place)
      if number == port.number { return service }
      var moved = service
      moved.port?.number = number
      return moved
    }
  }
}

extension Persona {
  /// The server of an image that is a reverse proxy.
  private var proxySite: WebSite? {
    guard case .site(let site)? = services.first?.server, site.proxyKind != nil else { return nil }
    return site
  }

  public var proxyKind: ProxyKind? {
    guard case .traefik? = proxySite?.proxyKind, let major = release?.drop(while: { $0 == "v" }).first?.wholeNumberValue
    else {
      return proxySite?.proxyKind
    }
    return .traefik(major: major)
  }

  /// What a proxy with this configuration answers: one server on all its ports, which also starts without being asked.
  public func services(for config: ProxyConfig, isReloaded: Bool) -> [PersonaService] {
    guard var site = proxySite else { return [] }
    (site.proxy, site.isReloaded, site.log) = (config, isReloaded, config.logsRequests ? site.log : nil)
    site.bodyLimit = 64 << 20
    return ([nil] + config.ports).map { PersonaService($0, .site(site)) }
  }
}
