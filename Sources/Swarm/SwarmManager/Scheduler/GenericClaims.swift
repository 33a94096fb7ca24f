import SwarmModel

/// Operations on a node's list of free generic resources. A discrete kind has one entry with a count. A named kind has
/// one entry per free name, in the order that the node advertises.
///
/// Source: moby/swarmkit `api/genericresource/resource_management.go`, `helpers.go`, `validate.go`.
extension [GenericResource] {
  /// Returns the resources of one kind.
  func resourcesOfKind(_ kind: String) -> [GenericResource] { filter { $0.kind == kind } }

  /// Returns whether this list of free generic resources has enough units for a reservation. A reservation always asks
  /// for a number of units, even if the units have names.
  func hasEnoughResources(for request: GenericResource) -> Bool {
    guard case .discrete(let kind, let wanted) = request else { return false }
    let held = resourcesOfKind(kind)
    switch held.first {
    case .discrete(_, let value)?: return wanted <= value
    case .named?: return wanted <= held.count
    case nil: return false
    }
  }

  /// Removes and returns the generic resources that satisfy the reservations. A discrete resource is reduced by the
  /// requested amount. For a named resource, the first free names are taken. Nothing is taken if any requested kind is
  /// missing.
  mutating func claimResources(_ reservations: [GenericResource]) -> [GenericResource] {
    var claimed: [GenericResource] = []
    for request in reservations {
      guard case .discrete(let kind, let wanted) = request else { return [] }
      let held = resourcesOfKind(kind)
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
    resetInconsistentResourceKinds(withAdvertised: node)
  }

  /// Corrects this list of free generic resources against those that the node advertises. If the entries of one kind
  /// contradict what the node advertises, they are replaced with the advertised ones.
  private mutating func resetInconsistentResourceKinds(withAdvertised advertisedResources: [GenericResource]) {
    var kept: [GenericResource] = []
    var reset: [GenericResource] = []
    var kindsReset: [String] = []
    for piece in self {
      let described = advertisedResources.resourcesOfKind(piece.kind)
      if piece.isConsistent(with: described) {
        kept.append(piece)
      } else if !kindsReset.contains(piece.kind) {
        kindsReset.append(piece.kind)
        if !piece.isNameNoLongerAdvertised(in: described) { reset += described }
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

  /// Returns whether this is a named resource, and the node still advertises named resources of the same kind.
  ///
  /// Call this only after `isConsistent(with:)` has returned false. A true result then means that the node has dropped
  /// just this one name.
  fileprivate func isNameNoLongerAdvertised(in advertisedResources: [GenericResource]) -> Bool {
    guard case .named = self, !advertisedResources.isEmpty else { return false }
    return advertisedResources.allSatisfy { if case .named = $0 { true } else { false } }
  }
}
