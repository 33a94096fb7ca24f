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
  func canSatisfyReservation(for request: GenericResource) -> Bool {
    guard case .discrete(let kind, let wanted) = request else { return false }
    let held = resourcesMatching(kind: kind)
    switch held.first {
    case .discrete(_, let value)?: return wanted <= value
    case .named?: return wanted <= held.count
    case nil: return false
    }
  }

  /// Removes and returns the generic resources that satisfy the reservations. For a counted kind it takes the requested
  /// amount, and for a named kind it takes the first free names. It takes nothing if any requested kind is missing.
  mutating func claimResources(_ reservations: [GenericResource]) -> [GenericResource] {
    var claimed: [GenericResource] = []
    for request in reservations {
      guard case .discrete(let kind, let wanted) = request else { return [] }
      let held = resourcesMatching(kind: kind)
      switch held.first {
      case .discrete(_, let value)?: if value >= wanted && wanted != 0 { claimed.append(request) }
      // A request for zero of a named kind claims every name: swarmkit tests the count only after taking the first.
      case .named?: claimed += wanted > 0 ? held.prefix(Int(wanted)) : held[...]
      case nil: return []
      }
    }
    subtractResources(claimed)
    return claimed
  }

  /// Subtracts the given resources from this list, and removes any resource whose count reaches zero.
  mutating func subtractResources(_ usedResources: [GenericResource]) {
    var rest: [GenericResource] = []
    next: for var held in self {
      for piece in usedResources where piece.kind == held.kind {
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

  /// Adds released generic resources back to this list of free resources. Then corrects the list against what the node
  /// advertises, which may have changed since the resources were claimed.
  mutating func addBackReleasedResources(
    _ releasedResources: [GenericResource], advertisedByNode node: [GenericResource]
  ) {
    for piece in releasedResources {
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
    resetKindsThatDifferFromNode(to: node)
  }

  /// Finds each kind of generic resource whose free units no longer match what the node advertises, removes those
  /// units, and appends the node's advertised values for that kind.
  private mutating func resetKindsThatDifferFromNode(to advertisedResources: [GenericResource]) {
    var kept: [GenericResource] = []
    var reset: [GenericResource] = []
    var kindsReset: [String] = []
    for piece in self {
      let described = advertisedResources.resourcesMatching(kind: piece.kind)
      if piece.isConsistent(with: described) {
        kept.append(piece)
      } else if !kindsReset.contains(piece.kind) {
        kindsReset.append(piece.kind)
        if !piece.isNamedUnitMissing(from: described) { reset += described }
      }
    }
    self = kept + reset
  }
}

extension GenericResource {
  /// Returns whether this free resource is consistent with what the node advertises for its kind.
  fileprivate func isConsistent(with advertisedResources: [GenericResource]) -> Bool {
    switch self {
    case .discrete(_, let value):
      if advertisedResources.count == 1, case .discrete(_, let all) = advertisedResources[0] { return value <= all }
      return false
    case .named(_, let name):
      for piece in advertisedResources {
        guard case .named(_, let other) = piece else { return false }
        if other == name { return true }
      }
      return false
    }
  }

  /// Returns true if this is a named resource, and the node advertises other names of the same kind but not this name.
  fileprivate func isNamedUnitMissing(from advertisedResources: [GenericResource]) -> Bool {
    guard case .named = self, !advertisedResources.isEmpty else { return false }
    return advertisedResources.allSatisfy { if case .named = $0 { true } else { false } }
  }
}
