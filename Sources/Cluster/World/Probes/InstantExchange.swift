import Engine
import SimBase
import SimKernel
import SimSockets
import SwarmNode

/// Traffic that takes no virtual time on a link without injected delay or loss: a probe's request with all that it sets
/// off, or a read-only health check's connections within its container.
///
/// The exchange runs to its end before any other event, and draws no random latency. It can therefore be left out
/// without moving anything else. Whatever has to wait, such as a retransmission, continues as ordinary traffic.
struct InstantExchange: Sendable {
  let instant: Instant
  /// The probe's request, as it is at this point of its path; nil for a health check.
  var probeRequest: ProbeRequest?

  /// The most events of an exchange. A longer one, such as a proxy's request to itself, continues as ordinary traffic.
  static let eventLimit: Int = 20_000

  init(at instant: Instant, probeRequest: ProbeRequest? = nil) {
    self.instant = instant
    self.probeRequest = probeRequest
  }
}

extension ApplicationTrafficState {
  /// Schedules a traffic event. One that is due within the current instant exchange bypasses the world's queue.
  mutating func scheduleEvent(_ event: TrafficEvent, at instant: Instant) {
    if let exchange, exchange.instant == instant { return instantEvents.append((event, exchange)) }
    if let trace = probeTrace { probeTrace?.resumesAt = earliest(trace.resumesAt, instant) }
    schedule.append((event, instant))
  }

  /// Returns the backend that a load balancer chooses for the current probe request; nil for any other traffic.
  mutating func chooseBackendForProbe(among count: Int) -> Int? {
    guard count > 0, var request = exchange?.probeRequest else { return nil }
    let index = request.backendIndex(among: count)
    request.passLoadBalancer(backendCount: count)
    exchange?.probeRequest = request
    var period: Int?
    if let known = probeTrace?.period, let own = request.period {
      period = ProbeOutcomeCycle.leastCommonMultiple(known, own)
    }
    probeTrace?.period = period.flatMap { $0 <= ProbeRequest.longestPeriod ? $0 : nil }
    return index
  }

  /// Records that the current probe request, if there is one, depends on an element.
  mutating func recordUse(of element: @autoclosure () -> PathElement) {
    if probeTrace != nil { probeTrace?.elements.append(element()) }
  }
}

extension World {
  /// Handles the events of the instant exchanges that have begun, and those that they set off.
  mutating func finishInstantExchanges() {
    var index = 0
    while index < traffic.instantEvents.count {
      let (event, exchange) = traffic.instantEvents[index]
      traffic.exchange = index < InstantExchange.eventLimit ? exchange : nil
      index += 1
      handleTrafficEvent(event, cause: 0)
    }
    traffic.instantEvents.removeAll(keepingCapacity: true)
    traffic.exchange = nil
  }

  /// Returns the exchange that an action belongs to while a read-only health check runs on its node. Returns nil if the
  /// action leaves the container.
  func healthCheckExchange(for request: NetworkProgramRequest, on host: HostID) -> InstantExchange? {
    if traffic.instantEvents.count >= InstantExchange.eventLimit { return nil }
    guard case .order(_, let id, let action) = request else { return InstantExchange(at: now) }
    let staysInContainer =
      switch action {
      case .resolve(let question):
        question.kind == .host
          && (question.name == "localhost" || question.name == self[host].engine.container(id)?.hostname)
      case .dial(_, let target, _):
        target.ip.isLoopback || self[host].engine.container(id)?.endpoints.contains { $0.address == target.ip } == true
      case .ask, .echo: false
      default: true
      }
    return staysInContainer ? InstantExchange(at: now) : nil
  }

  /// Returns whether traffic crosses a path in no time, because it belongs to an instant exchange.
  func isInstant(_ path: NetworkPath) -> Bool {
    guard traffic.exchange != nil else { return false }
    if faults.active.isEmpty { return true }
    if !serviceLinkQuality(of: path).isHealthy { return false }
    func isUnimpaired(_ host: HostID) -> Bool {
      network.addedLatency(at: host) == .zero && network.lossPercent(at: host) == 0
    }
    return path.legs.allSatisfy { linkQuality(between: $0.from, and: $0.to) == (.zero, 0) }
      && (path.entrance.map { isUnimpaired($0.to) } ?? true)
  }
}
