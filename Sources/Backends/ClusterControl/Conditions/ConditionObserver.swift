import EngineTypes
import Harm
import OSSupport
import SimBase
import SwarmModel
import Timeline

/// Finds out whether a condition is true in a lab at this moment.
package struct ConditionObserver {
  package struct Observation {
    package let holds: Bool
    /// A clause that says what the lab has shown.
    package let finding: String
    /// The gaps of the services whose state it rests on.
    package var gaps: [Gap] = []
  }

  private struct Request {
    let name: String
    let url: String
    var hostHeader: String?
  }

  private static var withoutManager: Observation {
    Observation(holds: false, finding: "no manager is running to name the swarm's services")
  }

  private let condition: SwarmCondition
  private let perform: (ControlCommand) throws -> ControlReply
  /// The lab's state when the observer was made, whose leader a new one differs from.
  private let firstCensus: SwarmCensus
  package private(set) var census: SwarmCensus
  package var gapQuery: GapQuery?

  package init(of condition: SwarmCondition, performingBy perform: @escaping (ControlCommand) throws -> ControlReply)
    throws
  {
    try Self.requireObservable(condition)
    self.condition = condition
    self.perform = perform
    firstCensus = try Self.takeCensus(by: perform)
    census = firstCensus
  }

  /// Throws for a condition that only an experiment measures, and for a request that is not plain HTTP.
  package static func requireObservable(_ condition: SwarmCondition) throws(LabError) {
    if let entry = condition.entryPoint, entry.contains("://"), !entry.hasPrefix("http://") {
      throw .malformed("'\(condition.words)' can send only plain HTTP: name a port, or a URL with http://.")
    }
    switch condition.test {
    case .leader, .noLeader, .newLeader, .quorum, .noQuorum, .recovered, .updating, .updated, .rolledBack,
      .fullStrength, .requestsSucceed, .requestsFail, .count(.replicas, _), .count(.containers, _):
      return
    case .dataKept, .writesSucceed, .writesFail, .check, .count(.replacedTasks, _), .count(.lostRequests, _),
      .count(.lostWrites, _):
      throw .malformed(
        "only an experiment measures '\(condition.words)': claim it with `swarmlab experiment --expect`.")
    }
  }

  private static func takeCensus(by perform: (ControlCommand) throws -> ControlReply) throws -> SwarmCensus {
    guard case .census(let census) = try perform(.census) else { preconditionFailure("a census has no other reply") }
    return census
  }

  package mutating func observe() throws -> Observation {
    census = try Self.takeCensus(by: perform)
    let leadership: String = census.leader.map { "\($0) is the leader" } ?? "the swarm has no leader"
    switch condition.test {
    case .leader: return Observation(holds: census.leader != nil, finding: leadership)
    case .noLeader: return Observation(holds: census.leader == nil, finding: leadership)
    case .newLeader: return Observation(holds: ![nil, firstCensus.leader].contains(census.leader), finding: leadership)
    case .quorum, .noQuorum:
      let finding: String = "the managers have \(census.hasQuorum ? "a" : "no") quorum"
      return Observation(holds: census.hasQuorum == (condition.test == .quorum), finding: finding)
    case .recovered where census.leader == nil: return Observation(holds: false, finding: leadership)
    case .requestsSucceed, .requestsFail: return try observeRequests()
    case _ where !census.knowsServices: return Self.withoutManager
    default: return observeServices()
    }
  }

  // MARK: Services

  /// A stack's service may be named without its stack.
  private func services(named name: String) -> [SwarmCensus.Service] {
    let exact: [SwarmCensus.Service] = census.services.filter { $0.name == name }
    return exact.isEmpty ? census.services.filter { $0.name.hasSuffix("_" + name) } : exact
  }

  private func observeServices() -> Observation {
    let found: [SwarmCensus.Service] = condition.service.map(services(named:)) ?? census.services
    if let name = condition.service, found.count > 1 {
      return Observation(holds: false, finding: "\(name) could be \(found.map(\.name).joined(separator: " or "))")
    }
    if found.isEmpty {
      var holds: Bool = condition.test == .recovered
      if case .count(_, let range) = condition.test { holds = range.contains(0) }
      let others: String = census.services.isEmpty ? "" : ", only " + census.services.prefix(10).map(\.name).englishList
      return Observation(holds: holds, finding: "there is no service \(condition.service ?? "at all")" + others)
    }
    let isAboutAny: Bool = if case .updating = condition.test { true } else { false }
    let wrong: [SwarmCensus.Service] = found.filter { !meetsCondition($0, among: found) }
    let holds: Bool = isAboutAny ? wrong.count < found.count : wrong.isEmpty
    // No gap is the reason why a service has the wrong number of replicas, unless its tasks fail.
    let gaps: [Gap] = (holds ? found : wrong).flatMap(\.gaps).map(\.onlyHidingFailure)
    let finding: String = (holds ? found : wrong).prefix(5).map(describe).joined(separator: "; ")
    return Observation(holds: holds, finding: finding, gaps: gaps)
  }

  private func meetsCondition(_ service: SwarmCensus.Service, among all: [SwarmCensus.Service]) -> Bool {
    func hasUpdate(_ state: UpdateState) -> Bool {
      service.update == state || service.update == .unknown && all.contains { $0.update == state }
    }
    let isUpdating: Bool = [.updating, .rollbackStarted].contains(service.update)
    return switch condition.test {
    case .updating: isUpdating
    case .updated: hasUpdate(.completed)
    case .rolledBack: service.update == .rollbackCompleted || all.contains { $0.update == .rollbackCompleted }
    case .count(.containers, let range): range.contains(service.containerCount)
    case .count(_, let range): range.contains(service.serving)
    case .recovered: service.serving >= service.desired && !isUpdating && !service.isStarting
    default: service.serving >= service.desired
    }
  }

  private func describe(_ service: SwarmCensus.Service) -> String {
    switch condition.test {
    case .updating, .updated, .rolledBack:
      service.update == .unknown
        ? "\(service.name) has had no update"
        : "the update of \(service.name) is in the state \(service.update.apiName)"
    case .count(.containers, _): "\(service.name) has \(formatCount(service.containerCount, noun: "container"))"
    default: "\(service.name) has \(service.serving) of \(formatCount(service.desired, noun: "replica")) serving"
    }
  }

  // MARK: Requests

  /// An entry point is a port, a service, a node or a host name, with or without a port and a path.
  private var requests: [Request] {
    let text: Substring = (condition.entryPoint ?? "").trimmingPrefix("port ").trimmingPrefix("http://")
    let place: [String] = text.prefix { $0 != "/" }.split(separator: ":").map(String.init)
    let path: Substring = text.drop { $0 != "/" }
    let port: Int? = place.last.flatMap { Int($0) }
    let name: String? = place.first.flatMap { Int($0) == nil ? $0 : nil }
    let owners: [SwarmCensus.Service] = name.map(services(named:)) ?? census.services
    if let name, owners.isEmpty {
      let isAddress: Bool = IPv4Address(name) != nil && !name.hasPrefix("127.")
      let node: String = isAddress || census.nodeNames.contains(name) ? name : census.entryNode
      return [Request(name: String(text), url: "\(node):\(port ?? 80)\(path)", hostHeader: name)]
    }
    var entries = owners.flatMap(\.entries).filter { port == nil || $0.port == port }
    // A plain container may publish the port.
    if entries.isEmpty, name == nil, let port { entries = [(port, census.entryNode)] }
    return entries.map { Request(name: "port \($0.port)\(path)", url: "\($0.node):\($0.port)\(path)") }
  }

  private func observeRequests() throws -> Observation {
    let expectsSuccess: Bool = condition.test == .requestsSucceed(entryPoint: condition.entryPoint)
    if census.entryNode.isEmpty { return Observation(holds: !expectsSuccess, finding: "no node is running") }
    // Without a port, the name may be a service's.
    if !census.knowsServices, condition.entryPoint?.contains(/(^|[ :])\d+(\/|$)/) != true { return Self.withoutManager }
    let requests: [Request] = requests
    if requests.isEmpty { return Observation(holds: false, finding: "no such TCP port is published") }
    var failures: [String] = []
    for request in requests {
      var words: [String] = ["curl", "--silent", "--fail", "--max-time", "5", "--output", "/dev/null"]
      words += (request.hostHeader.map { ["--header", "Host: " + $0] } ?? []) + ["http://" + request.url]
      let status: Int = try perform(.tool(words, at: .laptop, for: gapQuery)).exitStatus ?? 1
      if status != 0 { failures.append("a request to \(request.name) \(Self.describeFailure(ofCurl: status))") }
    }
    let finding: String = failures.isEmpty ? "every request has an answer" : failures.joined(separator: "; ")
    return Observation(holds: failures.isEmpty == expectsSuccess, finding: finding)
  }

  /// Source: libcurl-errors(3).
  private static func describeFailure(ofCurl status: Int) -> String {
    switch status {
    case 7: "gets no connection"
    case 22: "gets a status of 400 or more"
    case 28: "times out"
    default: "gets no HTTP answer"
    }
  }
}
