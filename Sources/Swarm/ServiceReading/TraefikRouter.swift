import SimBase
import SwarmModel

/// An HTTP router that labels ask Traefik for.
///
/// Source: traefik/traefik `docs/content/providers/swarm.md`.
package struct TraefikRouter: Sendable {
  /// The key of the label that holds the rule.
  package let label: String
  package let rule: String
  /// Whether Traefik answers by itself, as for `api@internal`, and sends nothing to the service with the labels.
  package let isInternal: Bool

  private static let keyStart: String = "traefik.http.routers."
  private static let keyEnd: String = ".rule"

  package static func all(in labels: Labels) -> [TraefikRouter] {
    if labels["traefik.enable"]?.lowercased() == "false" { return [] }
    let rules = labels.filter { $0.key.lowercased().hasPrefix(keyStart) && $0.key.lowercased().hasSuffix(keyEnd) }
    return rules.map { key, rule in
      let serviceKey = key.dropLast(keyEnd.count).lowercased() + ".service"
      let isInternal = labels.contains { $0.key.lowercased() == serviceKey && $0.value.hasSuffix("@internal") }
      return TraefikRouter(label: key, rule: rule, isInternal: isInternal)
    }
  }

  /// Returns the labels that tell Traefik on which port the service listens.
  package static func portLabels(in labels: Labels) -> [(key: String, value: String)] {
    labels.filter { $0.key.lowercased().hasSuffix(".loadbalancer.server.port") }
  }

  package var name: String { String(label.dropFirst(Self.keyStart.count).dropLast(Self.keyEnd.count)) }

  /// The host of a request that the rule matches; nil if it names none.
  package var host: String? { rule.firstMatch(of: /Host(?:Regexp)?\([`"]([\w.-]+)[`"]/).map { String($0.1) } }

  /// The path of such a request.
  package var path: String {
    rule.firstMatch(of: /(?:^|[^!])Path(?:Prefix)?\([`"](\/[\w.\/-]*)[`"]/).map { String($0.1) } ?? "/"
  }
}
