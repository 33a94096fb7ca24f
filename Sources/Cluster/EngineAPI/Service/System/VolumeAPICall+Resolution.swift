import Engine
import EngineTypes
import SimBase
import SwarmNode

extension VolumeAPICall {
  /// Executes the volume call on the engine, or returns an operation if it may concern a cluster volume.
  ///
  /// Source: moby/moby `daemon/server/router/volume/volume_routes.go`, `daemon/volume/service/service.go`.
  func execute(
    on node: inout SwarmNode, at now: Instant
  ) throws(APIError) -> ResponseOrPendingOperation {
    switch self {
    case .list(let filters, let knowsSwarm):
      let volumes = try VolumeAPICall.volumes(matching: filters, on: node.engine)
      if knowsSwarm && node.swarmStatus == .manager { return .operation(ClusterVolumeOperation(.list(volumes))) }
      return .answer(.volumeListResponse(localVolumes: volumes, clusterVolumes: [], warnings: []))
    case .inspect(let name, let knowsSwarm):
      if knowsSwarm && node.swarmStatus == .manager && !node.engine.hasVolume(named: name) {
        return .operation(ClusterVolumeOperation(.inspect(name)))
      }
      let volume = try rethrowingAsAPIError { () throws(EngineError) in try node.engine.findVolume(name) }
      return .answer(.jsonResponse { writer in writer.object { $0.writeVolume(volume) } })
    case .create(let request):
      if let spec = request.cluster { return .operation(ClusterVolumeOperation(.create(spec))) }
      let volume = try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
        try engine.createVolume(
          request.name, driver: request.driver.isEmpty ? "local" : request.driver, labels: request.labels,
          options: request.options,
          at: now, into: &out)
      }
      return .answer(.jsonResponse(201) { writer in writer.object { $0.writeVolume(volume) } })
    case .update(let term, let version, let availability):
      if node.swarmStatus != .manager {
        throw APIError(.unavailable, "volume update only valid for cluster volumes, but swarm is unavailable")
      }
      return .operation(
        ClusterVolumeOperation(
          .update(term, version: try URLQuery.parseObjectVersion(version, objectType: "swarm object"), availability)))
    case .remove(let name, let force, let knowsSwarm):
      let asksSwarm = knowsSwarm && node.swarmStatus == .manager
      if asksSwarm && !force && !node.engine.hasVolume(named: name) {
        return .operation(ClusterVolumeOperation(.remove(name, force: false)))
      }
      try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
        try engine.removeVolume(name, force: force, at: now, into: &out)
      }
      // A forced local removal does not reveal whether the volume existed, so the swarm is asked too.
      if asksSwarm && force { return .operation(ClusterVolumeOperation(.remove(name, force: true))) }
      return .answer(.emptyResponse(204))
    case .prune(let filters): return .answer(try VolumeAPICall.pruneVolumes(filters, on: &node, at: now))
    }
  }

  private static func volumes(matching filters: FilterArguments, on engine: Engine) throws(APIError) -> [Volume] {
    try filters.validateNames("dangling", "name", "driver", "label")
    let isDangling = try filters.parseBool(ofFilter: "dangling")
    return engine.volumes.filter { volume in
      if let isDangling, isDangling != engine.containerIDs(usingVolume: volume.name).isEmpty { return false }
      return filters.matchesExactlyOrByRegex(filter: "name", text: volume.name)
        && filters.matchesExactly(filter: "driver", text: volume.driver)
        && filters.matchesLabels(filter: "label", labels: volume.labels ?? [:])
    }
  }

  private static func pruneVolumes(
    _ filters: FilterArguments, on node: inout SwarmNode, at now: Instant
  ) throws(APIError) -> SimulatedAPIResponse {
    try filters.validateNames("label", "label!", "all")
    let all: Bool
    do { all = try filters.parseBool(ofFilter: "all") ?? false } catch {
      let word = filters["all"].first ?? ""
      throw APIError(error.cause, "invalid filter 'all': strconv.ParseBool: parsing \(word.goQuoted): invalid syntax")
    }
    var removed: [String] = []
    var reclaimed: UInt64 = 0
    for usage in node.engine.diskUsage.volumes where usage.users == 0 {
      let volume = usage.volume
      let labels = usage.volume.labels ?? [:]
      if !all && !volume.isAnonymous || !filters.matchesLabels(filter: "label", labels: labels)
        || !filters.passesNegatedLabelFilter(labels)
      {
        continue
      }
      try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
        try engine.removeVolume(volume.name, at: now, into: &out)
      }
      removed.append(volume.name)
      reclaimed += usage.size
    }
    return .jsonResponse { writer in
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
    field("CreatedAt") { $0.writeDate(volume.created, as: .quotedSeconds) }
    field("Driver", volume.driver)
    if let labels = volume.labels { field("Labels", labels) } else { writeNullField("Labels") }
    field("Mountpoint", volume.mountpoint)
    field("Name", volume.name)
    if let options = volume.options { field("Options", options) } else { writeNullField("Options") }
    field("Scope", "local")
  }
}
