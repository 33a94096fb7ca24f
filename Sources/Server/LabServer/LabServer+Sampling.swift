import EngineTypes
import HTTP
import LabStore
import NIOCore
import RealContainers

extension LabServer {
  /// Responds with what an experiment needs to know about a lab with real containers. The lab does not change.
  func handleSampleRequest(body: JSON, from connection: HTTPConnection) {
    guard let real, let sampler else {
      return sendErrorResponse(
        to: connection, status: 409, message: "only a lab with real containers, in the background, can be sampled")
    }
    let activities = loop.makeFutureWithTask { await real.collectActivities() }
    activities.assumeIsolated().whenSuccess { [self] activities in
      guard connection.isWaiting else { return }
      connection.sendResponse(EngineResponse(status: 200), body: sampler(body, world.simulation, activities))
    }
  }
}
