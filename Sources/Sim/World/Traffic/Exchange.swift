import Engine
import SimBase
import SimKernel
import SimSockets

/// A request and what came of it, as somebody sees it who listens on the cable.
public struct Exchange: Sendable {
  /// What came of it.
  public enum Outcome: String, Sendable {
    /// An answer has begun to arrive.
    case answered
    /// The answer is HTTP's word for a server's error.
    case error
    /// Nobody listens there.
    case refused
    /// The connection ended before the answer.
    case reset
    /// The caller has given up waiting.
    case unanswered
  }

  /// Where the caller stands.
  public let origin: Origin
  /// What he has called.
  public let target: SocketAddress
  /// The container that it was handed to; nil where there was none.
  public let answerer: (host: HostID, container: ContainerID)?
  /// What came of it.
  public let outcome: Outcome
}

extension World {
  /// Notes what a caller hears, if that settles a request.
  mutating func sight(_ event: NetEvent, on id: FlowID, _ flow: Flow) {
    switch event {
    case .received(_, let bytes):
      let isError = bytes.starts(with: "HTTP/1.".utf8) && bytes.dropFirst(9).first == UInt8(ascii: "5")
      settle(id, flow, as: isError ? .error : .answered)
    case .failed(_, let failure): settle(id, flow, as: failure == .refused ? .refused : .unanswered)
    case .reset, .finished: settle(id, flow, as: .reset)
    default: break
    }
  }

  /// Notes the outcome of what a caller waits for, if he does.
  mutating func settle(_ id: FlowID, _ flow: Flow, as outcome: Exchange.Outcome) {
    guard flow.awaitsAnswer || !flow.isOpen else { return }
    traffic.flows.update(id) { $0.awaitsAnswer = false }
    let listener = flow.listener.flatMap { listener in listener.container.map { (listener.host, $0) } }
    let answerer = flow.isOpen ? listener : flow.missed ?? listener
    traffic.sightings.append(
      .exchanged(Exchange(origin: standing(flow.origin), target: flow.target, answerer: answerer, outcome: outcome)))
  }

  /// Remembers to whom a knock that has not got through was dealt.
  mutating func noteMiss(of id: FlowID) {
    guard case .dealt(_, let container, let host)? = traffic.sightings.last else { return }
    traffic.flows.update(id) { $0.missed = (host, container) }
  }
}
