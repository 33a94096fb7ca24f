import Engine
import LabStore
import NIOCore
import SimBase

/// Records when a real container begins to listen, and where it connects.
struct ContainerActivityRecorder {
  private let startedAt: NIODeadline = .now()
  private var activity: RealContainerActivity = RealContainerActivity()

  /// The most destinations that are kept. Outside an experiment, nobody collects them.
  private static let destinationLimit: Int = 256

  mutating func record(_ destination: RealContainerActivity.Destination) {
    if activity.destinations.count < Self.destinationLimit { activity.destinations.insert(destination) }
  }

  mutating func record(listeningPorts: [UInt16]) {
    for port in listeningPorts where !activity.listenDelays.contains(port) {
      activity.listenDelays[port] = .nanoseconds((NIODeadline.now() - startedAt).nanoseconds)
    }
  }

  /// Returns the activity, and forgets its destinations.
  mutating func collect() -> RealContainerActivity {
    defer { activity.destinations = [] }
    return activity
  }
}

extension RealContainerRuntime {
  /// Returns the network activity of each running container.
  package func collectActivities() -> [ContainerID: RealContainerActivity] {
    containers.compactMapValues { $0.sidecar?.collectActivity() }
  }
}
