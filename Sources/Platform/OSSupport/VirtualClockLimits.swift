/// The allowed argument ranges of the commands that control a lab's virtual clock. The same ranges apply to a lab that
/// runs in a server and to one that runs in the command's own process.
package enum VirtualClockLimits {
  /// The allowed clock speeds, in virtual seconds per real second.
  package static let speeds: ClosedRange<Double> = 0.001...1_000_000
  /// The allowed number of events for one `clock step`.
  package static let steps: ClosedRange<Int64> = 1...1_000_000

  package static let tooFar: String = "a lab's clock has a limit of 100 years: advance it by less"
  package static let waitWhilePaused: String =
    "the clock is paused, so the wait would never end: `swarmlab clock resume` first"
}
