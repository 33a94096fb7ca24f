import EngineTypes
import SimBase
import SwarmModel

extension ClusterVolumeSpec {
  /// Decodes a cluster volume's spec, except for the name and driver, which are sibling fields in the request. Unknown
  /// enum values fall back to their defaults.
  ///
  /// Source: moby/moby `daemon/cluster/convert/volume.go` (`volumeSpecToGRPC`).
  init(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    self.init()
    group = try fields.decodeString("Group")
    accessMode = try fields.nestedObject("AccessMode", goType: "AccessMode").map { fields throws(JSONDecodingError) in
      try AccessMode(fields)
    }
    for fields in try fields.nestedObjects("Secrets", goType: "Secret") {
      var credential = CSISecret()
      credential.key = try fields.decodeString("Key")
      credential.secret = try fields.decodeString("Secret")
      secrets.append(credential)
    }
    if let fields = try fields.nestedObject("AccessibilityRequirements", goType: "TopologyRequirement") {
      var topology = TopologyRequirements()
      topology.requisite = try CSITopology.decodeTopologies(from: fields, key: "Requisite")
      topology.preferred = try CSITopology.decodeTopologies(from: fields, key: "Preferred")
      self.topology = topology
    }
    if let fields = try fields.nestedObject("CapacityRange", goType: "CapacityRange") {
      var capacity = Capacity()
      capacity.requiredBytes = try fields.decodeInt("RequiredBytes")
      capacity.limitBytes = try fields.decodeInt("LimitBytes")
      self.capacity = capacity
    }
    availability = Availability(name: try fields.decodeString("Availability")) ?? .active
  }
}

extension ClusterVolumeSpec.AccessMode {
  fileprivate init(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    self.init()
    isMultiNode = try fields.decodeString("Scope") == "multi"
    let word = try fields.decodeString("Sharing")
    sharing = [.readonly, .onewriter, .all].first { $0.apiName == word } ?? .none
    if try fields.nestedObject("BlockVolume", goType: "TypeBlock") != nil { form = .block }
    if let mount = try fields.nestedObject("MountVolume", goType: "TypeMount") {
      form = .mount
      fileSystem = try mount.decodeString("FsType")
      mountFlags = try mount.decodeStrings("MountFlags")
    }
  }
}

extension ClusterVolumeSpec.CSITopology {
  fileprivate static func decodeTopologies(from fields: JSONObjectDecoder, key: String) throws(JSONDecodingError)
    -> [Self]
  {
    var places: [Self] = []
    for fields in try fields.nestedObjects(key, goType: "Topology") {
      var topology = Self()
      topology.segments = try fields.decodeStringMap("Segments")
      places.append(topology)
    }
    return places
  }
}
