import Timeline
import World

/// The server's hold on the timeline of a world. None is kept until somebody asks for the scene.
package struct TimelineHandle {
  package let box: WorldHandle.Box

  /// All that is to be seen after the last frame that was taken; the timeline goes on from there.
  package func scene() -> Frame {
    let recorder = box.recorder ?? TimelineRecorder(box.world)
    box.recorder = recorder
    return recorder.whole(at: box.world.now)
  }

  /// Takes out the frames that are done.
  package func takeDone() -> [Frame] { box.recorder?.takeFrames() ?? [] }

  /// Takes out all frames, up to the present.
  package func takeAll() -> [Frame] { box.recorder?.takeFrames(of: box.world) ?? [] }

  /// After how many events there will be something to tell; nil if not within a minute.
  package var eventsUntilNews: Int? { (box.recorder ?? TimelineRecorder(box.world)).eventsUntilNews(in: box.world) }

  /// Nobody watches any more.
  package func end() { box.recorder = nil }
}
