import SimBase
import SwarmModel
import SwarmStore

/// Completes a root rotation: asks a batch of nodes to renew their certificates every 3 s, until all have one from the
/// new root. Then the new root replaces the old one and new join tokens are generated.
///
/// A node that is down is waited for; removing it lets the rotation end.
///
/// Source: moby/swarmkit `ca/reconciler.go`.
struct RootRotationReconciler: Sendable {
  static let interval = Duration.seconds(3)
  static let batchSize = 30

  /// The new root CA. The rotation finishes once every node has a certificate that this CA issued.
  private var issuer: RootCA?
  private var unconverged = SortedMap<NodeID, Bool>()
  private var nextCheck: Instant?
  private var toRotate: [NodeID] = []
  private var isFinishing = false

  var nextDeadline: Instant? { nextCheck }
  var wantsToWrite: Bool { !toRotate.isEmpty || isFinishing }

  /// Handles a change of the root CA, including the start or end of a rotation.
  mutating func handleRootChanged(in store: Store, at now: Instant) {
    guard let cluster = store.cluster?.value else { return }
    if let issuer, issuer.subject == cluster.signingCA.subject, issuer.publicKey == cluster.signingCA.publicKey {
      return
    }
    issuer = cluster.signingCA
    unconverged.removeAll()
    toRotate = []
    isFinishing = false
    nextCheck = nil
    if cluster.nextRootCA == nil { return }
    for node in store.nodes.values { updateRotationProgress(for: node.value) }
    nextCheck = now
  }

  mutating func handleNodeChanged(_ node: Node, in store: Store) {
    if store.cluster?.value.nextRootCA != nil { updateRotationProgress(for: node) }
  }

  mutating func handleNodeRemoved(_ node: NodeID) { unconverged[node] = nil }

  private mutating func updateRotationProgress(for node: Node) {
    guard let issuer else { return }
    unconverged[node.id] = node.description?.trust.isCertificateIssued(by: issuer) == true ? nil : true
  }

  mutating func handleDeadline(in store: Store, at now: Instant) {
    guard let due = nextCheck, due <= now else { return }
    nextCheck = now + RootRotationReconciler.interval
    if unconverged.isEmpty {
      isFinishing = true
      return
    }
    let idle = unconverged.keys.filter { id in
      switch store.nodes[id]?.value.certificate.state {
      case .renew, .pending, .rotate, nil: false
      case .unknown, .issued, .failed: true
      }
    }
    toRotate = Array(idle.prefix(RootRotationReconciler.batchSize))
  }

  mutating func writeChanges(_ tx: inout Transaction, rng: inout SeededRNG) {
    while !toRotate.isEmpty && !tx.isFull {
      guard var node = tx.store.nodes[toRotate.removeFirst()]?.value else { continue }
      node.certificate.state = .rotate
      tx.put(node)
    }
    if !isFinishing || tx.isFull { return }
    isFinishing = false
    guard var cluster = tx.store.cluster?.value, let next = cluster.nextRootCA else { return }
    nextCheck = nil
    cluster.rootCA = next
    cluster.nextRootCA = nil
    cluster.crossSigned = ""
    cluster.joinTokens.worker = next.makeJoinToken(rng: &rng)
    cluster.joinTokens.manager = next.makeJoinToken(rng: &rng)
    tx.put(cluster)
  }
}
