import Engine
import EngineTypes
import SimBase
import SimSockets
import Workloads

/// Selects the containers that `docker ps` lists, newest first.
///
/// Source: moby/moby `daemon/list.go`.
struct ContainerListFilter {
  private let engine: Engine
  private let request: ContainerListOptions
  private let filters: FilterArguments
  private let exitCodes: [Int32]
  private let ancestors: [ImageID]
  private let before: ContainerID?
  private let since: ContainerID?

  init(_ request: ContainerListOptions, _ engine: Engine) throws(APIError) {
    self.request = request
    self.engine = engine
    let filters = request.filters
    self.filters = filters
    var codes: [Int32] = []
    for text in filters["exited"] {
      switch GoNumberParser.parseInt(text) {
      case .success(let code): codes.append(Int32(truncatingIfNeeded: code))
      case .failure(let failure):
        throw APIError(
          .invalidParameter,
          "invalid filter 'exited=\(text)': \(failure.goErrorMessage(functionName: "Atoi", input: text))")
      }
    }
    exitCodes = codes
    ancestors = filters["ancestor"].compactMap { try? engine.findImage($0).id }
    before = try ContainerListFilter.findContainerID(named: filters["before"].last, on: engine)
    since = try ContainerListFilter.findContainerID(named: filters["since"].last, on: engine)
    for name in ["expose", "publish"] {
      try ContainerListFilter.validatePortFilter(values: filters[name], filterName: name)
    }
    if let text = filters["is-task"].first, !["true", "1", "false", "0"].contains(text) {
      throw APIError(.invalidParameter, "invalid filter 'is-task=[\(text)]'")
    }
  }

  /// Rejects filter values that are not a port or a port range.
  private static func validatePortFilter(values texts: [String], filterName name: String) throws(APIError) {
    for text in texts {
      for end in text.prefix(while: { $0 != "/" }).split(separator: "-", omittingEmptySubsequences: false) {
        let failure: GoNumberParser.ParseError
        switch GoNumberParser.parseUInt(String(end)) {
        case .success(let number) where number <= 65535: continue
        case .success: failure = .range
        case .failure(let found): failure = found
        }
        throw APIError(
          .system,
          "error while looking up for \(name) \(text): \(failure.goErrorMessage(functionName: "ParseUint", input: String(end)))"
        )
      }
    }
  }

  private static func findContainerID(named name: String?, on engine: Engine) throws(APIError) -> ContainerID? {
    guard let name else { return nil }
    return try rethrowingAsAPIError { () throws(EngineError) in try engine.container(.typed(name)).id }
  }

  /// The matching containers.
  var containers: [Container] {
    var found: [Container] = []
    var isPastBefore = before == nil
    for container in engine.containers.reversed() {
      if container.id == since { break }
      if !isPastBefore {
        isPastBefore = container.id == before
        continue
      }
      if request.limit > 0 && found.count == request.limit { break }
      if matchesFilters(container) { found.append(container) }
    }
    return found
  }

  private func matchesFilters(_ container: Container) -> Bool {
    let showsAll = request.all || request.limit > 0 || filters.hasFilter(named: "status")
    if !container.state.isRunning && !showsAll { return false }
    return filters.matchesExactly(filter: "status", text: container.state.status.text)
      && filters.matchesExactly(filter: "health", text: container.health?.status.text ?? "none")
      && filters.matchesExactlyOrByRegex(filter: "id", text: container.id.description) && matchesNameFilter(container)
      && matchesExitedFilter(container)
      && (!filters.hasFilter(named: "ancestor") || ancestors.contains(container.image))
      && filters.matchesLabels(filter: "label", labels: container.labels) && matchesNetworkFilter(container)
      && matchesVolumeFilter(container)
      && matchesPorts(filter: "expose", ports: container.config.value.exposedPorts)
      && matchesPorts(
        filter: "publish", ports: container.boundPorts.map { ContainerPort($0.hostPort, $0.port.transport) })
      && matchesIsTaskFilter(container)
  }

  private func matchesNameFilter(_ container: Container) -> Bool {
    filters.matchesExactlyOrByRegex(filter: "name", text: container.name)
      || filters.matchesExactlyOrByRegex(filter: "name", text: "/" + container.name)
  }

  private func matchesExitedFilter(_ container: Container) -> Bool {
    exitCodes.isEmpty
      || !container.state.isRunning && container.state.startedAt != nil && exitCodes.contains(container.state.exitCode)
  }

  private func matchesNetworkFilter(_ container: Container) -> Bool {
    let wanted = filters["network"]
    if wanted.isEmpty { return true }
    return ContainerResponseModel(container: container, engine: engine, now: .zero).networkEndpoints.contains {
      networkEndpoint in
      wanted.contains { $0 == networkEndpoint.name || networkEndpoint.networkID.hasPrefix($0) }
    }
  }

  private func matchesVolumeFilter(_ container: Container) -> Bool {
    let wanted = filters["volume"]
    return wanted.isEmpty || container.mounts.contains { wanted.contains($0.target) || wanted.contains($0.source) }
  }

  private func matchesIsTaskFilter(_ container: Container) -> Bool {
    guard let word = filters["is-task"].first else { return true }
    return ["true", "1"].contains(word) == (container.task != nil)
  }

  /// Returns whether the ports match the named filter, whose values are ports (`80`, `80/udp`) or ranges (`8000-8080`).
  private func matchesPorts(filter name: String, ports: [ContainerPort]) -> Bool {
    let wanted = filters[name]
    return wanted.isEmpty
      || wanted.contains { text in
        let parts = text.split(separator: "/", omittingEmptySubsequences: false)
        let ends = parts[0].split(separator: "-").compactMap { UInt16($0) }
        let transport = parts.count > 1 ? String(parts[1]) : "tcp"
        guard let low = ends.first, let high = ends.last, low <= high else { return false }
        return ports.contains { low...high ~= $0.number && $0.transport.name == transport }
      }
  }
}
