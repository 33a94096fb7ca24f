import Chronicle
import World

/// The door's hold on the chronicle of a world. None is kept until somebody asks for the scene.
struct ChronicleHandle {
  let box: WorldHandle.Box

  /// All that is to be seen after the last frame that was taken; the chronicle goes on from there.
  func scene() -> Frame {
    let chronicler = box.chronicler ?? Chronicler(box.world)
    box.chronicler = chronicler
    return chronicler.whole(at: box.world.now)
  }

  /// Takes out the frames that are done.
  func takeDone() -> [Frame] { box.chronicler?.takeFrames() ?? [] }

  /// Takes out all frames, up to the present.
  func takeAll() -> [Frame] { box.chronicler?.takeFrames(of: box.world) ?? [] }

  /// After how many events there will be something to tell; nil if not within a minute.
  var eventsUntilNews: Int? { (box.chronicler ?? Chronicler(box.world)).eventsUntilNews(in: box.world) }

  /// Nobody watches any more.
  func end() { box.chronicler = nil }
}
