import EngineTypes
import SimBase
import SwarmManager
import SwarmModel

extension NodeSpec {
  /// Decodes a node spec. The API has no membership field, so every update resets the membership to pending.
  ///
  /// Source: moby/moby `daemon/cluster/convert/node.go`.
  init(_ json: JSON) throws(JSONDecodingError) {
    let fields = try JSONObjectDecoder(json, goType: "swarm.NodeSpec")
    self.init()
    annotations = try Annotations(fields)
    let role = try fields.decodeString("Role", as: "swarm.NodeRole")
    switch role.lowercased() {
    case "worker": desiredRole = .worker
    case "manager": desiredRole = .manager
    default: throw .conversion("invalid Role: \(role.goQuoted)")
    }
    let word = try fields.decodeString("Availability")
    guard let availability = Availability(name: word) else {
      throw .conversion("invalid Availability: \(word.goQuoted)")
    }
    self.availability = availability
  }
}

extension Availability {
  /// Parses an availability name, ignoring case.
  init?(name: String) {
    switch name.lowercased() {
    case "active": self = .active
    case "pause": self = .pause
    case "drain": self = .drain
    default: return nil
    }
  }
}

extension SecretOrConfigSpec {
  /// Decodes a secret or config spec. `type` is the Go type name; configs have the same fields except `Driver`.
  init(_ json: JSON, goType type: String = "swarm.SecretSpec") throws(JSONDecodingError) {
    let fields = try JSONObjectDecoder(json, goType: type)
    self.init()
    annotations = try Annotations(fields)
    data = try fields.decodeBase64("Data")
    templating = try fields.nestedObject("Templating", goType: "Driver").map { fields throws(JSONDecodingError) in
      try DriverSpec(fields)
    }
    if type == "swarm.SecretSpec" {
      driver = try fields.nestedObject("Driver", goType: "Driver").map { fields throws(JSONDecodingError) in
        try DriverSpec(fields)
      }
    }
  }
}

extension ClusterSpecPatch {
  /// Decodes a cluster spec. The default task log driver is dropped, because the control API has no field for it.
  ///
  /// Source: moby/moby `daemon/cluster/convert/swarm.go`.
  init(_ json: JSON) throws(JSONDecodingError) { try self.init(JSONObjectDecoder(json, goType: "swarm.Spec")) }

  /// Decodes a cluster spec that is part of a larger request. Throws unless the spec's name is `default` or empty; this
  /// is checked before the other settings.
  init(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    self.init()
    let annotations = try Annotations(fields)
    if !["", "default"].contains(annotations.name) { throw .conversion("swarm spec must be named \"default\"") }
    labels = annotations.labels
    if let orchestration = try fields.nestedObject("Orchestration", goType: "OrchestrationConfig") {
      taskHistoryRetentionLimit = try orchestration.decodeOptionalInt("TaskHistoryRetentionLimit")
    }
    if let raft = try fields.nestedObject("Raft", goType: "RaftConfig") {
      snapshotInterval = try raft.decodeUInt("SnapshotInterval")
      keepOldSnapshots = try raft.decodeOptionalUInt("KeepOldSnapshots")
      logEntriesForSlowFollowers = try raft.decodeUInt("LogEntriesForSlowFollowers")
      electionTick = UInt64(clamping: try raft.decodeInt("ElectionTick", as: "int"))
      heartbeatTick = UInt64(clamping: try raft.decodeInt("HeartbeatTick", as: "int"))
    }
    if let dispatcher = try fields.nestedObject("Dispatcher", goType: "DispatcherConfig") {
      heartbeatPeriod = try dispatcher.decodeDuration("HeartbeatPeriod")
    }
    if let authority = try fields.nestedObject("CAConfig", goType: "CAConfig") {
      nodeCertExpiry = try authority.decodeDuration("NodeCertExpiry")
      forceRotate = try authority.decodeUInt("ForceRotate")
      externalCAs = try ClusterSpecPatch.normalizedExternalCAListJSON(of: authority)
      for external in try authority.nestedObjects("ExternalCAs", goType: "ExternalCA") {
        externalCACerts.append(try external.decodeString("CACert"))
      }
      signingCACert = try authority.decodeString("SigningCACert")
      signingCAKey = try authority.decodeString("SigningCAKey")
    }
    if let encryption = try fields.nestedObject("EncryptionConfig", goType: "EncryptionConfig") {
      autoLockManagers = try encryption.decodeBool("AutoLockManagers")
    }
  }

  private static func normalizedExternalCAListJSON(of fields: JSONObjectDecoder) throws(JSONDecodingError) -> String {
    var authorities: [JSON] = []
    for authority in try fields.nestedObjects("ExternalCAs", goType: "ExternalCA") {
      let word = try authority.decodeString("Protocol")
      if word.lowercased() != "cfssl" { throw .conversion("invalid protocol: \(word.goQuoted)") }
      let options = try authority.decodeStringMap("Options").map { JSON.Field($0.key, .string($0.value)) }
      authorities.append(
        .object(
          [JSON.Field("Protocol", "cfssl"), JSON.Field("URL", .string(try authority.decodeString("URL")))]
            + (options.isEmpty ? [] : [JSON.Field("Options", .object(options))])
            + [JSON.Field("CACert", .string(try authority.decodeString("CACert")))]))
    }
    return authorities.isEmpty ? "" : JSON.array(authorities).text
  }
}
