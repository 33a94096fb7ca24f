import SimBase

/// The shell's builtin commands, which change the shell's state or control its processes.
enum ShellBuiltin: String, CaseIterable, Sendable {
  case colon = ":"
  case `true`, `false`, cd, pwd, exit, `return`, `break`, `continue`, shift, set, export, unset, readonly, local, read,
    eval
  case dot = "."
  case source, wait, trap, type, command, kill, getopts, `let`, umask, alias, unalias, hash, times, jobs, ulimit,
    builtin, exec
  case nohup, time, timeout, sh, ash, bash, busybox, which

  /// The options and operands of the builtin; nil if it takes arbitrary words, or checks them itself.
  var syntax: ToolSyntax? {
    switch self {
    case .cd: ToolSyntax("L P", maxOperands: 1)
    case .pwd: ToolSyntax("L P", maxOperands: 0)
    case .alias: ToolSyntax("p")
    case .unalias, .type, .which: ToolSyntax("a")
    case .hash, .local: ToolSyntax("r")
    case .jobs: ToolSyntax("p", maxOperands: 0)
    case .read: ToolSyntax("r s p= t=")
    case .timeout: ToolSyntax("s|signal= k|kill-after= foreground", stopsAtFirstOperand: true)
    case .ulimit: ToolSyntax("H S a c d e f i l m n q r s t u v x", maxOperands: 1)
    case .umask: ToolSyntax(maxOperands: 1)
    case .unset: ToolSyntax("f v")
    case .nohup, .time, .trap, .wait: ToolSyntax(stopsAtFirstOperand: true)
    default: nil
    }
  }

  /// Whether the builtin also exists as a program under `/bin`.
  var isAlsoAFile: Bool {
    switch self {
    case .true, .false, .pwd, .kill, .nohup, .time, .timeout, .sh, .ash, .bash, .busybox, .which: true
    default: false
    }
  }
}
