import ClusterControl
import EngineTypes
import LabFiles
import LiveBackend
import OSSupport
import Shell
import SimBase

/// A terminal in the dashboard. It routes typed lines to the shell or a program, and buffers output for the browser.
final class DashboardTerminal {
  /// Identifies a terminal by its machine and pane. The dashboard has two panes, each with its own shell. Lesson
  /// commands run in pane 0.
  struct ID: Hashable {
    var machine: CommandLocation
    var pane: Int = 0
  }

  let promptSession: LabShellSession
  let pane: Int
  /// Whether the terminal has changes that the browser has not received.
  private(set) var hasUpdate = true
  let session: LiveLabSession
  private var output: [UInt8] = []
  /// Typed lines that are queued until the shell is idle.
  private var typed: [String] = []
  /// The lines of an incomplete multi-line command.
  private var begun: [String] = []
  private var isRunningCommand = false
  private var isDrainingQueue = false
  /// How often Ctrl+C was pressed during the current command.
  private var interrupts = 0

  /// The limit on buffered terminal output, in bytes. Once the buffer exceeds twice this size, older output is dropped
  /// and is not sent to the browser.
  private static let outputBufferLimit = 128 << 10

  init(_ id: ID, at session: LiveLabSession) {
    let first = session.prompts.session(at: id.machine)
    self.session = session
    pane = id.pane
    promptSession = id.pane == 0 ? first : first.makeSessionSharingFiles()
    promptSession.console.size = (120, 24)
    promptSession.console.show = { [unowned self] in appendOutput($0) }
  }

  var scheduler: CooperativeScheduler { session.backend.scheduler }

  private var prompt: String {
    if !begun.isEmpty { return "> " }
    let folder =
      promptSession.directory == promptSession.machine.home
      ? "~" : promptSession.directory.split(separator: "/").last ?? "/"
    return
      (promptSession.machine == .laptop
      ? "[you@laptop \(folder)]$ " : "[root@\(promptSession.machine.name) \(folder)]# ")
      .printable
  }

  /// Removes and returns the pending update for the browser. Its `prompt` is null while a command runs.
  func takeUpdate() -> JSON {
    defer {
      output = []
      hasUpdate = false
    }
    return [
      "place": .string(promptSession.machine.name), "pane": .int(Int64(pane)), "output": .string(Base64.encode(output)),
      "editing": promptSession.console.editedFile.map { ["place": .string($0.place.name), "path": .string($0.path)] }
        ?? .null,
      "prompt": isRunningCommand || isDrainingQueue ? .null : .string(prompt),
    ]
  }

  /// Resends the prompt to the browser, since another session may have changed the working directory.
  func markPromptForResend() { hasUpdate = true }

  // MARK: Keys

  /// Sends a line to the program that is reading input, or otherwise to the shell as a command.
  func sendInputLine(_ line: String) {
    if promptSession.console.attachedStream != nil { interrupts = 0 }
    if let partner = promptSession.console.attachedStream {
      return scheduler.startTask { partner.write(Array((line + "\r").utf8)) }
    }
    guard promptSession.isBusy, let shell = promptSession.shell, shell.isReading else { return queueCommandLines(line) }
    appendOutput(line + "\n")
    shell.send(.bytes(Array((line + "\n").utf8)))
  }

  /// Queues lines to run as commands when the shell is idle.
  func queueCommandLines(_ lines: String) {
    typed += lines.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    if isDrainingQueue { return }
    isDrainingQueue = true
    scheduler.startTask { [self] in
      while scheduler.wait(for: { !self.isRunningCommand }), !typed.isEmpty { runTypedLine(typed.removeFirst()) }
      isDrainingQueue = false
      hasUpdate = true
    }
  }

  /// Handles Ctrl+C. Pressing it twice kills the command. If the terminal is attached to a container, three presses are
  /// needed. `line` is the text that was typed but not entered.
  func interrupt(pendingLine line: String) {
    typed = []
    guard promptSession.isBusy else {
      appendOutput(prompt + line.printable + "^C\n")
      return begun = []
    }
    interrupts += 1
    if let partner = promptSession.console.attachedStream, interrupts < 3 {
      return scheduler.startTask { partner.write([3]) }
    }
    appendOutput("^C\n")
    if interrupts == 1 { promptSession.shell?.send(.signal(2)) } else { promptSession.shell?.kill() }
  }

  /// Handles Ctrl+D, which ends the running program's input.
  func endInput() {
    if let partner = promptSession.console.attachedStream { return scheduler.startTask { partner.write([4]) } }
    if promptSession.isBusy { promptSession.endInput() }
  }

  // MARK: Commands

  /// Runs a lesson command once the shell is idle. Returns false if it was interrupted.
  func tryRunLessonCommand(_ command: LabCommand, script: String) -> Bool {
    scheduler.wait { [self] in !isRunningCommand && !isDrainingQueue }
    begun = []
    appendOutput(prompt + script.printable + "\n")
    runWhileMarkedBusy(script: script, isScripted: true) {
      _ = session.runner?.runCommand(
        command, typedAs: script, timeout: command.isEndless ? LabRunner.Options().commandTimeout : nil)
    }
    return interrupts == 0 || command.isEndless
  }

  private func runTypedLine(_ line: String) {
    session.reloadProgress()
    appendOutput(prompt + line.printable + "\n")
    begun.append(line)
    let script = begun.joined(separator: "\n")
    if !ShellLanguage.isComplete(script) { return }
    begun = []
    runWhileMarkedBusy(script: script, isScripted: false) {
      let command = session.matchingNextCommand(typedAs: script, at: promptSession.machine)
      if let command, pane == 0 {
        _ = session.runner?.runCommand(command, typedAs: script, timeout: nil)
      } else {
        let status = promptSession.runScript(script, timeout: nil).status
        session.saveProgress(completing: command.flatMap { $0.acceptsExit(with: status) ? .command($0) : nil })
      }
    }
  }

  private func runWhileMarkedBusy(script: String, isScripted: Bool, body work: () -> Void) {
    isRunningCommand = true
    interrupts = 0
    promptSession.console.isScripted = isScripted
    if !script.isEmpty {
      session.updateStudentResults { $0.lastCommand = String(script.unicodeScalars.prefix(200)).printable }
    }
    work()
    // Send an ASCII record separator, at which the browser ends the last line if it is incomplete.
    appendOutput([0x1E])
    isRunningCommand = false
    hasUpdate = true
  }

  private func appendOutput(_ text: String) { appendOutput(Array(text.utf8)) }

  private func appendOutput(_ bytes: [UInt8]) {
    output += bytes
    if output.count > 2 * DashboardTerminal.outputBufferLimit {
      output = Array("\n[output left out]\n".utf8) + output.suffix(DashboardTerminal.outputBufferLimit)
    }
    hasUpdate = true
  }
}
