import SimBase

/// The `sysctl`, `sudo` and `watch` applets.
enum SystemApplets {
  /// Prints or sets kernel parameters under `/proc/sys`.
  static func runSysctl(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var reader = OptionReader(call.arguments)
    var letters: [String] = []
    while let letter = reader.nextOption() { letters.append(letter) }
    var status = 0
    for word in letters.contains("a") ? [""] : reader.operands {
      let (name, value) = splitAssignment(word)
      let key = name.replacing(".", with: "/")
      do throws(FileError) {
        if !call.files.exists("/proc/sys/" + key) { throw .notFound }
        if let value { try call.files.write("/proc/sys/" + key, Array((value + "\n").utf8), at: call.now) }
        for path in call.files.filesBelow("/proc/sys/" + key, from: "/") {
          let label = String(path.dropFirst("/proc/sys/".count)).replacing("/", with: ".")
          call.sink.print((letters.contains("n") ? "" : "\(label) = ") + (call.files.readText(path) ?? "").trimmed())
        }
      } catch {
        let text = error == .notFound ? ": '\(key)' is an unknown key" : " setting key '\(name)': \(error.message)"
        call.sink.writeError("sysctl: error" + text)
        status = 1
      }
    }
    return .done(status)
  }

  /// Runs the `sudo` applet. Switching users is not modelled, so the shell must already run as root.
  static func runSudo(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var reader = OptionReader(call.arguments, permutes: false)
    while let option = reader.nextOption() {
      if option == "u", reader.takeOptionValue() != "root" {
        return call.fail("other users than root are not modelled")
      }
      if !"uEHSiknsv".includes(option) { return call.fail("option '\(option)' is not modelled") }
    }
    if call.user.userID != 0 { return call.fail("changing a process's user is not modelled: start the shell as root") }
    if call.arguments.isEmpty { return call.fail("usage: sudo COMMAND") }
    let words = reader.operands
    // `sudo -i` and `sudo su` ask for a root shell, which the current shell already is.
    if words.isEmpty || words[0] == "su" && words.dropFirst().allSatisfy(["-", "root"].contains) { return .done(0) }
    return .run(words[0].contains("=") ? ["env"] + words : words, nil)
  }

  /// Runs a command repeatedly, clearing the screen each time.
  static func runWatch(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var reader = OptionReader(call.arguments, permutes: false)
    var pause = "2"
    var title = #"printf 'Every %.1fs: %-47s %s\n\n' "$1" "$2" "$(date '+%Y-%m-%d %H:%M:%S')""#
    while let option = reader.nextOption() {
      if option == "n" { pause = reader.takeOptionValue() ?? "" }
      if option == "t" { title = ":" }
    }
    if Applet.parseSleepDuration(pause) == nil { return call.fail("invalid number '\(pause)'") }
    if reader.operands.isEmpty { return call.fail("missing operand") }
    let script = #"while :; do printf '\033[H\033[J'; \#(title); sh -c "$2"; sleep "$1"; done"#
    return .run(["sh", "-c", script, "watch", pause, reader.operands.joined(separator: " ")], nil)
  }
}
