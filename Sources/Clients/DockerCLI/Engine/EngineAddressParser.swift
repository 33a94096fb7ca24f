import SimBase

/// Parses an engine address and fills in defaults: `:2375` becomes `tcp://localhost:2375`.
///
/// Source: docker/cli `opts/hosts.go`.
package enum EngineAddressParser {
  /// The default engine address.
  package static let standard = "unix:///var/run/docker.sock"
  /// The default engine address when TLS is enabled.
  package static let standardTLS = "tcp://localhost:2376"

  /// Parses an engine address and fills in its defaults. Throws Docker's initialization error if `text` is invalid.
  package static func parseAddress(_ text: String) throws(FlagError) -> String {
    let address = text.trimmed()
    if address.isEmpty { return standard }
    guard let separator = address.firstRange(of: "://") else { return try parseTCPAddress(address) }
    let scheme = address[..<separator.lowerBound]
    let rest = String(address[separator.upperBound...])
    switch scheme {
    case "tcp": return try parseTCPAddress(rest)
    case "unix":
      if rest.includes("://") { throw FlagError("\(unresolved)invalid proto, expected unix: \(rest)") }
      return rest.isEmpty ? standard : address
    case "npipe": throw FlagError("protocol not available")
    case "fd": throw FlagError("unable to parse docker host `\(address)`")
    case "ssh": return address
    default: throw FlagError("\(unresolved)invalid bind address format: \(address)")
    }
  }

  private static let unresolved = "unable to resolve docker endpoint: "

  /// Parses `[host][:port][/path]`, with defaults for the host and port.
  private static func parseTCPAddress(_ text: String) throws(FlagError) -> String {
    if text.isEmpty { return "tcp://localhost:2375" }
    let address = text.prefix { $0 != "/" }
    let path = text.dropFirst(address.count)
    // An IPv6 address is enclosed in brackets.
    let name =
      address.hasPrefix("[")
      ? address.prefix { $0 != "]" } + "]" : address[..<(address.lastIndex(of: ":") ?? address.endIndex)]
    let rest = address.dropFirst(name.count)
    guard rest.isEmpty || rest.hasPrefix(":") && rest.dropFirst().allSatisfy({ $0.isASCII && $0.isNumber }) else {
      throw FlagError(
        "\(unresolved)parse \(("tcp://" + text).goQuoted): invalid port \(String(rest).goQuoted) after host")
    }
    let port = rest.count > 1 ? rest.dropFirst() : "2375"
    return "tcp://\(name.isEmpty ? "localhost" : name):\(port)\(path)"
  }
}
