import Simulation
import Timeline
import World

/// Records the simulation's timeline for the dashboard. Recording starts at the first call of `fullTimelineFrame`.
extension LabServerSimulation {
  /// Returns a timeline frame that describes the complete state, not just the changes since the previous frame. Starts
  /// timeline recording if it is not running.
  package func fullTimelineFrame() -> TimelineFrame {
    let recorder = simulation.timeline ?? TimelineRecorder(world)
    simulation.timeline = recorder
    return recorder.frameWithAllRows(at: world.now)
  }

  /// Removes and returns the completed frames.
  package func takeCompletedFrames() -> [TimelineFrame] { simulation.timeline?.takeFrames() ?? [] }

  /// Removes and returns all frames up to the current instant.
  package func takeAllFrames() -> [TimelineFrame] {
    let world = simulation.world
    return simulation.timeline?.finishAndTakeFrames(of: world) ?? []
  }

  /// The number of simulation events that must run before the dashboard's timeline changes. It is nil if no change
  /// occurs within the next minute of virtual time.
  package var eventsUntilTimelineChange: Int? {
    (simulation.timeline ?? TimelineRecorder(world)).eventsUntilNextTimelineMarker(in: world)
  }

  /// Starts or stops adding timers and messages to the timeline that is being recorded.
  package func setRecordsProtocol(_ isOn: Bool) {
    let world = simulation.world
    simulation.timeline?.setRecordsProtocol(isOn, in: world)
  }

  /// Removes and returns the timers and messages up to the current instant, thinned out to about `limit` records.
  package func takeProtocolSegments(limit: Int) -> [ProtocolSegment] {
    let now = simulation.now
    return simulation.timeline?.takeProtocolSegments(at: now, limit: limit) ?? []
  }

  package func stopRecordingTimeline() { simulation.timeline = nil }
}
