import SimBase

/// The `sysctl`, `sudo` and `watch` applets.
enum SystemApplets {
  /// Prints or sets kernel parameters under `/proc/sys`.
  static func runSysctl(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var reader = CommandLineOptionReader(invocation.arguments)
    var letters: [String] = []
    while let letter = reader.nextOption() { letters.append(letter) }
    var status = 0
    for word in letters.contains("a") ? [""] : reader.operands {
      let (name, value) = splitAssignment(word)
      let key = name.replacing(".", with: "/")
      do throws(FileError) {
        if !invocation.files.exists("/proc/sys/" + key) { throw .notFound }
        if let value {
          try invocation.files.write("/proc/sys/" + key, contents: Array((value + "\n").utf8), at: invocation.now)
        }
        for path in invocation.files.listFilesRecursively(at: "/proc/sys/" + key, relativeTo: "/") {
          let label = String(path.dropFirst("/proc/sys/".count)).replacing("/", with: ".")
          invocation.sink.print(
            (letters.contains("n") ? "" : "\(label) = ") + (invocation.files.readText(path) ?? "").trimmed())
        }
      } catch {
        let text = error == .notFound ? ": '\(key)' is an unknown key" : " setting key '\(name)': \(error.message)"
        invocation.sink.writeError("sysctl: error" + text)
        status = 1
      }
    }
    return .done(status)
  }

  /// Runs the `sudo` applet. Switching users is not modelled, so the shell must already run as root.
  static func runSudo(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var reader = CommandLineOptionReader(invocation.arguments, permutes: false)
    while let option = reader.nextOption() {
      if option == "u", reader.takeOptionValue() != "root" {
        return invocation.failWithError("other users than root are not modelled")
      }
      if !"uEHSiknsv".includes(option) { return invocation.failWithError("option '\(option)' is not modelled") }
    }
    if invocation.user.userID != 0 {
      return invocation.failWithError("changing a process's user is not modelled: start the shell as root")
    }
    if invocation.arguments.isEmpty { return invocation.failWithError("usage: sudo COMMAND") }
    let operands = reader.operands
    // `sudo -i` and `sudo su` ask for a root shell, which the current shell already is.
    if operands.isEmpty || operands[0] == "su" && operands.dropFirst().allSatisfy(["-", "root"].contains) {
      return .done(0)
    }
    return .run(operands[0].contains("=") ? ["env"] + operands : operands, nil)
  }

  /// Runs a command repeatedly, clearing the screen each time.
  static func runWatch(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var reader = CommandLineOptionReader(invocation.arguments, permutes: false)
    var pause = "2"
    var title = #"printf 'Every %.1fs: %-47s %s\n\n' "$1" "$2" "$(date '+%Y-%m-%d %H:%M:%S')""#
    while let option = reader.nextOption() {
      if option == "n" { pause = reader.takeOptionValue() ?? "" }
      if option == "t" { title = ":" }
    }
    if Applet.parseSleepDuration(pause) == nil { return invocation.failWithError("invalid number '\(pause)'") }
    if reader.operands.isEmpty { return invocation.failWithError("missing operand") }
    let script = #"while :; do printf '\033[H\033[J'; \#(title); sh -c "$2"; sleep "$1"; done"#
    return .run(["sh", "-c", script, "watch", pause, reader.operands.joined(separator: " ")], nil)
  }
}
