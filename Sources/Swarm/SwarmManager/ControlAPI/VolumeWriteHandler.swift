import EngineTypes
import SimBase
import SwarmModel
import SwarmStore

/// Creates, updates and removes cluster volumes. Only labels and availability can be updated.
///
/// Removing a volume only marks it for deletion by its CSI plugin. The plugin must create the volume before it can
/// delete it. Without a plugin, the volume therefore stays until it is removed by force.
///
/// Source: moby/swarmkit `manager/controlapi/volume.go`, `manager/csi/manager.go` (`handleVolume`).
enum VolumeWriteHandler {
  static func prepareCreate(of spec: ClusterVolumeSpec, rng: inout SeededRNG) throws(APIError)
    -> ValidatedWriteRequest
  {
    try mappingControlErrorToAPIError { () throws(SwarmControlAPIError) in
      if spec.annotations.name.isEmpty { throw SwarmControlAPIError(.invalidArgument, "meta: name must be provided") }
      guard let mode = spec.accessMode else {
        throw SwarmControlAPIError(.invalidArgument, "AccessMode must not be nil")
      }
      if mode.form == .unnamed {
        throw SwarmControlAPIError(
          .invalidArgument, "Volume AccessMode must specify either Mount or Block access type")
      }
    }
    var volume = ClusterVolume()
    volume.id = VolumeID(drawnFrom: &rng)
    volume.spec = spec
    return .createVolume(volume)
  }

  static func create(_ volume: ClusterVolume, in tx: inout Transaction) throws(SwarmControlAPIError) -> ControlAPIReply
  {
    let missing = volume.spec.secrets.map(\.secret).filter { SecretID($0).flatMap { tx.store.secrets[$0] } == nil }
    if !missing.isEmpty {
      let kind = missing.count == 1 ? "secret" : "secrets"
      throw SwarmControlAPIError(.invalidArgument, "\(kind) not found: \(missing.joined(separator: ", "))")
    }
    if tx.store.volume(named: volume.spec.annotations.name) != nil { throw .nameConflict }
    tx.put(volume)
    return .created(id: volume.id.description, warnings: [])
  }

  static func update(
    _ id: VolumeID, version: UInt64, to availability: Availability?, in tx: inout Transaction
  ) throws(SwarmControlAPIError) -> ControlAPIReply {
    guard var volume = tx.store.volumes[id]?.value else { throw .notFound(objectKind: "volume", id: id.description) }
    guard volume.meta.version == version else { throw .updateOutOfSequence }
    if let availability { volume.spec.availability = availability }
    tx.put(volume)
    return .done
  }

  static func remove(_ id: VolumeID, force: Bool, in tx: inout Transaction) throws(SwarmControlAPIError)
    -> ControlAPIReply
  {
    guard var volume = tx.store.volumes[id]?.value else { throw .notFound(objectKind: "volume", id: id.description) }
    if force {
      tx.remove(id)
    } else {
      volume.isPendingDelete = true
      tx.put(volume)
    }
    return .done
  }
}
