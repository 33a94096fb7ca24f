import SimBase

/// The shell's builtin commands, which change the shell's state or control its processes.
enum ShellBuiltin: String, CaseIterable, Sendable {
  case colon = ":"
  case `true`, `false`, cd, pwd, exit, `return`, `break`, `continue`, shift, set, export, unset, readonly, local, read,
    eval
  case dot = "."
  case source, wait, trap, type, command, kill, getopts, `let`, umask, alias, unalias, hash, times, jobs, ulimit,
    builtin, exec, shopt
  case nohup, time, timeout, sh, ash, bash, busybox, which

  /// The options and operands of the builtin; nil if it takes arbitrary words, or checks them itself.
  var syntax: ToolSyntax? {
    switch self {
    case .cd: ToolSyntax("L P", ignored: "e", maxOperands: 1)
    case .pwd: ToolSyntax("L|logical P|physical")
    case .alias: ToolSyntax("p")
    case .unalias: ToolSyntax("a")
    case .type: ToolSyntax("p|P", ignored: "a")
    case .which: ToolSyntax(ignored: "a|all skip-alias skip-functions skip-dot skip-tilde")
    case .hash: ToolSyntax(ignored: "r d l")
    // The shell has no arrays, so any use of one fails by itself.
    case .local: ToolSyntax("r x i", ignored: "a A")
    case .jobs: ToolSyntax("p l", ignored: "r", maxOperands: 0)
    case .read: ToolSyntax("r s p= t= n# u#", ignored: "e")
    case .shopt: ToolSyntax("s u q o")
    case .timeout:
      ToolSyntax(
        "s|signal= k|kill-after= preserve-status|p", ignored: "f|foreground v|verbose", stopsAtFirstOperand: true)
    case .ulimit: ToolSyntax("H S a c d e f i l m n q r s t u v x")
    case .umask: ToolSyntax(maxOperands: 1)
    case .unset: ToolSyntax("f v", ignored: "n")
    case .time: ToolSyntax(ignored: "p v", stopsAtFirstOperand: true)
    case .nohup, .trap, .wait: ToolSyntax(stopsAtFirstOperand: true)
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
