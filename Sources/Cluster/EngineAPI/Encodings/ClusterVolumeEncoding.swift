import EngineTypes
import SimBase
import SwarmModel

extension JSONWriter {
  /// Writes the fields of a cluster volume. `CreatedAt` uses Go's default time format, not the API's usual one.
  ///
  /// Source: moby/moby `daemon/cluster/convert/volume.go` (`VolumeFromGRPC`), `api/types/volume/cluster_volume.go`.
  mutating func writeVolume(_ volume: ClusterVolume) {
    object("ClusterVolume") { writer in
      writer.writeIDVersionAndTimestamps(volume.id, volume.meta)
      writer.object("Spec") { $0.writeClusterVolumeSpec(volume.spec) }
    }
    field("CreatedAt") { $0.writeDate(volume.meta.createdAt, as: .quotedGo) }
    let spec = volume.spec
    field("Driver", spec.driver.name)
    if spec.annotations.labels.isEmpty { writeNullField("Labels") } else { field("Labels", spec.annotations.labels) }
    field("Mountpoint", "")
    field("Name", spec.annotations.name)
    if let options = spec.driver.options, !options.isEmpty {
      field("Options", options)
    } else {
      writeNullField("Options")
    }
    field("Scope", "global")
  }

  private mutating func writeClusterVolumeSpec(_ spec: ClusterVolumeSpec) {
    writeUnlessEmpty("Group", spec.group)
    writeIfPresent("AccessMode", spec.accessMode) { writer, mode in
      writer.field("Scope", mode.isMultiNode ? "multi" : "single")
      writer.field("Sharing", mode.sharing.apiName)
      if mode.form == .mount {
        writer.object("MountVolume") { writer in
          writer.writeUnlessEmpty("FsType", mode.fileSystem)
          writer.writeUnlessEmpty("MountFlags", mode.mountFlags)
        }
      }
      if mode.form == .block { writer.object("BlockVolume") { _ in } }
    }
    writeIfPresent("AccessibilityRequirements", spec.topology) { writer, topology in
      writer.writeUnlessEmpty("Requisite", topology.requisite) { $0.writeUnlessEmpty("Segments", $1.segments) }
      writer.writeUnlessEmpty("Preferred", topology.preferred) { $0.writeUnlessEmpty("Segments", $1.segments) }
    }
    writeIfPresent("CapacityRange", spec.capacity) { writer, capacity in
      writer.field("RequiredBytes", capacity.requiredBytes)
      writer.field("LimitBytes", capacity.limitBytes)
    }
    writeUnlessEmpty("Secrets", spec.secrets) { writer, credential in
      writer.field("Key", credential.key)
      writer.field("Secret", credential.secret)
    }
    field("Availability", spec.availability.apiName)
  }
}
