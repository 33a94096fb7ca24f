import Engine
import EngineTypes
import SimBase
import SwarmNode

extension VolumeCall {
  /// Executes the volume call on the engine, or returns an operation if it may concern a cluster volume.
  ///
  /// Source: moby/moby `daemon/server/router/volume/volume_routes.go`, `daemon/volume/service/service.go`.
  func resolve(
    on node: inout SwarmNode, at now: Instant
  ) throws(APIError) -> CallOutcome {
    switch self {
    case .list(let filters, let knowsSwarm):
      let volumes = try VolumeCall.matchingVolumes(filters, node.engine)
      if knowsSwarm && node.swarmStatus == .manager { return .operation(VolumeOperation(.list(volumes))) }
      return .answer(.volumes(volumes, [], warnings: []))
    case .inspect(let name, let knowsSwarm):
      if knowsSwarm && node.swarmStatus == .manager && !node.engine.has(volume: name) {
        return .operation(VolumeOperation(.inspect(name)))
      }
      let volume = try withAPIError { () throws(EngineError) in try node.engine.findVolume(name) }
      return .answer(.json { writer in writer.object { $0.writeVolume(volume) } })
    case .create(let request):
      if let spec = request.cluster { return .operation(VolumeOperation(.create(spec))) }
      let volume = try node.callEngine(at: now) { engine, out throws(EngineError) in
        try engine.createVolume(
          request.name, driver: request.driver.isEmpty ? "local" : request.driver, labels: request.labels,
          options: request.options,
          at: now, into: &out)
      }
      return .answer(.json(201) { writer in writer.object { $0.writeVolume(volume) } })
    case .update(let term, let version, let availability):
      if node.swarmStatus != .manager {
        throw APIError(.unavailable, "volume update only valid for cluster volumes, but swarm is unavailable")
      }
      return .operation(
        VolumeOperation(.update(term, version: try Query.version(version, of: "swarm object"), availability)))
    case .remove(let name, let force, let knowsSwarm):
      let asksSwarm = knowsSwarm && node.swarmStatus == .manager
      if asksSwarm && !force && !node.engine.has(volume: name) {
        return .operation(VolumeOperation(.remove(name, force: false)))
      }
      try node.callEngine(at: now) { engine, out throws(EngineError) in
        try engine.removeVolume(name, force: force, at: now, into: &out)
      }
      // A forced local removal does not reveal whether the volume existed, so the swarm is asked too.
      if asksSwarm && force { return .operation(VolumeOperation(.remove(name, force: true))) }
      return .answer(.empty(204))
    case .prune(let filters): return .answer(try VolumeCall.prune(filters, on: &node, at: now))
    }
  }

  private static func matchingVolumes(_ filters: FilterArguments, _ engine: Engine) throws(APIError) -> [Volume] {
    try filters.validate("dangling", "name", "driver", "label")
    let isDangling = try filters.flag("dangling")
    return engine.volumes.filter { volume in
      if let isDangling, isDangling != engine.containerIDs(ofVolume: volume.name).isEmpty { return false }
      return filters.matches("name", volume.name) && filters.matchesExactly("driver", volume.driver)
        && filters.hasLabels("label", volume.labels ?? [:])
    }
  }

  private static func prune(
    _ filters: FilterArguments, on node: inout SwarmNode, at now: Instant
  ) throws(APIError) -> EngineAnswer {
    try filters.validate("label", "label!", "all")
    let all: Bool
    do { all = try filters.flag("all") ?? false } catch {
      let word = filters["all"].first ?? ""
      throw APIError(error.cause, "invalid filter 'all': strconv.ParseBool: parsing \(word.goQuoted): invalid syntax")
    }
    var removed: [String] = []
    var reclaimed: UInt64 = 0
    for usage in node.engine.diskUsage.volumes where usage.users == 0 {
      let volume = usage.volume
      let labels = usage.volume.labels ?? [:]
      if !all && !volume.isAnonymous || !filters.hasLabels("label", labels) || !filters.lacksLabels(labels) { continue }
      try node.callEngine(at: now) { engine, out throws(EngineError) in
        try engine.removeVolume(volume.name, at: now, into: &out)
      }
      removed.append(volume.name)
      reclaimed += usage.size
    }
    return .json { writer in
      writer.object { writer in
        writer.field("VolumesDeleted", removed)
        writer.field("SpaceReclaimed", reclaimed)
      }
    }
  }
}

extension JSONWriter {
  /// Writes the fields of a local volume. Source: moby/moby `api/types/volume/volume.go`.
  mutating func writeVolume(_ volume: Volume) {
    field("CreatedAt") { $0.date(volume.created, as: .quotedSeconds) }
    field("Driver", volume.driver)
    if let labels = volume.labels { field("Labels", labels) } else { null("Labels") }
    field("Mountpoint", volume.mountpoint)
    field("Name", volume.name)
    if let options = volume.options { field("Options", options) } else { null("Options") }
    field("Scope", "local")
  }
}
