import SwarmModel

/// The scheduler's accounting of a node's free generic resources: one count per discrete kind, and the free names of
/// each named kind, in the node's order.
///
/// Source: moby/swarmkit `api/genericresource/resource_management.go`, `helpers.go`, `validate.go`.
extension [GenericResource] {
  /// Returns the resources of one kind.
  func resourcesMatching(kind: String) -> [GenericResource] { filter { $0.kind == kind } }

  /// Returns whether these free resources can satisfy a reservation. A reservation is always a count, even for a kind
  /// whose units have names.
  func hasEnough(for request: GenericResource) -> Bool {
    guard case .discrete(let kind, let wanted) = request else { return false }
    let held = resourcesMatching(kind: kind)
    switch held.first {
    case .discrete(_, let value)?: return wanted <= value
    case .named?: return wanted <= held.count
    case nil: return false
    }
  }

  /// Removes and returns the resources that satisfy the reservations: a count for a discrete kind, or the first free
  /// names for a named kind. Claims nothing if a kind is missing.
  mutating func claim(_ wishes: [GenericResource]) -> [GenericResource] {
    var claimed: [GenericResource] = []
    for request in wishes {
      guard case .discrete(let kind, let wanted) = request else { return [] }
      let held = resourcesMatching(kind: kind)
      switch held.first {
      case .discrete(_, let value)?: if value >= wanted && wanted != 0 { claimed.append(request) }
      // A request for zero of a named kind claims every name: swarmkit tests the count only after taking the first.
      case .named?: claimed += wanted > 0 ? held.prefix(Int(wanted)) : held[...]
      case nil: return []
      }
    }
    consume(claimed)
    return claimed
  }

  /// Subtracts the given resources from this list, and removes any resource whose count reaches zero.
  mutating func consume(_ pieces: [GenericResource]) {
    var rest: [GenericResource] = []
    next: for var held in self {
      for piece in pieces where piece.kind == held.kind {
        switch (held, piece) {
        case (.discrete(let kind, let have), .discrete(_, let take)):
          held = .discrete(kind: kind, value: have - take)
          if have <= take { continue next }
        case (.named(_, let have), .named(_, let take)): if have == take { continue next }
        case (.discrete, .named), (.named, .discrete): break  // the kind's type changed meanwhile
        }
      }
      rest.append(held)
    }
    self = rest
  }

  /// Adds resources back, then reconciles the list with the node's description, which may have changed meanwhile.
  mutating func reclaim(_ pieces: [GenericResource], on node: [GenericResource]) {
    for piece in pieces {
      switch piece {
      case .named: append(piece)
      case .discrete(let kind, let value):
        let matching = indices.filter { self[$0].kind == kind }
        if matching.isEmpty {
          append(piece)
        } else if matching.count == 1, case .discrete(_, let have) = self[matching[0]] {
          self[matching[0]] = .discrete(kind: kind, value: have + value)
        }
      }
    }
    resetInconsistentKinds(to: node)
  }

  /// Replaces each resource kind that no longer matches the node's description with the node's values, at the end of
  /// the list.
  private mutating func resetInconsistentKinds(to node: [GenericResource]) {
    var kept: [GenericResource] = []
    var reset: [GenericResource] = []
    var kindsReset: [String] = []
    for piece in self {
      let described = node.resourcesMatching(kind: piece.kind)
      if piece.isConsistent(where: described) {
        kept.append(piece)
      } else if !kindsReset.contains(piece.kind) {
        kindsReset.append(piece.kind)
        if !piece.isMissingName(where: described) { reset += described }
      }
    }
    self = kept + reset
  }
}

extension GenericResource {
  /// Returns whether this free resource is consistent with what the node advertises for its kind.
  fileprivate func isConsistent(where described: [GenericResource]) -> Bool {
    switch self {
    case .discrete(_, let value):
      if described.count == 1, case .discrete(_, let all) = described[0] { return value <= all }
      return false
    case .named(_, let name):
      for piece in described {
        guard case .named(_, let other) = piece else { return false }
        if other == name { return true }
      }
      return false
    }
  }

  /// Returns whether this named resource is missing from a node that still has other names of its kind.
  fileprivate func isMissingName(where described: [GenericResource]) -> Bool {
    guard case .named = self, !described.isEmpty else { return false }
    return described.allSatisfy { if case .named = $0 { true } else { false } }
  }
}
