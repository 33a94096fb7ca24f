import EngineTypes
import HTTP
import LabStore
import NIOCore
import RealContainers

extension LabServer {
  /// Responds with what an experiment needs to know about a running lab. The lab does not change.
  func handleSampleRequest(body: JSON, from connection: HTTPConnection) {
    guard let sampler, !isWithholding else {
      return sendErrorResponse(
        to: connection, status: 409, message: "only a lab in the background, outside a challenge, can be sampled")
    }
    guard let real else {
      return connection.sendResponse(EngineResponse(status: 200), body: sampler(body, world.simulation, [:]))
    }
    let activities = loop.makeFutureWithTask { await real.collectActivities() }
    activities.assumeIsolated().whenSuccess { [self] activities in
      guard connection.isWaiting else { return }
      connection.sendResponse(EngineResponse(status: 200), body: sampler(body, world.simulation, activities))
    }
  }
}
