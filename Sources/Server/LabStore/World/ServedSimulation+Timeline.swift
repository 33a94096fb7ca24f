import Simulation
import Timeline
import World

/// Timeline recording for the dashboard. Nothing is recorded until `fullTimelineFrame` is first called.
extension ServedSimulation {
  /// Returns the full state as of the last frame that was taken, and starts recording if necessary.
  package func fullTimelineFrame() -> TimelineFrame {
    let recorder = simulation.timeline ?? TimelineRecorder(world)
    simulation.timeline = recorder
    return recorder.fullFrame(at: world.now)
  }

  /// Removes and returns the completed frames.
  package func takeCompletedFrames() -> [TimelineFrame] { simulation.timeline?.takeFrames() ?? [] }

  /// Removes and returns all frames up to the current instant.
  package func takeAllFrames() -> [TimelineFrame] {
    let world = simulation.world
    return simulation.timeline?.finishAndTakeFrames(of: world) ?? []
  }

  /// The number of events until the timeline next changes, or nil if it does not change within a virtual minute.
  package var eventsUntilTimelineChange: Int? {
    (simulation.timeline ?? TimelineRecorder(world)).eventCountUntilNextMarker(in: world)
  }

  package func stopRecordingTimeline() { simulation.timeline = nil }
}
