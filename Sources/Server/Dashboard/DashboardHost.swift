import EngineTypes
import HTTP
import LabStore
import NIOCore

/// The lab's server, as the dashboard uses it. All calls are made on its event loop.
package protocol DashboardHost: HTTPService {
  var loop: any EventLoop { get }
  var plan: LabPlan { get }
  var world: ServedWorld { get }
  var limiter: ConnectionLimiter { get }
  /// Virtual seconds per second.
  var speed: Double { get }
  var isPaused: Bool { get }

  /// Runs the world up to the current time.
  func pump()
  /// Answers a request of the control API.
  func handleControlRequest(_ request: EngineRequest, _ connection: HTTPConnection)
}
