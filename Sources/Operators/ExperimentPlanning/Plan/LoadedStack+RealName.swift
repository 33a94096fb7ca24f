import Applications
import DockerCLI
import EngineTypes
import SimBase
import SwarmModel

/// A label such as `traefik.swarm.network=shop_front` has the name under which a stack is really deployed.
///
/// The experiment keeps its own name, which scripts and accepted keys use, and translates the networks' names instead.
extension LoadedStack {
  /// The name that most labels put before one of their service's own networks; nil if none does.
  var nameInLabels: String? {
    let names = services.flatMap { service in
      let values = (service.labels + service.containerLabels).filter { $0.key.lowercased().includes("network") }
      let unknown = values.map(\.value).filter { !definition.networks.contains($0) && !service.networks.contains($0) }
      return unknown.compactMap { value in
        let suffix = networkSuffixes(of: service).filter(value.hasSuffix).max { $0.count < $1.count }
        return suffix.map { String(value.dropLast($0.count)) }
      }
    }
    let counts = Dictionary(names.filter { !$0.isEmpty }.map { ($0, 1) }, uniquingKeysWith: +)
    return counts.keys.sorted().max { counts[$0, default: 0] < counts[$1, default: 0] }
  }

  /// Returns for each network that a stack of this name would have, its name in the experiment.
  func networkNames(ifCalled realName: String) -> [String: String] {
    let suffixes = Set(services.flatMap(networkSuffixes)).filter { !definition.networks.contains(realName + $0) }
    return Dictionary(uniqueKeysWithValues: suffixes.map { (realName + $0, definition.name + $0) })
  }

  /// Returns what follows the stack's name in a service's own networks, such as `_front`.
  private func networkSuffixes(of service: StackService) -> [String] {
    service.privateNetworks.filter { $0.hasPrefix(definition.name + "_") }.map {
      String($0.dropFirst(definition.name.count))
    }
  }
}
