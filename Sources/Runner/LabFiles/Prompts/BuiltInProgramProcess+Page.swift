import ClusterControl
import NetTools
import Shell
import SimBase

extension CommandLocation {
  /// The programs that exist only in the dashboard's terminals.
  package static let pagePrograms: [String] = ["help", "nano", "vi", "vim"]
}

extension BuiltInProgramProcess {
  func runDashboardProgram(named name: String, arguments: [String]) -> Int {
    name == "help"
      ? printMessageAndReturnStatus(helpText)
      : openInEditor(arguments.filter { !$0.hasPrefix("-") && !$0.hasPrefix("+") }, editorName: name)
  }

  private func openInEditor(_ paths: [String], editorName name: String) -> Int {
    if paths.isEmpty { return printMessageAndReturnStatus("\(name): name the file to edit: \(name) FILE\n", status: 1) }
    let console = shell.console
    defer { console.editedFile = nil }
    for path in paths where !isInterrupted {
      console.editedFile = (shell.machine, FileTree.absolutePath(path, from: command.directory))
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
      Network: \(sortedSpaceSeparatedText(of: all.intersection(NetTool.names)))
      Others: \(sortedSpaceSeparatedText(of: all.subtracting(docker).subtracting(NetTool.names)))

      """
  }
}
