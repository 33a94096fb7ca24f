import Simulation
import Timeline
import World

/// The server's hold on the timeline of a world. None is kept until somebody asks for the scene.
package struct TimelineHandle {
  package let box: WorldHandle.Box

  /// All that is to be seen after the last frame that was taken; the timeline goes on from there.
  package func scene() -> Frame {
    let recorder = box.simulation.timeline ?? TimelineRecorder(box.world)
    box.simulation.timeline = recorder
    return recorder.whole(at: box.world.now)
  }

  /// Takes out the frames that are done.
  package func takeDone() -> [Frame] { box.simulation.timeline?.takeFrames() ?? [] }

  /// Takes out all frames, up to the present.
  package func takeAll() -> [Frame] {
    let world = box.world
    return box.simulation.timeline?.takeFrames(of: world) ?? []
  }

  /// After how many events there will be something to tell; nil if not within a minute.
  package var eventsUntilNews: Int? {
    (box.simulation.timeline ?? TimelineRecorder(box.world)).eventsUntilNews(in: box.world)
  }

  /// Nobody watches any more.
  package func end() { box.simulation.timeline = nil }
}
