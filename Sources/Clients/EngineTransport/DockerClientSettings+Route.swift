import DockerCLI
import EngineTypes
import SimBase

// Source: docker/cli `cli/command/cli.go`, `cli/command/cli_options.go`; docker/go-connections `sockets/sockets.go`.
extension DockerClientSettings {
  /// Returns the route to the engine at a value of `DOCKER_HOST`.
  func route(toHost host: String, usesTLS: Bool) throws(EngineUnreachableError) -> EngineRoute {
    let headers = try customHeaders()
    guard case .tcp(let name, let port)? = try? EngineAddress(host) else {
      return EngineRoute(host: host, headers: headers)
    }
    return EngineRoute(host: host, headers: headers, proxy: proxy(forHost: name, port: port, usesTLS: usesTLS))
  }

  /// Returns the headers of `DOCKER_CUSTOM_HEADERS`, or else those of `config.json`. Docker does not merge them.
  private func customHeaders() throws(EngineUnreachableError) -> [HTTPHeader] {
    guard let text = variable("DOCKER_CUSTOM_HEADERS") else {
      let stored = (try? readFile("config.json"))?["HttpHeaders"].fields ?? []
      return stored.map { HTTPHeader($0.key, $0.value.string ?? "") }
    }
    // The message quotes nothing, since a value may be a token.
    let error = EngineUnreachableError(reason: "DOCKER_CUSTOM_HEADERS must be a list such as NAME=VALUE,NAME=VALUE")
    guard let pairs = try? parseCSVFields(text) else { throw error }
    var headers: [HTTPHeader] = []
    // The first header of a name is sent, and the last pair counts.
    for pair in pairs.reversed() {
      guard let (name, value) = pair.splitOnce("="), !name.trimmed().isEmpty else { throw error }
      headers.append(HTTPHeader(name.trimmed(), value))
    }
    return headers
  }
}
