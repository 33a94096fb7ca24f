import EngineTypes
import SimBase
import SwarmModel

extension TaskSpec {
  /// Decodes a task template. Source: moby/moby `daemon/cluster/convert/service.go`.
  init(_ fields: JSONObjectDecoder, version: APIVersion) throws(JSONDecodingError) {
    self.init()
    resources = try fields.nestedObject("Resources", goType: "ResourceRequirements").map {
      fields throws(JSONDecodingError) in
      try ResourceRequirements(fields, version: version)
    }
    logDriver = try fields.nestedObject("LogDriver", goType: "Driver").map { fields throws(JSONDecodingError) in
      try DriverSpec(fields)
    }
    for network in try fields.nestedObjects("Networks", goType: "NetworkAttachmentConfig") {
      networks.append(try NetworkAttachmentConfig(network))
    }
    forceUpdate = try fields.decodeUInt("ForceUpdate")
    let container = try fields.nestedObject("ContainerSpec", goType: "ContainerSpec")
    switch try fields.decodeString("Runtime", as: "swarm.RuntimeType") {
    case "", "container":
      guard let container else { throw .conversion("mismatched Runtime and *Spec fields") }
      runtime = .container(try ContainerSpec(container, version: version))
    case "plugin" where !fields.hasValue("PluginSpec"): throw .conversion("mismatched Runtime and *Spec fields")
    case "plugin": throw .unspecific("runtime type \"plugin\" only supported in experimental")
    default: throw .conversion("unsupported runtime")
    }
    restart = try fields.nestedObject("RestartPolicy", goType: "RestartPolicy").map {
      fields throws(JSONDecodingError) in
      try RestartPolicy(fields)
    }
    placement = try fields.nestedObject("Placement", goType: "Placement").map { fields throws(JSONDecodingError) in
      try Placement(fields, version: version)
    }
  }
}

extension ResourceRequirements {
  fileprivate init(_ fields: JSONObjectDecoder, version: APIVersion) throws(JSONDecodingError) {
    self.init()
    limits = try fields.nestedObject("Limits", goType: "Limit").map { fields throws(JSONDecodingError) in
      try Resources(fields)
    }
    if version < APIVersion("1.41") { limits?.pids = 0 }
    reservations = try fields.nestedObject("Reservations", goType: "Resources").map {
      fields throws(JSONDecodingError) in
      try Resources(fields)
    }
    reservations?.pids = 0
    guard version.isAtLeast(minor: 52) else { return }
    swapBytes = try fields.decodeOptionalInt("SwapBytes")
    memorySwappiness = try fields.decodeOptionalInt("MemorySwappiness")
    if swapBytes != nil, limits?.memoryBytes ?? 0 == 0 {
      throw .conversion("memory swap provided, but no memory-limit was set")
    }
  }
}

extension Resources {
  fileprivate init(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    self.init()
    nanoCPUs = try fields.decodeInt("NanoCPUs")
    memoryBytes = try fields.decodeInt("MemoryBytes")
    pids = try fields.decodeInt("Pids")
    for resource in try fields.nestedObjects("GenericResources", goType: "GenericResource") {
      if let discrete = try resource.nestedObject("DiscreteResourceSpec", goType: "DiscreteGenericResource") {
        generic.append(.discrete(kind: try discrete.decodeString("Kind"), value: try discrete.decodeInt("Value")))
      } else if let named = try resource.nestedObject("NamedResourceSpec", goType: "NamedGenericResource") {
        generic.append(.named(kind: try named.decodeString("Kind"), value: try named.decodeString("Value")))
      }
    }
  }
}

extension DriverSpec {
  /// Decodes a driver's name and options.
  init(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    self.init(name: try fields.decodeString("Name"), options: try fields.decodeStringMap("Options").orNil)
  }
}

extension RestartPolicy {
  fileprivate init(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    self.init()
    switch try fields.decodeString("Condition") {
    case "", "any": condition = .any
    case "none": condition = .none
    case "on-failure": condition = .onFailure
    case let word: throw .conversion("invalid RestartCondition: \(word.goQuoted)")
    }
    delay = try fields.decodeOptionalDuration("Delay")
    // Absent and 0 are equivalent, so that reading a spec and sending it back replaces no task.
    maxAttempts = try fields.decodeOptionalUInt("MaxAttempts") ?? 0
    window = try fields.decodeOptionalDuration("Window")
  }
}

extension Placement {
  fileprivate init(_ fields: JSONObjectDecoder, version: APIVersion) throws(JSONDecodingError) {
    self.init()
    constraints = try fields.decodeStrings("Constraints")
    for preference in try fields.nestedObjects("Preferences", goType: "PlacementPreference") {
      if let spread = try preference.nestedObject("Spread", goType: "SpreadOver") {
        preferences.append(try spread.decodeString("SpreadDescriptor"))
      }
    }
    if version >= APIVersion("1.40") { maxReplicas = try fields.decodeUInt("MaxReplicas") }
    for platform in try fields.nestedObjects("Platforms", goType: "Platform") {
      platforms.append(
        Platform(architecture: try platform.decodeString("Architecture"), os: try platform.decodeString("OS")))
    }
  }
}
