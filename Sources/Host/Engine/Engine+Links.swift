import SimBase
import SimSockets
import Workloads

/// Legacy container links (`--link`) on the default bridge. If container `web` links to another under the alias `db`,
/// the link is named `web/db`.
///
/// The linking container gets the target's address in `/etc/hosts`. It also gets the target's ports and environment as
/// environment variables. Removing either container removes the link.
///
/// Source: moby/moby `daemon/links.go`, `daemon/links/links.go`; measured, a real 28.5.2 engine.
extension Engine {
  /// A legacy `--link` from one container to another.
  public struct LegacyContainerLink: Sendable {
    /// The name by which the linking container knows the target.
    public let alias: String
    public let target: Container
  }

  /// Returns a container's links, sorted by alias.
  public func legacyLinks(of container: Container) -> [LegacyContainerLink] {
    if disk.links.isEmpty { return [] }
    let prefix = container.name + "/"
    return disk.links.entries(from: prefix).prefix { $0.key.hasPrefix(prefix) }.compactMap { entry in
      self.container(entry.value).map {
        LegacyContainerLink(alias: String(entry.key.dropFirst(prefix.count)), target: $0)
      }
    }
  }

  /// Returns the sorted link names, such as `web/db`, that point to a container.
  public func linkNames(of id: ContainerID) -> [String] { disk.links.filter { $0.value == id }.map(\.key) }

  /// Removes a link without removing either container.
  public mutating func removeLink(named text: String) throws(EngineError) {
    let name = text.hasPrefix("/") ? String(text.dropFirst()) : text
    if !name.contains("/") {
      _ = try findContainerNumber(.typed(text))
      throw .defaultLink
    }
    if disk.links[name] == nil { throw .noSuchContainer(text) }
    disk.links[name] = nil
  }

  /// Records a new container's legacy `--link` options. Links are not recorded on a user-defined network, where DNS
  /// already resolves container names.
  mutating func registerLinks(ofContainerNamed name: String, hostConfig host: HostConfig) throws(EngineError) {
    guard let wanted = host.links, host.hasPredefinedNetwork else { return }
    for text in wanted {
      let parts = text.split(separator: ":", maxSplits: 1).map(String.init)
      guard let first = parts.first else { continue }
      let target = disk.containers[existing: try findContainerNumber(.typed(first))]
      // Clients send links back as inspect shows them: `/db:/web/db`.
      let alias = parts.last?.split(separator: "/").last.map(String.init) ?? target.name
      disk.links["\(name)/\(alias)"] = target.id
    }
  }

  /// Throws if a linked container is not running or is not on the default bridge.
  func checkLinkedContainersAreReachable(of containerNumber: ContainerNumber) throws(EngineError) {
    let container = disk.containers[existing: containerNumber]
    for link in legacyLinks(of: container) {
      if !link.target.state.isRunning {
        throw .linkToStopped(link.target.name, alias: "\(container.name)/\(link.alias)")
      }
      if bridgeAddress(of: link.target) == nil { throw .linkOffBridge(link.target.id) }
    }
  }

  /// Returns the environment variables that a container's links define.
  func linkEnvironmentVariables(of container: Container) -> [String] {
    legacyLinks(of: container).flatMap { link -> [String] in
      guard let address = bridgeAddress(of: link.target) else { return [] }
      let prefix = link.alias.uppercased().replacing("-", with: "_")
      var variables: [String] = []
      for (index, port) in link.target.config.value.exposedPorts.sorted().enumerated() {
        let url = "\(port.transport.name)://\(address):\(port.number)"
        let name = "\(prefix)_PORT_\(port.number)_\(port.transport.name.uppercased())"
        if index == 0 { variables.append("\(prefix)_PORT=\(url)") }
        variables += [
          "\(name)=\(url)", "\(name)_ADDR=\(address)", "\(name)_PORT=\(port.number)",
          "\(name)_PROTO=\(port.transport.name)",
        ]
      }
      variables.append("\(prefix)_NAME=/\(container.name)/\(link.alias)")
      for word in link.target.config.value.env where !word.hasPrefix("HOME=") && !word.hasPrefix("PATH=") {
        variables.append("\(prefix)_ENV_\(word)")
      }
      return variables
    }
  }

  /// Returns the `/etc/hosts` lines for a container's links.
  func hostsFileLinesForLinks(of container: Container) -> [String] {
    legacyLinks(of: container).compactMap { link in
      bridgeAddress(of: link.target).map { "\($0)\t\(link.alias) \(link.target.hostname) \(link.target.name)" }
    }
  }

  private func bridgeAddress(of container: Container) -> IPv4Address? {
    container.endpoints.first { disk.networks[$0.network]?.name == Engine.bridgeName }?.address
  }
}

extension EnginePersistentState {
  /// Renames a container's links after the container is renamed.
  mutating func renameLinks(from old: String, to new: String) {
    for (key, target) in links where key.hasPrefix(old + "/") {
      links[key] = nil
      links[new + key.dropFirst(old.count)] = target
    }
  }

  /// Removes all links from and to a deleted container.
  mutating func dropLinks(of container: Container) {
    for (key, target) in links where key.hasPrefix(container.name + "/") || target == container.id {
      links[key] = nil
    }
  }
}
