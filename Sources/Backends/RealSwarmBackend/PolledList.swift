import ClusterControl
import EngineTransport
import EngineTypes
import SimBase

/// A list that an experiment asks a real engine for at each sample. While an answer is late, the request stays open and
/// the last answer counts, so that a slow engine does not look like an empty one.
final class PolledList {
  /// The last answer; nil if there is none, or if it was an error.
  private(set) var elements: [JSON]?
  private(set) var hasAnswered: Bool = false
  private var unansweredSince: Instant?
  private var pending: (any InFlightHTTPRequest)?
  private var body: [UInt8] = []

  /// How long an answer may count for, while no later one comes.
  static let maximumAge: Duration = .seconds(30)
  /// How long one sample waits for an answer.
  static let sampleTimeout: Duration = .seconds(2)

  deinit { pending?.close() }

  /// Asks the engine, unless it is still to answer, and waits for a while.
  func refresh(path: String, from engine: RemoteEngine, on backend: RealSwarmBackend, waitingAtMost limit: Duration) {
    unansweredSince = unansweredSince ?? backend.now
    guard let exchange = pending ?? (try? engine.startRequest(EngineRequest("GET", path))) else { return }
    pending = exchange
    backend.scheduler.wait(atMost: limit) { [self] in
      body += exchange.takeBytes()
      return exchange.end != nil || backend.failure != nil
    }
    guard let end = exchange.end else { return }
    if case .success = end {
      elements = (try? JSON.parse(body + exchange.takeBytes()))?.array
      hasAnswered = true
      unansweredSince = nil
    }
    pending = nil
    body = []
  }

  /// Returns whether the engine has been silent for too long. One that refuses connections and has not answered yet is
  /// still starting after a fault.
  func isOutdated(at now: Instant) -> Bool {
    guard let unansweredSince, hasAnswered || pending != nil else { return false }
    return now - unansweredSince >= Self.maximumAge
  }
}
