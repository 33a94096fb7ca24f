import SimBase
import World

/// Records a simulation's inputs, and one line of text for each event. The inputs allow a replay, and the lines show
/// where two runs diverge.
///
/// Recording has no effect on the simulation.
public struct TraceRecorder: Sendable {
  /// One line of a trace: a simulation event, and the running hash of all events up to and including it.
  public struct TracedEvent: Sendable, Equatable, CustomStringConvertible {
    public var instant: Instant
    /// The number of events handled so far.
    public var number: UInt64
    /// A description of the event and its node.
    public var event: String
    /// The running hash of all simulation events up to and including this one.
    public var hash: UInt64

    /// The line as text, such as `12.000050000  1034  wake 2  9f3c…`.
    public var description: String { "\(instant)  \(number)  \(event)  \(String(hash, radix: 16))" }
  }

  /// An input to the simulation, with its time and the number of events handled before it. The time alone is not enough
  /// for a replay, because several events may happen at the same instant.
  public struct RecordedInput: Sendable {
    /// The number of events handled before the input.
    public var number: UInt64
    public var instant: Instant
    public var input: SimulationInput
    /// The world's `replayHash` just before the input.
    public var replayHash: UInt64
  }

  /// The event lines recorded so far.
  public private(set) var lines: [TracedEvent] = []
  /// The inputs recorded so far.
  public private(set) var inputs: [RecordedInput] = []
  private let keepsLines: Bool

  /// Creates an empty recorder. With `keepsLines` false, it keeps only the inputs that a replay needs.
  public init(keepsLines: Bool = true) { self.keepsLines = keepsLines }

  /// Records an input to the simulation. Call this before passing the input to `world`.
  public mutating func recordInput(_ input: SimulationInput, beforeApplyingTo world: World) {
    inputs.append(
      RecordedInput(number: world.handledEvents, instant: world.now, input: input, replayHash: world.replayHash))
  }

  /// Replays the recorded inputs on a fresh world, and then runs that world until `end`.
  public func replay(on world: inout World, to end: Instant) {
    for entry in inputs {
      world.run(until: entry.instant, atMost: Int(entry.number - world.handledEvents))
      if world.nextEventAt.map({ $0 > entry.instant }) ?? true { world.run(until: entry.instant) }
      world.acceptInput(entry.input)
    }
    world.run(until: end)
  }

  /// Records the event that the world has just handled.
  public mutating func recordLastEvent(of world: World) {
    if !keepsLines { return }
    lines.append(
      TracedEvent(instant: world.now, number: world.handledEvents, event: world.lastEvent, hash: world.traceHash))
  }

  /// Returns the first pair of lines that differ between two recordings; nil if one is a prefix of the other.
  public func firstDifference(from other: TraceRecorder) -> (mine: TracedEvent, theirs: TracedEvent)? {
    zip(lines, other.lines).first { $0 != $1 }.map { ($0, $1) }
  }
}
