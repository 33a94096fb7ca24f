import SimBase
import SwarmModel

/// The managers that a node knows, with weights for choosing one. A weight rises when the dispatcher lists the manager,
/// and falls when a connection to it fails.
///
/// Source: moby/swarmkit `remotes/remotes.go`.
public struct ManagerPicker: Sendable, Equatable, Archivable {
  static let observation: Int64 = 10
  static let limit: Int64 = 256

  private struct WeightedManager: Sendable, Equatable, Archivable {
    var peer = ManagerAddress()
    var weight: Int64 = 0
    mutating func archive(_ a: inout Archive) {
      a.field(&peer)
      a.field(&weight)
    }
  }

  /// The known managers with their weights, sorted by address.
  private var entries: [WeightedManager] = []

  public init() {}

  /// The known managers, ascending by address.
  public var peers: [ManagerAddress] { entries.map(\.peer) }

  /// Raises the weight of a manager that the dispatcher listed, adding the manager if it is new.
  public mutating func raiseWeight(of peer: ManagerAddress) {
    updateWeight(of: peer, towards: ManagerPicker.observation)
  }

  /// Lowers a manager's weight after a failed connection or session.
  public mutating func recordConnectionFailure(to peer: ManagerAddress) {
    if entries.contains(where: { $0.peer.addr == peer.addr }) {
      updateWeight(of: peer, towards: -ManagerPicker.observation)
    }
  }

  /// Removes the managers that are not among `peers`.
  public mutating func removeManagers(notIn peers: [ManagerAddress]) {
    entries.removeAll { entry in !peers.contains { $0.addr == entry.peer.addr } }
  }

  /// Picks a random manager by weight, except the one at the `excluded` address. Returns nil if there is none.
  public func pickManager(rng: inout SeededRNG, excludingAddress excluded: String? = nil) -> ManagerAddress? {
    let candidates = entries.filter { $0.peer.addr != excluded }
    // Weights are in thousandths, plus one, so that a manager with a negative weight can still be picked.
    let weights = candidates.map { UInt64(max($0.weight, 0)) * 1000 + 1 }
    let total = weights.reduce(0, +)
    if total == 0 { return nil }
    var draw = rng.nextBelow(total)
    for (candidate, weight) in zip(candidates, weights) {
      if draw < weight { return candidate.peer }
      draw -= weight
    }
    return candidates.last?.peer
  }

  /// Moves a manager's selection weight halfway towards `weight`. The result is rounded up and limited to ±256.
  private mutating func updateWeight(of peer: ManagerAddress, towards weight: Int64) {
    let index = entries.firstIndex { $0.peer.addr >= peer.addr } ?? entries.count
    if index < entries.count && entries[index].peer.addr == peer.addr {
      if peer.node != nil { entries[index].peer.node = peer.node }
    } else {
      entries.insert(WeightedManager(peer: peer), at: index)
    }
    let sum = weight + entries[index].weight
    let mean = sum >= 0 ? (sum + 1) / 2 : sum / 2
    entries[index].weight = min(max(mean, -ManagerPicker.limit), ManagerPicker.limit)
  }

  public mutating func archive(_ a: inout Archive) { a.field(&entries) }
}
