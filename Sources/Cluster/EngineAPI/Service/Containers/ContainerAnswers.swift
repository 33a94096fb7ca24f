import Engine
import EngineTypes
import Shell
import SimBase
import SwarmNode
import Workloads

// Container requests that are answered immediately. Source: moby/moby `daemon/create.go`, `list.go`, `inspect.go`,
// `top_unix.go`, `changes.go`, `update.go`, `prune.go`.

extension SimulatedAPIResponse {
  static func createContainer(
    named name: String, body json: JSON, namesPlatform: Bool, for version: APIVersion, on node: inout SwarmNode,
    at now: Instant
  ) throws(APIError) -> SimulatedAPIResponse {
    let creation: ContainerCreateRequest
    do { creation = try ContainerCreateRequest(name: name, body: json, for: version) } catch { throw APIError(error) }
    try creation.validateSettings(on: node.engine)
    let spec = namesPlatform ? creation.spec.pinningRealVariant(on: node.engine) : creation.spec
    let id = try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
      try engine.createContainer(spec, at: now, into: &out)
    }
    var warnings = creation.warnings
    if !namesPlatform, let warning = node.engine.platformWarning(for: id) { warnings.append(warning) }
    if let reason = node.engine.reasonForModel(ofRealContainer: id) {
      warnings.append("swarmlab: this container " + reason)
    }
    return .jsonResponse(201) { writer in
      writer.object { writer in
        writer.field("Id", id.description)
        writer.field("Warnings", warnings)
      }
    }
  }

  static func listContainers(
    _ options: ContainerListOptions, on engine: Engine, at now: Instant, for version: APIVersion
  ) throws(APIError)
    -> SimulatedAPIResponse
  {
    let containers = try ContainerListFilter(options, engine).containers
    return .jsonResponse { writer in
      writer.array(containers) { writer, container in
        let view = ContainerResponseModel(container: container, engine: engine, now: now)
        writer.writeContainerSummary(
          view, sizes: options.withSize ? engine.layerAndTotalSizeInBytes(of: container) : nil, for: version)
      }
    }
  }

  static func inspectContainer(
    _ name: String, withSize: Bool, on engine: Engine, at now: Instant, for version: APIVersion
  ) throws(APIError) -> SimulatedAPIResponse {
    let container = try rethrowingAsAPIError { () throws(EngineError) in try engine.container(.typed(name)) }
    var view = ContainerResponseModel(container: container, engine: engine, now: now)
    view.hasShortAlias = version < APIVersion("1.45")
    return .jsonResponse {
      $0.writeContainer(view, sizes: withSize ? engine.layerAndTotalSizeInBytes(of: container) : nil, for: version)
    }
  }

  /// Lists a container's processes, with the `ps` columns that `arguments` select.
  static func listProcesses(
    inContainer name: String, psArguments arguments: String, on node: inout SwarmNode, at now: Instant
  ) throws(APIError) -> SimulatedAPIResponse {
    let container = try rethrowingAsAPIError { () throws(EngineError) in try node.engine.container(.typed(name)) }
    switch container.state.status {
    case .running, .paused: break
    case .restarting: throw APIError(.isRestarting(container.id))
    case .created, .removing, .exited, .dead: throw APIError(.notRunning(container.id))
    }
    let rows = try rethrowingAsAPIError { () throws(EngineError) in try node.engine.processes(of: .id(container.id)) }
    let columns = try PSOutputColumn.parseColumns(arguments)
    node.mutateEngine(at: now) { $0.emitEvent("top", of: container.id, at: now, into: &$1) }
    return .jsonResponse { writer in
      writer.object { writer in
        writer.field("Processes") { writer in
          writer.array(rows) { writer, row in
            writer.array(columns) { $0.writePSColumnValue($1, of: row, containerMainPID: container.state.pid) }
          }
        }
        writer.field("Titles", columns.map(\.rawValue))
      }
    }
  }

  static func listFileChanges(
    inContainer name: String, on node: inout SwarmNode, at now: Instant
  ) throws(APIError) -> SimulatedAPIResponse {
    let changes = try node.mutateEngineThrowingAPIError(at: now) { engine, _ throws(EngineError) in
      try engine.fileChanges(of: .typed(name), at: now)
    }
    return .jsonResponse { writer in
      if changes.isEmpty { return writer.writeRaw("null") }
      writer.array(changes) { writer, change in
        writer.object { writer in
          writer.field("Path", change.path)
          writer.field("Kind", change.kind.rawValue)
        }
      }
    }
  }

  /// Updates a container's limits and restart policy. Omitted settings are left unchanged.
  static func updateContainer(
    _ name: String, body json: JSON, for version: APIVersion, on node: inout SwarmNode, at now: Instant
  ) throws(APIError) -> SimulatedAPIResponse {
    let (wanted, warnings): (HostConfig, [String])
    do throws(JSONDecodingError) {
      let fields = try JSONObjectDecoder(json, goType: "container.UpdateConfig")
      try fields.validateResourceLimits()
      wanted = try HostConfig(fields)
      warnings = try fields.blockIOWeightWarnings()
    } catch {
      throw APIError(error)
    }
    let hasPolicy = !json.field("RestartPolicy").field("Name").isNull && json.field("RestartPolicy").field("Name") != ""
    let liftsProcessLimit = version >= APIVersion("1.40") && json.field("PidsLimit").int.map { $0 <= 0 } ?? false
    let known = try rethrowingAsAPIError { () throws(EngineError) in try node.engine.container(.typed(name)) }
    if let conflict = known.host.value.resourceLimitConflictMessage(forUpdate: wanted) {
      throw APIError(.conflict, "Cannot update container \(known.id): \(conflict)")
    }
    try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
      try engine.updateHostConfig(.typed(name), at: now, into: &out) { host in
        host.mergeResourceLimits(of: wanted, for: version)
        if liftsProcessLimit { host.pidsLimit = nil }
        if hasPolicy { host.restartPolicy = wanted.restartPolicy }
      }
    }
    return .jsonResponse { writer in writer.object { $0.writeNonEmptyArrayOrNull("Warnings", strings: warnings) } }
  }

  static func pruneContainers(
    _ filters: FilterArguments, on node: inout SwarmNode, at now: Instant
  ) throws(APIError) -> SimulatedAPIResponse {
    try filters.validateNames("label", "label!", "until")
    let until = try filters.parseUntilFilter(at: now)
    let admitted = node.engine.containers.filter { container in
      !container.state.isRunning && until.map { container.created < $0 } ?? true
        && filters.matchesLabels(filter: "label", labels: container.labels)
        && filters.passesNegatedLabelFilter(container.labels)
    }
    var removed: [String] = []
    var reclaimed: UInt64 = 0
    for container in admitted {
      let size = node.engine.writableLayerSize(of: container)
      // A container that is starting cannot be removed without force.
      let isGone: Void? = try? node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
        try engine.removeContainer(.id(container.id), at: now, into: &out)
      }
      if isGone == nil { continue }
      removed.append(container.id.description)
      reclaimed += size
    }
    return .jsonResponse { writer in
      writer.object { writer in
        writer.writeNonEmptyArrayOrNull("ContainersDeleted", strings: removed)
        writer.field("SpaceReclaimed", reclaimed)
      }
    }
  }
}

extension APIError {
  /// Converts a body decoding error to an API error.
  init(_ failure: JSONDecodingError) {
    switch failure {
    case .malformed(let text), .conversion(let text): self.init(.invalidParameter, text)
    case .unspecific(let text): self.init(.system, text)
    }
  }
}

extension Engine {
  /// Returns the size in bytes of a container's writable layer, and the total including its image.
  func layerAndTotalSizeInBytes(of container: Container) -> (own: UInt64, all: UInt64) {
    let own = writableLayerSize(of: container)
    let image = (try? findImage("sha256:\(container.image)"))?.size ?? 0
    return (own, own + image)
  }
}

extension HostConfig {
  /// Copies the non-zero resource limits of `other`.
  fileprivate mutating func mergeResourceLimits(of other: HostConfig, for version: APIVersion) {
    func copyField<Value: Equatable>(_ path: WritableKeyPath<HostConfig, Value>, unlessEqualTo blank: Value) {
      if other[keyPath: path] != blank { self[keyPath: path] = other[keyPath: path] }
    }
    copyField(\.cpuShares, unlessEqualTo: 0)
    copyField(\.memory, unlessEqualTo: 0)
    copyField(\.nanoCPUs, unlessEqualTo: 0)
    copyField(\.memoryReservation, unlessEqualTo: 0)
    copyField(\.memorySwap, unlessEqualTo: 0)
    copyField(\.cpuPeriod, unlessEqualTo: 0)
    copyField(\.cpuQuota, unlessEqualTo: 0)
    copyField(\.cpusetCpus, unlessEqualTo: "")
    copyField(\.cpusetMems, unlessEqualTo: "")
    copyField(\.pidsLimit, unlessEqualTo: nil)
    guard version.isAtLeast(minor: 55) else { return }
    copyField(\.blockIO.readBytes, unlessEqualTo: nil)
    copyField(\.blockIO.writtenBytes, unlessEqualTo: nil)
    copyField(\.blockIO.reads, unlessEqualTo: nil)
    copyField(\.blockIO.writes, unlessEqualTo: nil)
  }
}

extension FilterArguments {
  /// Parses the `until` filter, which is an age such as `24h` or a time; nil if the filter is not used.
  func parseUntilFilter(at now: Instant) throws(APIError) -> Instant? {
    let values = self["until"]
    guard let text = values.first else { return nil }
    if values.count > 1 { throw APIError(.invalidParameter, "more than one until filter specified") }
    if let age = Duration(go: text) { return now - age }
    do { return try TimeParameterParser.parseInstant(text) } catch {
      throw APIError(.invalidParameter, "failed to parse value as time or duration: \(text.goQuoted)")
    }
  }
}

/// A `ps` column. The raw value is its heading.
enum PSOutputColumn: String {
  case user = "USER"
  case uid = "UID"
  case pid = "PID"
  case parent = "PPID"
  case load = "C"
  case cpu = "%CPU"
  case memory = "%MEM"
  case virtualSize = "VSZ"
  case residentSize = "RSS"
  case terminal = "TTY"
  case state = "STAT"
  case begun = "STIME"
  case start = "START"
  case time = "TIME"
  case cmd = "CMD"
  case command = "COMMAND"

  /// Returns the columns that `ps` arguments select: `-ef` (the default), `aux`, or an explicit `-o` list.
  static func parseColumns(_ arguments: String) throws(APIError) -> [PSOutputColumn] {
    let arguments = arguments.split(separator: " ").map(String.init)
    // BSD-style options have no dash. One of them is `o`, which takes a list of columns.
    if let first = arguments.first, !first.hasPrefix("-"), let index = first.firstIndex(of: "o") {
      let list = first[first.index(after: index)...].prefix(1)
      if arguments.count == 1 && byName[String(list)] == nil {
        throw APIError(.system, "ps: error: unknown user-defined format specifier \("\(list)".goQuoted)")
      }
    }
    if let index = arguments.firstIndex(where: { $0.hasPrefix("-") && $0.hasSuffix("o") }), index + 1 < arguments.count
    {
      let columns = try arguments[index + 1].split(separator: ",").map { name throws(APIError) in
        guard let column = byName[String(name)] else {
          throw APIError(.system, "Error running ps: exit status 1: error: unknown user-defined format specifier")
        }
        return column
      }
      if !columns.contains(.pid) { throw APIError(.system, "Couldn't find PID field in ps output") }
      return columns
    }
    if arguments.contains(where: { $0.includes("u") && $0.includes("a") }) {
      return [
        .user, .pid, .cpu, .memory, .virtualSize, .residentSize, .terminal, .state, .start, .time, .command,
      ]
    }
    return [.uid, .pid, .parent, .load, .begun, .terminal, .time, .cmd]
  }

  private static let byName: [String: PSOutputColumn] = [
    "user": .user, "uid": .uid, "pid": .pid, "ppid": .parent, "c": .load, "pcpu": .cpu, "%cpu": .cpu,
    "pmem": .memory, "%mem": .memory, "vsz": .virtualSize, "rss": .residentSize, "tty": .terminal, "stat": .state,
    "stime": .begun, "start": .start, "time": .time, "cmd": .cmd, "args": .command, "comm": .command,
    "command": .command,
  ]
}

extension JSONWriter {
  /// Writes one `ps` column of a process. Values that only a real kernel would know are invented.
  fileprivate mutating func writePSColumnValue(
    _ column: PSOutputColumn, of row: ProcessListRow, containerMainPID first: Int
  ) {
    switch column {
    case .user, .uid: writeString(row.machineUser)
    case .pid: writeString(String(row.pid))
    // The parent of the container's first process is the containerd shim.
    case .parent: writeString(String(row.pid == first ? first - 35 : first))
    case .load: writeString("0")
    case .cpu, .memory: writeString("0.0")
    case .virtualSize: writeString("4440")
    case .residentSize: writeString("1664")
    case .terminal: writeString("?")
    case .state: writeString(row.pid == first ? "Ss" : "S")
    case .begun, .start: writeDate(row.started, as: .quotedClock)
    case .time: writeString("00:00:00")
    case .cmd, .command: writeString(row.command)
    }
  }
}
