import EngineTypes
import SimBase
import SwarmModel

extension ServiceSpec {
  /// Decodes a service spec and normalises it as Docker does. An omitted field gets its default value, except for
  /// fields that `docker service inspect` also omits. Network names are kept as the client gave them.
  ///
  /// **Differs from Docker:** plugin services are not supported.
  ///
  /// Source: moby/moby `daemon/cluster/convert/service.go`, `daemon/server/router/swarm/helpers.go`.
  init(_ json: JSON, version: APIVersion) throws(JSONDecodingError) {
    let fields = try JSONObjectDecoder(json, goType: "swarm.ServiceSpec")
    self.init()
    annotations = try Annotations(fields)
    let template = try fields.nestedObject("TaskTemplate", goType: "TaskSpec") ?? .emptyObject(goType: "TaskSpec")
    task = try TaskSpec(template, version: version)
    for network in try fields.nestedObjects("Networks", goType: "NetworkAttachmentConfig") {
      networks.append(try NetworkAttachmentConfig(network))
    }
    update = try fields.nestedObject("UpdateConfig", goType: "UpdateConfig").map { fields throws(JSONDecodingError) in
      try UpdateConfig(fields)
    }
    rollback = try fields.nestedObject("RollbackConfig", goType: "UpdateConfig").map {
      fields throws(JSONDecodingError) in
      try UpdateConfig(fields)
    }
    endpoint = try fields.nestedObject("EndpointSpec", goType: "EndpointSpec").map { fields throws(JSONDecodingError) in
      try EndpointSpec(fields)
    }
    mode = try ServiceMode(fields.nestedObject("Mode", goType: "ServiceMode"), version: version)
  }

  /// Decodes a spec for a tool that examines it. Of a spec that a manager would refuse, only the name and the image are
  /// kept; the refusal is reported when the spec is sent.
  package init(examining json: JSON) {
    if let spec = try? ServiceSpec(json, version: EngineVersion.newest.release.newestAPI) {
      self = spec
      return
    }
    self.init()
    annotations.name = json["Name"].string ?? ""
    var container = ContainerSpec()
    container.image = json["TaskTemplate"]["ContainerSpec"]["Image"].string ?? ""
    task.runtime = .container(container)
  }
}

extension Annotations {
  /// Decodes the `Name` and `Labels` fields of the enclosing object.
  init(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    self.init(name: try fields.decodeString("Name"), labels: try fields.decodeStringMap("Labels"))
  }
}

extension ServiceMode {
  /// Decodes a service mode; the default is one replica.
  fileprivate init(_ fields: JSONObjectDecoder?, version: APIVersion) throws(JSONDecodingError) {
    self = .replicated(replicas: 1)
    guard let fields else { return }
    let allowsJobs = version >= APIVersion("1.41")
    var modes: [ServiceMode] = []
    if try fields.nestedObject("Global") != nil { modes.append(.global) }
    if allowsJobs, try fields.nestedObject("GlobalJob") != nil { modes.append(.globalJob) }
    if allowsJobs, let job = try fields.nestedObject("ReplicatedJob", goType: "ReplicatedJob") {
      let maxConcurrent = try job.decodeOptionalUInt("MaxConcurrent") ?? 1
      let total = try job.decodeOptionalUInt("TotalCompletions") ?? maxConcurrent
      modes.append(.replicatedJob(maxConcurrent: maxConcurrent, totalCompletions: total))
    }
    if let replicated = try fields.nestedObject("Replicated", goType: "ReplicatedService") {
      modes.append(.replicated(replicas: try replicated.decodeOptionalUInt("Replicas") ?? 1))
    }
    if modes.count > 1 { throw .conversion("must specify only one service mode") }
    if let mode = modes.first { self = mode }
  }
}

extension UpdateConfig {
  /// Decodes the settings of an update or a rollback.
  fileprivate init(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    self.init()
    parallelism = try fields.decodeUInt("Parallelism")
    delay = try fields.decodeDuration("Delay")
    let watched = try fields.decodeDuration("Monitor")
    monitor = watched == .zero ? nil : watched
    maxFailureRatio = try fields.decodeFloat("MaxFailureRatio")
    switch try fields.decodeString("FailureAction") {
    case "", "pause": failureAction = .pause
    case "continue": failureAction = .continue
    case "rollback": failureAction = .rollback
    case let word: throw .conversion("unrecognized update failure action \(word)")
    }
    switch try fields.decodeString("Order") {
    case "", "stop-first": order = .stopFirst
    case "start-first": order = .startFirst
    case let word: throw .conversion("unrecognized update order \(word)")
    }
  }
}

extension EndpointSpec {
  /// Decodes a service's resolution mode and published ports.
  fileprivate init(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    self.init()
    switch try fields.decodeString("Mode", as: "swarm.ResolutionMode") {
    case "", "vip": mode = .vip
    case "dnsrr": mode = .dnsrr
    case let word: throw .conversion("invalid resolution mode: \(word.goQuoted)")
    }
    for port in try fields.nestedObjects("Ports", goType: "PortConfig") { ports.append(try PortConfig(port)) }
  }
}

extension PortConfig {
  /// Decodes a published port. An unknown protocol or publish mode falls back to the default.
  fileprivate init(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    self.init()
    name = try fields.decodeString("Name")
    switch try fields.decodeString("Protocol").lowercased() {
    case "udp": `protocol` = .udp
    case "sctp": `protocol` = .sctp
    default: `protocol` = .tcp
    }
    targetPort = try fields.decodeUInt32("TargetPort")
    publishedPort = try fields.decodeUInt32("PublishedPort")
    mode = try fields.decodeString("PublishMode").lowercased() == "host" ? .host : .ingress
  }
}

extension NetworkAttachmentConfig {
  /// Decodes a network attachment.
  init(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    self.init()
    target = try fields.decodeString("Target")
    aliases = try fields.decodeStrings("Aliases")
    driverOptions = try fields.decodeStringMap("DriverOpts")
  }
}
