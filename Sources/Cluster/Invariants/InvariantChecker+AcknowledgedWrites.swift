import SimBase
import SwarmModel
import SwarmStore

/// A write that a successful API response has acknowledged, and that must therefore be in the Raft log.
public enum AcknowledgedWrite: Sendable, Equatable {
  /// The object was created.
  case created(SwarmObjectID)
  /// The object was updated; `from` is its version before the update.
  case changed(SwarmObjectID, from: UInt64)
  /// The node object was updated; `from` is its version before the update.
  case changedNode(NodeID, from: UInt64)
  /// The object was removed.
  case removed(SwarmObjectID)
}

/// Checks that each write acknowledged to a client is in the committed state. A separate invariant checks that
/// committed Raft entries are never lost.
extension InvariantChecker {
  /// Reports a violation if a write that was acknowledged to a client is not committed.
  public mutating func checkAcknowledgedWrite(_ write: AcknowledgedWrite, in cluster: ClusterID, at now: Instant) {
    guard let facts = describeViolation(of: write, in: cluster) else { return }
    reportViolation(of: .acknowledged, at: now, details: facts)
  }

  private func describeViolation(of write: AcknowledgedWrite, in cluster: ClusterID) -> String? {
    switch write {
    case .created(let object):
      wasEverCommitted(object, in: cluster) ? nil : "\(object) was acknowledged and never committed"
    case .changed(let object, let version):
      isVersion(committedStore(of: cluster)?.version(of: object), presentAndAtMost: version)
        ? "a change of \(object) from version \(version) was acknowledged and is not there" : nil
    case .changedNode(let node, let version):
      isVersion(committedStore(of: cluster)?.nodes[node]?.value.meta.version, presentAndAtMost: version)
        ? "a change of node \(node) from version \(version) was acknowledged and is not there" : nil
    case .removed(let object):
      committedStore(of: cluster)?.version(of: object) == nil
        ? nil : "the removal of \(object) was acknowledged, and it is still there"
    }
  }

  private func isVersion(_ version: UInt64?, presentAndAtMost known: UInt64) -> Bool {
    version.map { $0 <= known } ?? false
  }
}

extension Store {
  /// Returns an object's version, or nil if it does not exist.
  func version(of object: SwarmObjectID) -> UInt64? {
    switch object {
    case .service(let id): services[id]?.value.meta.version
    case .network(let id): networks[id]?.value.meta.version
    case .secret(let id): secrets[id]?.value.meta.version
    case .config(let id): configs[id]?.value.meta.version
    }
  }
}
