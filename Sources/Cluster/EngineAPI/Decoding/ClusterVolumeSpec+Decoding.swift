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
    accessMode = try fields.nestedObject("AccessMode", "AccessMode").map { fields throws(JSONDecodingError) in
      try AccessMode(fields)
    }
    for fields in try fields.nestedObjects("Secrets", "Secret") {
      var credential = Credential()
      credential.key = try fields.decodeString("Key")
      credential.secret = try fields.decodeString("Secret")
      secrets.append(credential)
    }
    if let fields = try fields.nestedObject("AccessibilityRequirements", "TopologyRequirement") {
      var topology = Topology()
      topology.requisite = try TopologySegments.decodeTopologies(fields, "Requisite")
      topology.preferred = try TopologySegments.decodeTopologies(fields, "Preferred")
      self.topology = topology
    }
    if let fields = try fields.nestedObject("CapacityRange", "CapacityRange") {
      var capacity = Capacity()
      capacity.requiredBytes = try fields.decodeInt("RequiredBytes")
      capacity.limitBytes = try fields.decodeInt("LimitBytes")
      self.capacity = capacity
    }
    availability = Availability(word: try fields.decodeString("Availability")) ?? .active
  }
}

extension ClusterVolumeSpec.AccessMode {
  fileprivate init(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    self.init()
    isMultiNode = try fields.decodeString("Scope") == "multi"
    let word = try fields.decodeString("Sharing")
    sharing = [.readonly, .onewriter, .all].first { $0.word == word } ?? .none
    if try fields.nestedObject("BlockVolume", "TypeBlock") != nil { form = .block }
    if let mount = try fields.nestedObject("MountVolume", "TypeMount") {
      form = .mount
      fileSystem = try mount.decodeString("FsType")
      mountFlags = try mount.decodeStrings("MountFlags")
    }
  }
}

extension ClusterVolumeSpec.TopologySegments {
  fileprivate static func decodeTopologies(_ fields: JSONObjectDecoder, _ key: String) throws(JSONDecodingError)
    -> [Self]
  {
    var places: [Self] = []
    for fields in try fields.nestedObjects(key, "Topology") {
      var place = Self()
      place.segments = try fields.decodeStringMap("Segments")
      places.append(place)
    }
    return places
  }
}
