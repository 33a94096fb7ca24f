import EngineTypes
import SimBase
import SwarmModel
import SwarmStore

/// Updates the cluster object. Tokens and keys are rotated in the transaction that writes the spec.
///
/// Source: moby/swarmkit `manager/controlapi/cluster.go`, `ca/config.go` (`GenerateJoinToken`), `manager/encryption`.
enum ClusterWriteHandler {
  static func prepareUpdate(
    to spec: ClusterSpec, version: UInt64, rotating rotation: KeyRotationOptions, in store: Store
  ) throws(APIError) -> ValidatedWriteRequest {
    guard store.cluster != nil else { throw .notInSwarm }
    try mappingControlErrorToAPIError { () throws(SwarmControlAPIError) in
      if let expiry = spec.nodeCertExpiry, expiry < .hours(1) { throw .certExpiryTooShort }
      if let period = spec.heartbeatPeriod, period < .zero { throw .heartbeatNegative }
    }
    return .updateCluster(spec, version: version, rotation)
  }

  static func updateCluster(
    to spec: ClusterSpec, version: UInt64, rotating rotation: KeyRotationOptions, in tx: inout Transaction,
    rng: inout SeededRNG
  ) throws(SwarmControlAPIError) -> ControlAPIReply {
    guard var cluster = tx.store.cluster?.value else { throw .clusterNotFound("default") }
    let known = cluster.meta.version
    cluster.spec = spec
    NodeWriteHandler.removeExpiredCertificates(from: &cluster.blacklist, at: tx.now)
    if rotation.workerToken { cluster.joinTokens.worker = cluster.rootCA.makeJoinToken(rng: &rng) }
    if rotation.managerToken { cluster.joinTokens.manager = cluster.rootCA.makeJoinToken(rng: &rng) }
    try RootCAUpdater.applyCASettings(to: &cluster, at: tx.now, rng: &rng)
    guard known == version else { throw .updateOutOfSequence }
    if !spec.autoLockManagers {
      cluster.unlockKey = ""
    } else if cluster.unlockKey.isEmpty || rotation.unlockKey {
      cluster.unlockKey = UnlockKey(rng: &rng).text
    }
    tx.put(cluster)
    return .done
  }
}
