import EngineTypes
import SimBase

/// One step of a simulated program.
public enum SimulatedProgramStep: Hashable, Sendable {
  /// Prints a line, replacing `{n}` by the 1-based loop iteration and `{hostname}` by the container's host name.
  case print(String)
  /// Prints a line on standard error.
  case writeError(String)
  /// Sleeps for a duration.
  case pause(Duration)
  /// Checks and optionally reloads the configuration of the container's reverse proxy.
  case checkProxy(reloads: Bool)
  /// Reports that the program only stands in for the real one.
  case gap(Gap)
  /// Reports that the program needs a file which the container lacks.
  case missFile(String)
}

/// The steps that a simulated program performs. The startup steps (`prologue`) run first. The repeating steps
/// (`rounds`) then run forever. If there are no repeating steps, `ending` decides whether the program serves or exits.
public struct SimulatedProgram: Hashable, Sendable {
  /// What a program does after its last step.
  public enum BehaviorAfterLastStep: Hashable, Sendable {
    /// The program serves until it is stopped.
    case serve
    /// The program exits with this code.
    case exit(Int32)
  }

  /// How a program responds to a stop signal.
  public enum StopReaction: Hashable, Sendable {
    /// The program exits with this code after a shutdown delay.
    case exits(Int32, after: Duration)
    /// The program has no handler for the stop signal. If it is PID 1, the kernel ignores the signal and the program
    /// keeps running; otherwise the signal terminates it.
    case none
  }

  /// The steps that run once at startup.
  public var prologue: [SimulatedProgramStep]
  /// The steps that repeat forever; empty for none.
  public var rounds: [SimulatedProgramStep]
  /// What the program does after its startup steps (`prologue`), if it has no repeating steps (`rounds`).
  public var ending: BehaviorAfterLastStep
  /// The response to a stop signal.
  public var onStop: StopReaction

  /// Creates a simulated program. A program that has no steps starts serving immediately.
  public init(
    prologue: [SimulatedProgramStep] = [], rounds: [SimulatedProgramStep] = [], ending: BehaviorAfterLastStep = .serve,
    onStop: StopReaction = .exits(0, after: .milliseconds(5))
  ) {
    self.prologue = prologue
    self.rounds = rounds
    self.ending = ending
    self.onStop = onStop
  }
}

extension SimulatedProgram {
  /// Creates the program for a trivial command that needs no shell, optionally wrapped in `sh -c`: `sleep 10`, `tail -f
  /// /dev/null`, `true` or `false`. Returns nil for any other command.
  ///
  /// Most processes in a load test are sleeping containers and trivial health probes. Running a shell for each would
  /// use a hundred times as much memory.
  public init?(plainCommand commandLine: [String]) {
    var commandLine = commandLine
    commandLine[0] = String(commandLine[0].split(separator: "/").last ?? "")
    if ["sh", "ash", "dash", "bash"].contains(commandLine[0]), commandLine.count == 3, commandLine[1] == "-c" {
      let line = commandLine[2]
      guard line.utf8.allSatisfy({ 48...57 ~= $0 || 97...122 ~= $0 || [32, 45, 46, 47].contains($0) }) else {
        return nil
      }
      commandLine = line.split(separator: " ").map(String.init)
    }
    switch (commandLine.first, commandLine.count) {
    case ("true", _): self.init(ending: .exit(0), onStop: .none)
    case ("false", _): self.init(ending: .exit(1), onStop: .none)
    case ("sleep", 2):
      if commandLine[1] == "infinity" {
        self.init(onStop: .none)
        return
      }
      let unit = ["s", "m", "h", "d"].firstIndex { commandLine[1].hasSuffix($0) }
      let number = unit == nil ? commandLine[1] : String(commandLine[1].dropLast())
      guard let count = Int64(number), count >= 0, count < 100_000_000 else { return nil }
      let duration = Duration.seconds(count * [1, 60, 3_600, 86_400][unit ?? 0])
      self.init(prologue: [.pause(duration)], ending: .exit(0), onStop: .none)
    case ("tail", 3) where ["-f", "-F"].contains(commandLine[1]) && commandLine[2] == "/dev/null":
      self.init(onStop: .none)
    default: return nil
    }
  }
}

/// The execution state of a running `SimulatedProgram`.
///
/// The program is in one of four states: executing steps (possibly paused), serving indefinitely, stopping, or
/// finished. A loop iteration without a pause takes one millisecond, because simulated time could not advance
/// otherwise.
public struct RunningSimulatedProgram: Sendable {
  private let program: Shared<SimulatedProgram>
  /// The index of the next step to run, counting the startup steps (`prologue`) first and the repeating steps
  /// (`rounds`) after them.
  private var stepIndex: UInt32 = 0
  private var round: UInt32 = 1
  private var stopCode: Int32 = 0
  private var isStopping = false
  private var hasExited = false
  /// When the program must next be advanced; nil while it is serving or after it has exited.
  public private(set) var nextDeadline: Instant?

  /// Whether the program has finished starting and is listening.
  var isServing: Bool { !hasExited && !isStopping && Int(stepIndex) >= program.value.prologue.count }

  /// Whether the program is a server that is still starting.
  var isStarting: Bool { !hasExited && Int(stepIndex) < program.value.prologue.count && program.value.ending == .serve }

  public init(_ program: Shared<SimulatedProgram>, at now: Instant) {
    self.program = program
    nextDeadline = now
  }

  /// Runs the due steps, up to the next pause or the exit.
  mutating func runDueSteps(upTo now: Instant, hostname: String, into out: inout Outbox<ProcessAction>) {
    guard let due = nextDeadline, due <= now else { return }
    if isStopping {
      exitProgram(code: stopCode, into: &out)
      return
    }
    nextDeadline = nil
    let program = program.value
    while !hasExited && nextDeadline == nil {
      let index = Int(stepIndex)
      if index < program.prologue.count {
        stepIndex += 1
        performStep(program.prologue[index], at: now, hostname: hostname, into: &out)
      } else if program.rounds.isEmpty {
        if case .exit(let code) = program.ending { exitProgram(code: code, into: &out) }
        return
      } else {
        let inRound = index - program.prologue.count
        performStep(program.rounds[inRound], at: now, hostname: hostname, into: &out)
        stepIndex += 1
        if inRound + 1 == program.rounds.count {
          stepIndex = UInt32(program.prologue.count)
          round &+= 1
          let passesTime = program.rounds.contains {
            if case .pause(let duration) = $0 { duration >= .milliseconds(1) } else { false }
          }
          if !passesTime { nextDeadline = now + .milliseconds(1) }
        }
      }
    }
  }

  /// Handles a signal by stopping the program or ignoring the signal. As PID 1, the program ignores every signal that
  /// it has no handler for, except SIGKILL.
  mutating func handleSignal(
    _ signal: Signal, isPID1 isInit: Bool, isStopSignal: Bool, at now: Instant, into out: inout Outbox<ProcessAction>
  ) {
    if hasExited { return }
    if signal == .kill {
      exitProgram(code: signal.exitCode, into: &out)
    } else if isStopSignal, case .exits(let code, let delay) = program.value.onStop {
      if isStopping { return }
      isStopping = true
      stopCode = code
      nextDeadline = now + delay
    } else if !isInit && signal.endsByDefault {
      exitProgram(code: signal.exitCode, into: &out)
    }
  }

  private mutating func performStep(
    _ step: SimulatedProgramStep, at now: Instant, hostname: String, into out: inout Outbox<ProcessAction>
  ) {
    switch step {
    case .print(let text): out.post(.write(.output, Array((expandPlaceholders(text, hostname: hostname) + "\n").utf8)))
    case .writeError(let text):
      out.post(.write(.error, Array((expandPlaceholders(text, hostname: hostname) + "\n").utf8)))
    case .pause(let duration): nextDeadline = now + duration
    case .checkProxy(let reloads): out.post(.checkProxy(reloads: reloads))
    case .gap(let gap): out.post(.gap(gap))
    case .missFile(let path): out.post(.missedFile(path, isTested: false))
    }
  }

  private func expandPlaceholders(_ text: String, hostname: String) -> String {
    text.includes("{") ? text.replacing("{n}", with: String(round)).replacing("{hostname}", with: hostname) : text
  }

  private mutating func exitProgram(code: Int32, into out: inout Outbox<ProcessAction>) {
    hasExited = true
    nextDeadline = nil
    out.post(.exit(code))
  }
}
