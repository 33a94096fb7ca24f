import DockerCLI
import EngineTypes
import OSSupport
import SimBase

/// Finds the user's proxies: the environment has those of the client, and `config.json` those of builds.
extension DockerClientSettings {
  /// The build argument for each key of an entry of `proxies`. Go reads JSON's keys in any case.
  private static let proxyArgumentNames: [String: String] = [
    "httpproxy": "HTTP_PROXY", "httpsproxy": "HTTPS_PROXY", "noproxy": "NO_PROXY", "ftpproxy": "FTP_PROXY",
    "allproxy": "ALL_PROXY",
  ]

  /// Returns the proxy that docker would use for a server; nil for a direct connection. `ALL_PROXY` has no effect.
  ///
  /// Source: Go `golang.org/x/net/http/httpproxy`.
  package func proxy(forHost host: String, port: UInt16, usesTLS: Bool) -> HTTPProxy? {
    let name = usesTLS ? "HTTPS_PROXY" : "HTTP_PROXY"
    let exceptions = variable("NO_PROXY") ?? variable("no_proxy") ?? ""
    guard let url = variable(name) ?? variable(name.lowercased()),
      !HTTPProxy.isBypassed(forHost: host, port: port, exceptions: exceptions)
    else { return nil }
    if let proxy = HTTPProxy(url: url) { return proxy }
    CurrentProcess.log("connecting directly to \(host.printable): \(name) is no http://, https:// or socks5:// URL.")
    return nil
  }

  /// Returns the arguments that `docker build` adds for the engine at a value of `DOCKER_HOST`, as a JSON object.
  ///
  /// Source: docker/cli `cli/config/configfile/file.go` (`ParseProxyConfig`).
  package func proxyBuildArguments(forEngine host: String) -> JSON {
    let entries: JSON = (try? readFile("config.json"))?["proxies"] ?? .null
    let entry: JSON = entries[host].isNull ? entries["default"] : entries[host]
    var arguments: JSON = .object([])
    for field in entry.fields ?? [] {
      guard let name = Self.proxyArgumentNames[field.key.lowercased()], field.value.string?.isEmpty == false else {
        continue
      }
      arguments[field: name] = field.value
      arguments[field: name.lowercased()] = field.value
    }
    return arguments
  }
}
