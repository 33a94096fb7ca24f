import Control
import EngineTypes
import OSSupport
import Scenario
import Shell
import SimBase

/// A terminal of the page: it decides whom a typed line is for, and keeps what the page has yet to be shown.
final class PageTerminal {
  /// Each of the page's two panes has its own shell at a place. The lesson's commands run in the first.
  struct ID: Hashable {
    var place: LabPlace
    var pane: Int = 0
  }

  let promptSession: PromptSession
  private let pane: Int
  /// Whether the page has to hear of it.
  private(set) var hasNews = true
  private let session: LiveSession
  private var output: [UInt8] = []
  /// Lines that wait for the prompt.
  private var typed: [String] = []
  /// The lines of a command that is not whole yet.
  private var begun: [String] = []
  private var isTaken = false
  private var isWorkingOff = false
  /// How often ^C was pressed during the present command.
  private var interrupts = 0

  /// Of a flood the page gets the end, which is all that its screen would keep.
  private static let mostUnsent = 128 << 10

  init(_ id: ID, at session: LiveSession) {
    let first = session.prompts.session(at: id.place)
    (self.session, pane, promptSession) = (session, id.pane, id.pane == 0 ? first : first.sibling())
    promptSession.console.size = (120, 24)
    promptSession.console.show = { [unowned self] in show($0) }
  }

  private var scheduler: Scheduler { session.backend.scheduler }

  private var prompt: String {
    if !begun.isEmpty { return "> " }
    let folder =
      promptSession.directory == promptSession.place.home
      ? "~" : promptSession.directory.split(separator: "/").last ?? "/"
    return
      (promptSession.place == .laptop ? "[you@laptop \(folder)]$ " : "[root@\(promptSession.place.name) \(folder)]# ")
      .printable
  }

  /// What is new for the page. There is no prompt while a command runs.
  func takeNews() -> JSON {
    defer { (output, hasNews) = ([], false) }
    return [
      "place": .string(promptSession.place.name), "pane": .int(Int64(pane)), "output": .string(Base64.text(output)),
      "editing": promptSession.console.editedFile.map { ["place": .string($0.place.name), "path": .string($0.path)] }
        ?? .null,
      "prompt": isTaken || isWorkingOff ? .null : .string(prompt),
    ]
  }

  /// Has the page told of its prompt, which another session may have moved.
  func renewPrompt() { hasNews = true }

  // MARK: Keys

  /// Gives a line to the program that reads, or else to the prompt.
  func type(_ line: String) {
    if promptSession.console.partner != nil { interrupts = 0 }
    if let partner = promptSession.console.partner {
      return scheduler.start { partner.write(Array((line + "\r").utf8)) }
    }
    guard promptSession.isBusy, let shell = promptSession.shell, shell.isReading else { return enter(line) }
    show(line + "\n")
    shell.send(.bytes(Array((line + "\n").utf8)))
  }

  /// Gives lines to the prompt, as soon as that is free.
  func enter(_ lines: String) {
    typed += lines.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    if isWorkingOff { return }
    isWorkingOff = true
    scheduler.start { [self] in
      while scheduler.wait(for: { !self.isTaken }), !typed.isEmpty { take(typed.removeFirst()) }
      (isWorkingOff, hasNews) = (false, true)
    }
  }

  /// ^C. The second ends whatever runs; a container's own terminal is left at the third. `line` is what stood typed.
  func interrupt(_ line: String) {
    typed = []
    guard promptSession.isBusy else {
      show(prompt + line.printable + "^C\n")
      return begun = []
    }
    interrupts += 1
    if let partner = promptSession.console.partner, interrupts < 3 { return scheduler.start { partner.write([3]) } }
    show("^C\n")
    if interrupts == 1 { promptSession.shell?.send(.signal(2)) } else { promptSession.shell?.kill() }
  }

  /// ^D.
  func endInput() {
    if let partner = promptSession.console.partner { return scheduler.start { partner.write([4]) } }
    if promptSession.isBusy { promptSession.endInput() }
  }

  // MARK: Commands

  /// Runs a command of the lesson once the prompt is free; false if it was interrupted.
  func run(_ command: LabCommand, as script: String) -> Bool {
    scheduler.wait { [self] in !isTaken && !isWorkingOff }
    begun = []
    show(prompt + script.printable + "\n")
    occupy(script, isScripted: true) {
      _ = session.runner?.run(command, as: script, limit: command.isEndless ? LabRunner.Options().commandTimeout : nil)
    }
    return interrupts == 0 || command.isEndless
  }

  private func take(_ line: String) {
    session.catchUp()
    show(prompt + line.printable + "\n")
    begun.append(line)
    let script = begun.joined(separator: "\n")
    if !ShellText.isWhole(script) { return }
    begun = []
    occupy(script, isScripted: false) {
      let command = session.nextCommand(typedAs: script, at: promptSession.place)
      if let command, pane == 0 {
        _ = session.runner?.run(command, as: script, limit: nil)
      } else {
        let status = promptSession.run(script, limit: nil).status
        session.keep(command.flatMap { $0.ends(with: status) ? .command($0) : nil })
      }
    }
  }

  private func occupy(_ script: String, isScripted: Bool, by work: () -> Void) {
    (isTaken, interrupts, promptSession.console.isScripted) = (true, 0, isScripted)
    if !script.isEmpty { session.report { $0.lastCommand = String(script.unicodeScalars.prefix(200)).printable } }
    work()
    // A record separator: the screen knows whether the last line is ended.
    show([0x1E])
    (isTaken, hasNews) = (false, true)
  }

  private func show(_ text: String) { show(Array(text.utf8)) }

  private func show(_ bytes: [UInt8]) {
    output += bytes
    if output.count > 2 * PageTerminal.mostUnsent {
      output = Array("\n[output left out]\n".utf8) + output.suffix(PageTerminal.mostUnsent)
    }
    hasNews = true
  }
}
