import Applications
import SimBase

/// The object at which `docker stack deploy` has stopped.
package struct RefusedObject {
  enum Kind: Substring { case config, secret, service, network }

  let kind: Kind
  package let name: String

  /// Source: docker/cli `cli/command/stack/deploy_composefile.go`.
  package init?(dockerError: String) {
    guard let match = dockerError.firstMatch(of: /failed to (?:create|update) (\w+) (\S+):/),
      let kind = Kind(rawValue: match.1)
    else { return nil }
    self.kind = kind
    name = String(match.2)
  }
}

/// What a team does by hand when Docker refuses to change an object.
package struct Replacements {
  /// The configs and secrets that get a new name.
  private(set) var renamedObjects: [String] = []
  /// The services that are removed before the deployment.
  private(set) var removedServices: [String] = []

  package init() {}

  /// Replaces the object, or else all services, as `docker stack rm` does. Returns false if nothing is left to try.
  package mutating func tryAdd(_ object: RefusedObject?, in pair: StackPair) -> Bool {
    let remaining = pair.old.stacks.flatMap(\.services).map(\.name).filter { !removedServices.contains($0) }
    if let object, [.config, .secret].contains(object.kind), !renamedObjects.contains(object.name) {
      renamedObjects.append(object.name)
      return true
    }
    let refused = remaining.filter { object?.kind == .service && $0 == object?.name }
    removedServices += refused.isEmpty ? remaining : refused
    return !remaining.isEmpty
  }
}
