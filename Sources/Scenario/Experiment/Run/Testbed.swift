import Control
import EngineTransport
import EngineTypes
import OSSupport
import SimBase
import SimKernel
import World

/// A cluster that an experiment can measure. Its nodes are numbered as in the experiment's plan.
package protocol Testbed: ClusterBackend {
  var faultContext: any FaultContext { get }
  /// How often a census is worth taking.
  var samplingInterval: Duration { get }
  /// Whether any fault so far has stopped, delayed or refused something. True where that cannot be known.
  var haveFaultsHadEffect: Bool { get }
  /// What is in use there and not modelled, a line each.
  var unmodelled: [String] { get }

  /// Why a service lacks replicas, as `explain` says it; nothing on real engines.
  func causes(of service: String) -> [String]
  func inject(_ order: FaultParser.Order) throws(LabError)
  /// What works now, as far as a node can reach it.
  func census(of services: [String], from observer: HostID) -> Census
  /// Begins to send requests from outside to a node's port, until the probe is stopped.
  func startProbe(_ probe: Probe, at entry: HostID) -> any RunningProbe
  /// Returns a function that brings back the present state; nil where time cannot go back.
  func checkpoint() -> (() -> Void)?
}

package protocol RunningProbe: AnyObject {
  /// The requests that were found to be lost since the last call, by their numbers from 0.
  func takeLosses() -> [(number: Int, reason: String)]
  func stop()
}

/// The replicas that really work, whatever the managers believe.
package struct Census: Equatable {
  package struct Service: Equatable {
    /// How many replicas the leader wants; nil where nobody can ask it.
    package var desired: Int?
    package var serving: Int = 0
    /// Tasks that get traffic although their server does not listen yet.
    package var notListening: Int = 0
    package var awaitingHealth: Int = 0

    package init() {}
  }

  /// In the order in which they were asked for.
  package var services: [Service]
  /// The leader, if it has a majority.
  package var leader: HostID?
  package var isUpdating: Bool = false

  package init(services count: Int) { services = Array(repeating: Service(), count: count) }
}

/// Lets a command line of the experiment itself wait in a testbed's time.
final class TestbedWaiter: Waiter {
  private let testbed: any Testbed

  init(_ testbed: any Testbed) { self.testbed = testbed }

  var date: Timestamp { testbed.date }

  func wait(until condition: @escaping () -> Bool) -> Bool {
    testbed.scheduler.wait(atMost: .seconds(60)) { [testbed] in condition() || testbed.failure != nil }
    return condition()
  }

  func sleep(_ duration: Duration) { testbed.scheduler.wait(atMost: duration) { [testbed] in testbed.failure != nil } }
}

extension Testbed {
  func client(at host: HostID) -> BlockingClient {
    let place = LabPlace.node(firstNodeNames[host.index])
    return BlockingClient(TestbedWaiter(self)) { request throws(EngineUnreachable) in try self.open(request, at: place)
    }
  }

  /// Asks a node's engine; throws its refusal.
  @discardableResult
  func call(_ method: String, _ path: String, _ body: JSON? = nil, at host: HostID) throws(ExperimentError) -> JSON {
    let headers = body == nil ? [] : [HTTPHeader("Content-Type", "application/json")]
    let request = EngineRequest(method, "/v1.51" + path, headers: headers, body: Array((body?.text ?? "").utf8))
    let response: EngineResponse
    do { response = try client(at: host).send(request) } catch {
      throw .cannotTell("\(method) \(path): \(error.reason)")
    }
    let answer = (try? JSON.parse(response.body)) ?? .null
    if response.status >= 400 { throw .cannotTell("\(method) \(path): \(answer["message"].string ?? "refused")") }
    return answer
  }

  /// Lets time pass; throws where the user has interrupted the experiment.
  func pass(until instant: Instant) throws(ExperimentError) {
    scheduler.wait(until: instant)
    if let failure { throw .cannotTell("\(failure)") }
  }
}
