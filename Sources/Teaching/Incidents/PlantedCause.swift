import SimBase

/// A recipe with the nodes, the service and the values that the seed has given it.
struct PlantedCause: Sendable {
  let recipe: IncidentRecipe
  private(set) var values: Placeholders
  /// The nodes, services and other names that no second cause may touch.
  private(set) var claims: Set<String> = []
  /// What the last of the recipe's `lookCommands` printed in the rehearsal.
  var decidingOutput: String = "-"

  /// The placeholders that stand for a node of the seed's choice. The first manager is never broken.
  static let nodeRoles: [String] = ["worker", "follower", "second-follower"]

  /// Returns nil if the recipe fits no part of the application that is not `taken`.
  init?(_ recipe: IncidentRecipe, in application: IncidentApplication, taken: Set<String>, random: inout SeededRNG) {
    self.recipe = recipe
    let needed = recipe.neededPlaceholders
    let shared = application.placeholders.merging(recipe.values.draw(using: &random)) { _, own in own }
    values = shared
    // A node that holds data is spared, as the repair of a node must not depend on the services.
    let homes = application.services.compactMap { $0["home"] }
    for role in Self.nodeRoles where needed.contains(role) {
      let nodes = role == "worker" ? application.workers : application.managerCount < 3 ? [] : application.managers
      let free = nodes.filter { application.probedNodes.dropFirst().contains($0) && !homes.contains($0) }
      guard let node = random.pick(free.filter { !taken.contains($0) && !claims.contains($0) }) else { return nil }
      values[role] = node
      claims.insert(node)
    }
    if needed.contains("service") || needed.contains("section") {
      let fitting = application.services.filter { facts in
        (recipe.roles.isEmpty || recipe.roles.contains(facts["role", default: ""]))
          && !taken.contains(facts["service", default: ""])
          && needed.allSatisfy { facts[$0] != nil || values[$0] != nil || $0 == "repository" }
      }
      guard let service = random.pick(fitting) else { return nil }
      values.merge(service) { own, _ in own }
      values["repository"] = service["image"].map(IncidentApplication.repository)
      claims.insert(service["service", default: ""])
    }
    claims.formUnion(recipe.claims.filled(with: values).split(separator: " ").map(String.init))
    guard needed.allSatisfy({ values[$0] != nil }), claims.isDisjoint(with: taken) else { return nil }
  }

  /// The order in which causes are planted. Repairs run the other way round, since most of them need a quorum.
  enum Stage: Comparable {
    case stackFile, service, node, quorum
  }

  var stage: Stage {
    if recipe.deploys { return .stackFile }
    if claims.contains("quorum") { return .quorum }
    return service == nil ? .node : .service
  }

  var service: String? { values["service"] }

  func fill(_ text: String) -> String { text.filled(with: values) }
}
