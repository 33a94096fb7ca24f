import EngineTypes
import HTTP
import LabStore
import NIOCore

/// What the dashboard needs of the lab's server. All calls are made on its event loop.
package protocol DashboardHost: HTTPService {
  var loop: any EventLoop { get }
  var plan: LabPlan { get }
  var world: ServedWorld { get }
  var limiter: ConnectionLimiter { get }
  /// Virtual seconds per second.
  var speed: Double { get }
  var isPaused: Bool { get }

  /// Brings the world up to the present moment.
  func pump()
  /// Answers a request of the control API.
  func control(_ request: EngineRequest, _ connection: HTTPConnection)
}
