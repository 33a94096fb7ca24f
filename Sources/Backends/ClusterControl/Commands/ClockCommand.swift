import ArgumentParser
import EngineTypes
import OSSupport
import SimBase

/// Shows and sets a cluster's clock.
package struct ClockCommand: ParsableCommand {
  package static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "clock", abstract: "Show, pause, speed up, advance or rewind a lab's virtual time.",
    discussion: "Examples:\n  swarmlab clock advance 5m\n  swarmlab clock rewind 30s",
    subcommands: [
      ClockStatusCommand.self, ClockPauseCommand.self, ClockResumeCommand.self, ClockSpeedCommand.self,
      ClockAdvanceCommand.self, ClockStepCommand.self, ClockRewindCommand.self,
    ],
    defaultSubcommand: ClockStatusCommand.self)

  package init() {}

  /// The prefixes of the lines that `statusText(of:)` returns.
  package static let lineLabels: [String] = ["virtual time  ", "pace          ", "slipped       "]

  package static func statusText(of clock: ClockStatus) -> String {
    let speed = clock.speed
    let factor = speed == speed.rounded() && speed < 1e15 ? String(Int64(speed)) : String(speed)
    var pace = clock.isPaused ? "paused (speed \(factor) when resumed)" : "\(factor)x wall time"
    if let target = clock.advancingTo { pace += ", advancing to \(target) s" }
    var lines = ["\(clock.now) s (\(clock.date))", pace]
    if let slipped = clock.slipped {
      lines.append("\(slipped): the simulation could not keep up with its speed")
    }
    return zip(lineLabels, lines).map { $0 + $1 + "\n" }.joined()
  }

  struct ClockStatusCommand: ClockSubcommand {
    static let configuration: CommandConfiguration = .init(commandName: "status", abstract: "Show the clock.")

    @OptionGroup var lab: LabNameOption
    @Flag(help: "Print JSON.") var json: Bool = false

    var command: ControlCommand { .clock(.status) }

    func outputText(of reply: ControlReply) -> String {
      guard case .clock(let clock) = reply else { return "" }
      return json ? clock.json.text + "\n" : ClockCommand.statusText(of: clock)
    }
  }

  struct ClockPauseCommand: ClockSubcommand {
    static let configuration: CommandConfiguration = .init(
      commandName: "pause", abstract: "Pause virtual time.")

    @OptionGroup var lab: LabNameOption

    var command: ControlCommand { .clock(.pause) }
  }

  struct ClockResumeCommand: ClockSubcommand {
    static let configuration: CommandConfiguration = .init(commandName: "resume", abstract: "Resume virtual time.")

    @OptionGroup var lab: LabNameOption

    var command: ControlCommand { .clock(.resume) }
  }

  struct ClockSpeedCommand: ClockSubcommand {
    static let configuration: CommandConfiguration = .init(
      commandName: "speed", abstract: "Set how fast virtual time passes.")

    @OptionGroup var lab: LabNameOption
    @Argument(help: "Virtual seconds per real second, from 0.001 to 1000000, such as 10 or 10x.") var factor: String

    private var number: Double? { Double(factor.hasSuffix("x") ? String(factor.dropLast()) : factor) }
    var command: ControlCommand { .clock(.speed(number ?? 1)) }

    func validate() throws {
      if !VirtualClockLimits.speeds.contains(number ?? 0) {
        throw ValidationError(
          "'\(factor)' is not a speed: a speed is a number from 0.001 to 1000000, such as 10 or 0.5.")
      }
    }
  }

  struct ClockAdvanceCommand: ClockSubcommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "advance", abstract: "Advance virtual time as fast as possible. Ctrl+C stops early.")

    @OptionGroup var lab: LabNameOption
    @Argument(help: "How far to advance, such as 30s, 5m, 2h45m or 3d.", transform: Duration.init(argument:))
    var duration: Duration

    var command: ControlCommand { .clock(.advance(duration)) }
  }

  struct ClockRewindCommand: ClusterControlSubcommand {
    static let configuration: CommandConfiguration = .init(
      commandName: "rewind", abstract: "Go back in time, by default to before the last command that changed the lab.",
      usage: "swarmlab clock rewind [<duration>] [<options>]",
      discussion: "Open connections are closed. The history reaches back to the lab's last start.")

    @OptionGroup var lab: LabNameOption
    @Argument(help: "How far to go back, such as 30s or 5m.", transform: Duration.init(argument:)) var duration:
      Duration?
    @Option(help: Instant.argumentHelp(purpose: "Go back to this instant"), transform: Instant.init(argument:)) var to:
      Instant?
    @Flag(help: "Return to where the lab was before the last rewind.") var undo: Bool = false

    var keepsHistory: Bool { false }
    var command: ControlCommand {
      .clock(.rewind(duration.map { .by($0) } ?? to.map { .to($0) } ?? (undo ? .undo : .lastCommand)))
    }

    func validate() throws {
      if [duration != nil, to != nil, undo].count(where: { $0 }) > 1 {
        throw ValidationError("give only one of a duration, --to and --undo.")
      }
    }

    func outputText(of reply: ControlReply) -> String {
      guard case .rewound(let result) = reply else { return "" }
      let undone = result.firstUndone.map { " The first change that is undone: \($0.printable)." } ?? ""
      let warning = result.warning.map { "Warning: \($0.printable)\n" } ?? ""
      return "\(undo ? "Returned" : "Rewound") from \(result.origin) s.\(undone)\n" + warning
        + "`swarmlab clock rewind\(lab.nameArgument) --undo` goes back there.\n"
        + ClockCommand.statusText(of: result.clock)
    }
  }

  struct ClockStepCommand: ClockSubcommand {
    static let configuration: CommandConfiguration = .init(
      commandName: "step", abstract: "Pause, and run the next simulation event.")

    @OptionGroup var lab: LabNameOption
    @Argument(help: "The number of events to run.") var events: Int64 = 1

    var command: ControlCommand { .clock(.step(events)) }

    func validate() throws {
      if !VirtualClockLimits.steps.contains(events) { throw ValidationError("a step takes 1 to 1000000 events") }
    }
  }
}

extension Instant {
  package static func argumentHelp(purpose: String) -> ArgumentHelp {
    ArgumentHelp(
      "\(purpose) of virtual time, written as 75.5, 1:15 or 1m15s.", valueName: "instant")
  }

  package init(argument: String) throws {
    let parts = argument.split(separator: ":", omittingEmptySubsequences: false)
    let withUnits = parts.count > 3 ? "" : zip(parts, ["h", "m", "s"].suffix(parts.count)).map { $0 + $1 }.joined()
    guard let duration = Duration(parsing: argument) ?? Duration(parsing: withUnits), duration >= .zero else {
      throw ValidationError(
        "'\(argument)' is not a valid time: write the time since the lab began, as 75.5, 1:15 or 1m15s.")
    }
    self = .zero + duration
  }
}

protocol ClockSubcommand: ClusterControlSubcommand {}

extension ClockSubcommand {
  func outputText(of reply: ControlReply) -> String {
    guard case .clock(let clock) = reply else { return "" }
    return ClockCommand.statusText(of: clock)
  }
}
