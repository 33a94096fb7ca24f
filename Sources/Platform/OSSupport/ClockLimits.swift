/// What a lab's clock accepts, in a server and in process.
package enum ClockLimits {
  /// Virtual seconds per second.
  package static let speeds: ClosedRange<Double> = 0.001...1_000_000
  /// Events of one `clock step`.
  package static let steps: ClosedRange<Int64> = 1...1_000_000

  package static let tooFar: String = "a lab's clock has a limit of 100 years: advance it by less"
  package static let waitWhilePaused: String =
    "the clock is paused, so the wait would never end: `swarmlab clock resume` first"
}
