import SimBase

/// How a shell sets a variable, unsets it, and runs what a command prints.
///
/// Source: docker/machine v0.16.2 `commands/env.go`.
enum ShellSyntax {
  case bash, fish, powershell, cmd, tcsh, emacs

  /// The syntax of the shell of this name; what is not known is taken for `bash`.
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

  func set(_ name: String, _ value: String) -> String {
    switch self {
    case .bash: "export \(name)=\"\(value)\"\n"
    case .fish: "set -gx \(name) \"\(value)\";\n"
    case .powershell: "$Env:\(name) = \"\(value)\"\n"
    case .cmd: "SET \(name)=\(value)\n"
    case .tcsh: "setenv \(name) \"\(value)\";\n"
    case .emacs: "(setenv \"\(name)\" \"\(value)\")\n"
    }
  }

  func unset(_ name: String) -> String {
    switch self {
    case .bash: "unset \(name)\n"
    case .fish: "set -e \(name);\n"
    case .powershell: "Remove-Item Env:\\\\\(name)\n"
    case .cmd: "SET \(name)=\n"
    case .tcsh: "unsetenv \(name);\n"
    case .emacs: "(setenv \"\(name)\" nil)\n"
    }
  }

  /// A line that another kind of command may follow: `eval $(…)` without quotes makes one line of all.
  func closed(_ line: String) -> String { self == .bash ? line.dropLast() + ";\n" : line }

  /// The comment that tells how to use the lines before it; it repeats the command line.
  func hint(_ words: [String]) -> String {
    let program = words[0].contains(where: { $0 == " " || $0 == "\\" }) ? "\"\(words[0])\"" : words[0]
    let line = ([program] + words.dropFirst()).joined(separator: " ")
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
