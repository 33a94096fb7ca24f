import ClusterControl
import EngineTypes
import LabFiles
import LabStore
import LiveBackend
import OSSupport
import Shell
import SimBase

/// Serves the terminals and the lesson of one open dashboard page, using a protocol of JSON lines.
///
/// | Request (`do`) | Fields | Meaning |
/// |---|---|---|
/// | `look` | `place`, `columns`, `rows` | a terminal is shown |
/// | `type`, `enter` | `place`, `text` | a line of input for the running program; a command for the shell |
/// | `interrupt`, `end`, `complete` | `place`, `text` | ^C, ^D, Tab |
/// | `click` | `line` | a block, a file or a check of the lesson |
/// | `open` | `name`, `bytes` in base 64 | another lesson |
/// | `translate` | | the same lesson in the other language |
/// | `read`, `write` | `id`, `place`, `path` | the editor's requests (`LiveLabSession.readFile`), answered by a `reply` with that `id` |
/// | `close` | `place` | the editor that a terminal waits for is closed |
/// | `more` | | the page has drawn the last `terminals` message; no other is sent before this (flow control) |
///
/// A `pane` of 1 means the machine's second terminal. The server's messages have one of these types, in `is`:
/// `terminals`, `choices`, `reply`, `book`, `progress`, `turn` (switch to a machine), `clicked` and `failure`.
package final class DashboardTerminalServer {
  private let session: LiveLabSession
  private let write: ([UInt8]) -> Void
  private var terminals: [DashboardTerminal.ID: DashboardTerminal] = [:]
  private var wantsMore = true
  /// The lesson blocks that the user has clicked and that have not finished running. Each is identified by its line
  /// number, in click order.
  private var clicks: [Int] = []
  private var lessonStamps: [FileChangeFingerprint?] = []
  private var shownProgress: StoredLessonProgress.LessonItemProgress?
  private var isPaused: Bool = false
  private var shownPause = false

  /// Opens a session on a running lab. `write` sends bytes to the page.
  package init(_ folder: LabFolder, write: @escaping ([UInt8]) -> Void) throws(LabError) {
    session = try LiveLabSession(folder, lesson: nil)
    self.write = write
    StudentLimits.limitProcessResources(for: session.backend.plan)
    session.warn = { [unowned self] in sendError($0) }
  }

  private var scheduler: CooperativeScheduler { session.backend.scheduler }

  /// Handles the page's requests until it disconnects.
  package func serveRequests(readLine read: @escaping () -> String?) {
    sendLessonChanges()
    scheduler.startTask(streamTerminalUpdates)
    scheduler.startTask { [self] in
      while !scheduler.wait(atMost: .seconds(1)) { sendLessonChanges() }
    }
    while let line = scheduler.runBlockingCall(read) { handleRequest((try? JSON.parse(Array(line.utf8))) ?? .null) }
  }

  private func handleRequest(_ request: JSON) {
    let name = request["place"].string ?? "laptop"
    let text = request["text"].string ?? ""
    let machine = name == "laptop" ? CommandLocation.laptop : .node(name)
    let id = DashboardTerminal.ID(machine: machine, pane: request["pane"] == 1 ? 1 : 0)
    switch request["do"].string {
    case "look":
      func clampedTerminalDimension(forKey key: String) -> Int { Int(min(max(request[key].int ?? 0, 24), 500)) }
      // On a narrower terminal, docker omits its progress bars.
      findOrCreateTerminal(id).promptSession.console.size = (
        max(112, clampedTerminalDimension(forKey: "columns")), clampedTerminalDimension(forKey: "rows")
      )
    case "type": findOrCreateTerminal(id).sendInputLine(text)
    case "enter": findOrCreateTerminal(id).queueCommandLines(text)
    case "interrupt": findOrCreateTerminal(id).interrupt(pendingLine: text)
    case "end": findOrCreateTerminal(id).endInput()
    case "complete":
      scheduler.startTask { [self] in
        let (word, choices) = session.completeCommandLine(text, at: machine)
        sendMessage([
          "is": "choices", "place": .string(name), "pane": .int(Int64(id.pane)), "text": .string(text),
          "word": .string(word),
          "choices": .stringArray(choices),
        ])
      }
    case "click": queueClickedBlock(atLine: Int(request["line"].int ?? 0))
    case "open":
      openUploadedLesson(Base64.decode(request["bytes"].string ?? "") ?? [], named: request["name"].string ?? "")
    case "translate": if let other = session.lesson?.translation { switchLesson(other) }
    case "read", "write":
      let path = FileTree.absolutePath(
        request["path"].string ?? ".", from: findOrCreateTerminal(id).promptSession.directory)
      let result =
        request["do"] == "read"
        ? session.readFile(path, at: machine) : session.writeFile(path, at: machine, request: request)
      sendMessage(["is": "reply", "id": request["id"], "result": result])
    case "close": findOrCreateTerminal(id).promptSession.console.editedFile = nil
    case "more": wantsMore = true
    default: sendError("The lab does not understand this page. Load the page again.")
    }
  }

  private func sendMessage(_ message: JSON) { write(Array((message.text + "\n").utf8)) }
  private func sendError(_ text: String) { sendMessage(["is": "trouble", "text": .string(text)]) }

  // MARK: Terminals

  private func findOrCreateTerminal(_ id: DashboardTerminal.ID) -> DashboardTerminal {
    let terminal = terminals[id] ?? DashboardTerminal(id, at: session)
    terminals[id] = terminal
    return terminal
  }

  private func streamTerminalUpdates() {
    while scheduler.wait(for: { [self] in
      wantsMore && (shownPause != isPaused || terminals.values.contains(where: \.hasUpdate))
    }) {
      wantsMore = false
      shownPause = session.backend.isPaused
      isPaused = session.backend.isPaused
      let news = terminals.values.filter(\.hasUpdate).map { $0.takeUpdate() }
      sendMessage(["is": "terminals", "paused": .bool(shownPause), "terminals": .array(news)])
    }
  }

  // MARK: The lesson

  /// Notifies the dashboard page when the lesson or its progress has changed. The change may come from `lab goto`, from
  /// another page, or from an edit of the lesson file.
  private func sendLessonChanges() {
    if terminals.values.contains(where: \.promptSession.isBusy) { isPaused = session.backend.isPaused }
    let stamps = [
      FileChangeFingerprint(session.backend.folder.lessonPath),
      session.lesson.flatMap { FileChangeFingerprint($0.path) },
    ]
    if stamps != lessonStamps, clicks.isEmpty {
      lessonStamps = stamps
      if let lesson = Lesson(of: session.backend.folder), lesson != session.lesson {
        session.openLesson(lesson)
        shownProgress = nil
        sendMessage([
          "is": "book", "id": .string(lesson.id), "parts": lesson.parts,
          "hasTranslation": .bool(lesson.translation != nil),
          // The page uses this stamp to detect that the lab was recreated.
          "labStamp": .string(FileChangeFingerprint(session.backend.folder.formedPath)?.description ?? ""),
        ])
      }
    }
    session.reloadProgress()
    guard let lesson = session.lesson, shownProgress != session.progress else { return }
    if shownProgress != nil { session.updateStudentResults { _ in } }
    shownProgress = session.progress
    for terminal in terminals.values { terminal.markPromptForResend() }
    let bound = session.bound
    sendMessage([
      "is": "progress", "misfit": session.mismatch.map(JSON.string) ?? .null,
      "done": .array(
        session.items.indices.filter(session.done.contains).map { .int(Int64(session.items[$0].firstLine)) }),
      "scripts": .array(
        lesson.commands.map {
          [
            .int(Int64($0.line)),
            .string(bound.substitutingBoundIDs(LabCommand.removingTestDirective($0.script)).printable),
          ]
        }),
    ])
  }

  private func openUploadedLesson(_ bytes: [UInt8], named name: String) {
    if session.backend.plan.isConfined { return sendError("In a class, choose among the lessons under Lessons.") }
    let document: LabDocument
    do { document = try LabDocument(DecodedTextFile(bytes)) } catch {
      return sendError("\(name):\(error.line): \(error.message)")
    }
    if document.commands.isEmpty {
      return sendError("\(name) is not a lab file: it has no block that begins with ```console.")
    }
    // Keep only a name, never a path: the lab would read the host's file at that path.
    switchLesson(Lesson(document, at: name.filter { $0 != "/" }))
  }

  private func switchLesson(_ lesson: Lesson) {
    do { try lesson.save(in: session.backend.folder) } catch { sendError("\(error)") }
    session.updateStudentResults { $0.lessonID = lesson.id }
    sendLessonChanges()
  }

  /// Queues the lesson block that the user clicked, to run after the blocks clicked earlier. Ctrl+C discards the queued
  /// blocks.
  private func queueClickedBlock(atLine line: Int) {
    clicks.append(line)
    if clicks.count > 1 { return }
    scheduler.startTask { [self] in
      var goesOn = true
      while let line = clicks.first {
        var messages: [String] = []
        if let name = session.lesson?.exerciseName(ofSolutionAtLine: line) {
          session.updateStudentResults { $0.recordSolutionUse(forExercise: name) }
        }
        for item in session.lesson?.items(atLine: line) ?? [] where goesOn {
          goesOn = tryRunLessonItem(item, messages: &messages)
        }
        sendLessonChanges()
        sendMessage(["is": "clicked", "line": .int(Int64(line)), "sentences": .stringArray(messages)])
        clicks.removeFirst()
      }
    }
  }

  /// Runs a lesson item, and appends any error messages or hints to `messages`. Returns false if the user interrupted
  /// the item.
  private func tryRunLessonItem(_ item: RunnableLabItem, messages: inout [String]) -> Bool {
    guard let runner = session.runner else { return false }
    switch item {
    case .command(let command):
      let script = LabCommand.removingTestDirective(runner.resolvedScript(of: command))
      sendMessage(["is": "turn", "place": .string(command.machine.name), "script": .string(script)])
      return findOrCreateTerminal(DashboardTerminal.ID(machine: command.machine)).tryRunLessonCommand(
        command, script: script)
    case .file(let file): messages += [runner.writeFileReturningError(file)].compactMap { $0 }
    case .check(let check):
      let finding = runner.evaluateCheck(check)
      session.updateStudentResults { $0.recordCheckResult(finding) }
      let missing = finding.failures.map(\.message)
      if missing.isEmpty {
        session.saveProgress(completing: item)
      } else {
        messages += missing + [session.checkObstacle].compactMap { $0 }
      }
    case .solution, .wrong: break
    }
    return true
  }
}
