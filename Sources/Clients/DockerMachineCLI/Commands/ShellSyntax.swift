import SimBase

/// A shell's syntax for setting and unsetting variables and for evaluating a command's output.
///
/// Source: docker/machine v0.16.2 `commands/env.go`.
enum ShellSyntax {
  case bash, fish, powershell, cmd, tcsh, emacs

  /// Selects the syntax for the named shell. Unknown shells get the syntax of `bash`.
  init(_ name: String) {
    switch name {
    case "fish": self = .fish
    case "powershell": self = .powershell
    case "cmd": self = .cmd
    case "tcsh": self = .tcsh
    case "emacs": self = .emacs
    default: self = .bash
    }
  }

  func exportStatement(_ name: String, to value: String) -> String {
    switch self {
    case .bash: "export \(name)=\"\(value)\"\n"
    case .fish: "set -gx \(name) \"\(value)\";\n"
    case .powershell: "$Env:\(name) = \"\(value)\"\n"
    case .cmd: "SET \(name)=\(value)\n"
    case .tcsh: "setenv \(name) \"\(value)\";\n"
    case .emacs: "(setenv \"\(name)\" \"\(value)\")\n"
    }
  }

  func unsetStatement(_ name: String) -> String {
    switch self {
    case .bash: "unset \(name)\n"
    case .fish: "set -e \(name);\n"
    case .powershell: "Remove-Item Env:\\\\\(name)\n"
    case .cmd: "SET \(name)=\n"
    case .tcsh: "unsetenv \(name);\n"
    case .emacs: "(setenv \"\(name)\" nil)\n"
    }
  }

  /// Appends `;` to a line of bash, and leaves lines for other shells unchanged. The `;` is needed because an unquoted
  /// `eval $(…)` joins all lines into one.
  func terminatedWithSemicolon(_ line: String) -> String { self == .bash ? line.dropLast() + ";\n" : line }

  /// Returns the comment that ends the output of `docker-machine env`. It tells the user how to evaluate that output in
  /// this shell.
  func evalHintComment(for commandLine: [String]) -> String {
    let program = commandLine[0].contains(where: { $0 == " " || $0 == "\\" }) ? "\"\(commandLine[0])\"" : commandLine[0]
    let line = ([program] + commandLine.dropFirst()).joined(separator: " ")
    let (comment, command) =
      switch self {
      case .bash: ("#", "eval $(\(line))")
      case .fish: ("#", "eval (\(line))")
      case .powershell: ("#", "& \(line) | Invoke-Expression")
      case .cmd: ("REM", "\t@FOR /f \"tokens=*\" %i IN ('\(line)') DO @%i")
      case .tcsh: (":", "eval `\(line)`")
      case .emacs: (";;", "(with-temp-buffer (shell-command \"\(line)\" (current-buffer)) (eval-buffer))")
      }
    return "\(comment) Run this command to configure your shell: \n\(comment) \(command)\n"
  }
}
