import EngineTransport
import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The registries that may have any certificate, or no TLS: those on loopback, and those of `--insecure-registry`.
///
/// **Differs from Docker:** Docker Hub can be named, where the engine ignores that entry.
///
/// Source: moby/moby `daemon/pkg/registry/config.go` (`loadInsecureRegistries`, `isSecureIndex`).
struct InsecureRegistries {
  private var names: [String] = []
  private var networks: [IPNetwork] = IPNetwork.loopback

  /// Each entry is `HOST[:PORT]` or a network. As in Docker, a leading `http://` or `https://` is dropped.
  init(_ entries: [String]) throws(LabError) {
    for entry in entries {
      let text = entry.replacing(/^(?i)https?:\/\//, with: "")
      if let network = IPNetwork(cidr: text) {
        networks.append(network)
      } else if text.wholeMatch(of: /[\w.:\[\]-]+/) != nil, EngineAddress.hostAndPort(in: text[...]) != nil {
        names.append(text)
      } else {
        throw .malformed(
          "--insecure-registry '\(entry.printable)': write HOST or HOST:PORT as in the image's name, or a network such "
            + "as 10.0.0.0/8.")
      }
    }
  }

  /// Returns whether the domain of an image's name is listed with the same port, or has an address in a listed network.
  func contains(_ domain: String, resolve: (String) -> [String] = InsecureRegistries.addresses(of:)) -> Bool {
    if names.contains(domain) { return true }
    guard domain != "docker.io", let host = EngineAddress.hostAndPort(in: domain[...])?.host else { return false }
    return resolve(host).contains { address in networks.contains { $0.contains(address: address) } }
  }

  /// Returns the IP addresses of a name or an address; none if the look-up fails.
  static func addresses(of host: String) -> [String] {
    var hints = addrinfo()
    hints.ai_protocol = Int32(IPPROTO_TCP)
    var list: UnsafeMutablePointer<addrinfo>?
    guard getaddrinfo(host, nil, &hints, &list) == 0, let list else { return [] }
    defer { freeaddrinfo(list) }
    return sequence(first: list) { $0.pointee.ai_next }.compactMap { entry -> String? in
      var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
      let size = socklen_t(text.count)
      guard getnameinfo(entry.pointee.ai_addr, entry.pointee.ai_addrlen, &text, size, nil, 0, NI_NUMERICHOST) == 0
      else { return nil }
      return String(validating: text.prefix { $0 != 0 }, as: UTF8.self)
    }
  }
}
