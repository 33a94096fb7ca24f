import LabStore
import Scenario
import SimBase

/// How a desk waits for a command.
struct Patience {
  /// When it gives up, in wall time and jumps together; nil for never.
  var limit: Duration?
  /// After how much wall time it makes the lab's clock jump; nil where somebody watches the lab.
  var hurriesAfter: Duration?

  /// The limit of a lab's command.
  static let usual = LabRunner.Options().commandTimeout

  /// Waits until something is so; false where the time is up, or the lab is gone.
  func wait(in lab: RunningLab, until isDone: () -> Bool) -> Bool {
    let start = lab.baton.now
    var (jumped, excused) = (Duration.zero, Duration.zero)
    while !lab.baton.wait(atMost: .milliseconds(hurriesAfter == nil ? 500 : 4), until: isDone) {
      let waited = lab.baton.now - start
      // The lab's own verbs end by themselves, and take as long as they say.
      if !lab.verbs.isEmpty { excused = waited + jumped }
      if lab.trouble != nil || limit.map({ waited + jumped - excused > $0 }) ?? false { return false }
      guard let hurriesAfter, waited >= hurriesAfter || lab.isPaused else { continue }
      // Real containers that are paused will not answer, however long one waits.
      if lab.isPaused, lab.plan.real != nil, waited > .seconds(3) { return false }
      // Strides grow with the way, so that a quick answer costs little virtual time and a slow one little wall time.
      jumped += lab.hurry(by: .milliseconds(min(250, 1 + jumped.milliseconds / 8)))
    }
    return true
  }
}
