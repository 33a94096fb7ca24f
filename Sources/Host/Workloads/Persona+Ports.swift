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
