import ArgumentParser
import EngineTypes
import OSSupport
import SimBase

/// Shows and sets a cluster's clock.
package struct ClockVerb: ParsableCommand {
  package static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "clock", abstract: "Show, pause, speed up or advance a lab's time.",
    subcommands: [Show.self, Pause.self, Resume.self, Speed.self, Advance.self, Step.self],
    defaultSubcommand: Show.self)

  package init() {}

  /// How the lines of `text(of:)` begin.
  package static let lineBeginnings: [String] = ["virtual time  ", "pace          ", "slipped       "]

  package static func text(of clock: JSON) -> String {
    let speed = clock["speed"].double ?? 1
    let factor = speed == speed.rounded() && speed < 1e15 ? String(Int64(speed)) : String(speed)
    var pace = clock["paused"].bool == true ? "paused (speed \(factor) when resumed)" : "\(factor)x wall time"
    if let target = clock["advancingTo"].string { pace += ", advancing to \(target) s" }
    var lines = ["\(clock["now"].string ?? "?") s (\(clock["date"].string ?? "?"))", pace]
    if let slipped = clock["slipped"].string, slipped != "0s" {
      lines.append("\(slipped): the world could not keep up with its pace")
    }
    return zip(lineBeginnings, lines).map { $0 + $1 + "\n" }.joined()
  }

  struct Show: ClockSubverb {
    static let configuration: CommandConfiguration = .init(commandName: "status", abstract: "Show the clock.")

    @OptionGroup var lab: LabOption
    @Flag(help: "Print JSON.") var json: Bool = false

    var command: ControlCommand { .clock(.status) }

    func text(of answer: JSON) -> String { json ? answer.text + "\n" : ClockVerb.text(of: answer) }
  }

  struct Pause: ClockSubverb {
    static let configuration: CommandConfiguration = .init(
      commandName: "pause", abstract: "Let virtual time stand still.")

    @OptionGroup var lab: LabOption

    var command: ControlCommand { .clock(.pause) }
  }

  struct Resume: ClockSubverb {
    static let configuration: CommandConfiguration = .init(commandName: "resume", abstract: "Let virtual time go on.")

    @OptionGroup var lab: LabOption

    var command: ControlCommand { .clock(.resume) }
  }

  struct Speed: ClockSubverb {
    static let configuration: CommandConfiguration = .init(
      commandName: "speed", abstract: "Set how fast virtual time passes.")

    @OptionGroup var lab: LabOption
    @Argument(help: "Virtual seconds per second, 0.001 to 1000000; 10 and 10x are the same.") var factor: String

    private var number: Double? { Double(factor.hasSuffix("x") ? String(factor.dropLast()) : factor) }
    var command: ControlCommand { .clock(.speed(number ?? 1)) }

    func validate() throws {
      if !ClockLimits.speeds.contains(number ?? 0) {
        throw ValidationError("'\(factor)' is no speed: a speed is a number from 0.001 to 1000000, such as 10 or 0.5.")
      }
    }
  }

  struct Advance: ClockSubverb {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "advance", abstract: "Let so much virtual time pass as fast as it can; ^C stops it on the way.")

    @OptionGroup var lab: LabOption
    @Argument(help: "How long: 30s, 5m, 2h45m, 3d.", transform: Duration.init(argument:)) var span: Duration

    var command: ControlCommand { .clock(.advance(span)) }
  }

  struct Step: ClockSubverb {
    static let configuration: CommandConfiguration = .init(
      commandName: "step", abstract: "Pause, and let the next event happen.")

    @OptionGroup var lab: LabOption
    @Argument(help: "How many events.") var events: Int64 = 1

    var command: ControlCommand { .clock(.step(events)) }

    func validate() throws {
      if !ClockLimits.steps.contains(events) { throw ValidationError("a step takes 1 to 1000000 events") }
    }
  }
}

protocol ClockSubverb: ControlVerb {}

extension ClockSubverb {
  func text(of answer: JSON) -> String { ClockVerb.text(of: answer) }
}
