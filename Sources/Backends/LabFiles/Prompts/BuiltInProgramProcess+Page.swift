import ClusterControl
import NetTools
import Shell
import SimBase

extension CommandLocation {
  /// The programs that the dashboard's terminals add to a shell, or replace with interactive ones.
  package static let pagePrograms: [String] = ["help", "history", "less", "more", "nano", "vi", "vim"]
}

extension BuiltInProgramProcess {
  func runDashboardProgram(named name: String, arguments: [String]) -> Int {
    switch name {
    case "help": printMessageAndReturnStatus(helpText)
    case "history": runHistory(arguments)
    case "less", "more": runPager(named: name, arguments: arguments)
    default: openInEditor(arguments.filter { !$0.hasPrefix("-") && !$0.hasPrefix("+") }, editorName: name)
    }
  }

  /// Prints the node's processes once, and waits for the key q.
  func runTop() -> Int? {
    let status = runInNodeContainer(command.arguments + ["-n", "1"])
    guard status == 0 else { return status }
    let console = shell.console
    console.isShowingTop = true
    backend.scheduler.wait { !console.isShowingTop || self.isInterrupted }
    console.isShowingTop = false
    return isInterrupted ? 130 : 0
  }

  private func runHistory(_ arguments: [String]) -> Int {
    if arguments == ["-c"] {
      shell.console.history = ShellHistory()
      return 0
    }
    let count: Int? = arguments.isEmpty ? .max : Int(arguments[0])
    guard arguments.count <= 1, let count, count >= 0 else {
      return printMessageAndReturnStatus("history: usage: history [COUNT], or history -c\n", status: 2)
    }
    return printMessageAndReturnStatus(shell.console.history.listing(last: count))
  }

  private func openInEditor(_ paths: [String], editorName name: String) -> Int {
    if paths.isEmpty { return printMessageAndReturnStatus("\(name): name the file to edit: \(name) FILE\n", status: 1) }
    let console = shell.console
    defer { console.editedFile = nil }
    for path in paths where !isInterrupted {
      console.editedFile = (shell.machine, FileTree.absolutePath(path, from: command.directory), name != "nano")
      backend.scheduler.wait { console.editedFile == nil || self.isInterrupted }
    }
    shell.files.syncWithNode()
    return isInterrupted ? 130 : 0
  }

  private var helpText: String {
    let all = Set(shell.machine.programs + ShellLanguage.ownCommands).subtracting(
      CommandLocation.pagePrograms + ["swarmlab"])
    let docker = all.filter { $0.hasPrefix("docker") }
    func sortedSpaceSeparatedText(of names: some Sequence<String>) -> String { names.sorted().joined(separator: " ") }
    return """
      This is swarmlab's built-in shell on \(shell.machine.name). Tab completes, and Ctrl+C interrupts.

      Docker: \(sortedSpaceSeparatedText(of: docker))
      The lab: swarmlab \(InLabSwarmlabCommand.completions(after: []).joined(separator: " | ")); `swarmlab help` explains them
      Editor: vi FILE, nano FILE
      Pager: less FILE, COMMAND | less; Space pages, / searches, q quits
      History: history, !!, !NUMBER; Ctrl+R searches it
      Network: \(sortedSpaceSeparatedText(of: all.intersection(NetTool.names)))
      Others: \(sortedSpaceSeparatedText(of: all.subtracting(docker).subtracting(NetTool.names)))

      """
  }
}
