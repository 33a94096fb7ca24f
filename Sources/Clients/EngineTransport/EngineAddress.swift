import EngineTypes
import OSSupport
import SimBase

/// The address of a Docker engine.
package enum EngineAddress: Sendable, Equatable {
  case unix(String)
  case tcp(host: String, port: UInt16)
  /// A program whose standard input and output are the connection, such as `docker system dial-stdio`.
  case command([String])

  /// Parses a `DOCKER_HOST`: `unix:///run/x.sock`, `tcp://host:2375` or `ssh://user@host:22/path/to/socket`.
  package init(_ text: String) throws(EngineUnreachableError) {
    let error = EngineUnreachableError(reason: "unable to parse docker host `\(text)`")
    guard let slashes = text.firstRange(of: "://") else { throw error }
    let scheme = text[..<slashes.lowerBound]
    let rest = text[slashes.upperBound...]
    if scheme == "unix" {
      self = .unix(String(rest))
      return
    }
    let authority = rest.prefix { $0 != "/" }
    guard let (name, port) = Self.hostAndPort(in: authority) else { throw error }
    switch scheme {
    case "tcp", "http": self = .tcp(host: name, port: port ?? 2_375)
    case "ssh":
      // Source: docker/cli `cli/connhelper`. The remote shell parses the arguments again, so the path is quoted.
      if rest.contains(where: "?#".contains) { throw error }
      let path = PercentEncoding.decodeText(rest.dropFirst(authority.count))
      let options = ["-o", "ConnectTimeout=30", "-T"] + (port.map { ["-p", String($0)] } ?? [])
      let docker =
        ["docker"] + (path.count > 1 ? ["--host", ("unix://" + path).shellWord] : []) + ["system", "dial-stdio"]
      self = .command(["ssh"] + options + ["--", PercentEncoding.decodeText(name)] + docker)
    default: throw error
    }
  }

  /// Splits `HOST`, `HOST:PORT` or `[IPV6]:PORT`; nil if the host is empty or the port is invalid.
  package static func hostAndPort(in authority: Substring) -> (host: String, port: UInt16?)? {
    let colon = authority.hasSuffix("]") ? nil : authority.lastIndex(of: ":")
    let name = String(authority[..<(colon ?? authority.endIndex)].filter { $0 != "[" && $0 != "]" })
    let port = colon.flatMap { UInt16(authority[$0...].dropFirst()) }
    return name.isEmpty || colon != nil && port == nil ? nil : (name, port)
  }

  var hostHeader: String {
    guard case .tcp(let host, let port) = self else { return "api.moby.localhost" }
    return host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
  }

  /// The address as Go's dial errors show it.
  var dialText: String {
    switch self {
    case .unix(let path): "unix \(path)"
    case .tcp("localhost", let port): "tcp 127.0.0.1:\(port)"
    case .tcp: "tcp \(hostHeader)"
    case .command(let commandLine): "`\(commandLine.joined(separator: " "))`"
    }
  }
}
