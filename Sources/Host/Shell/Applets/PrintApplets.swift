import SimBase

/// Applets that print information and read no input, such as `echo`, `env`, `id` and `uname`.
enum PrintApplets {
  static func printConstant(_ text: String, _ call: inout Applet.AppletInvocation, status: Int = 0)
    -> Applet.StartResult
  {
    call.sink.print(text)
    return .done(status)
  }

  static func runEcho(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var words = call.arguments[...]
    var endsLine = true
    var resolves = false
    while let word = words.first, word.count > 1, word.hasPrefix("-"),
      word.dropFirst().allSatisfy({ "neE".contains($0) })
    {
      words.removeFirst()
      if word.contains("n") { endsLine = false }
      if word.contains("e") { resolves = true }
      if word.contains("E") { resolves = false }
    }
    var bytes = Array(words.joined(separator: " ").utf8)
    if resolves {
      let resolved = BackslashEscapes.unescape(bytes, octalNeedsZero: true)
      bytes = resolved.bytes
      if resolved.isCut { endsLine = false }
    }
    call.sink.out += bytes
    if endsLine { call.sink.out.append(newlineByte) }
    return .done(0)
  }

  static func runEnv(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var reader = OptionReader(call.arguments, permutes: false)
    var variables = call.variables
    while let option = reader.nextOption() {
      switch option {
      case "i": variables = ShellVariables()
      case "u": variables.unset(reader.takeOptionValue() ?? "")
      default: return call.fail("invalid option -- '\(option)'", 125)
      }
    }
    var words = reader.operands[...]
    while let word = words.first, let value = splitAssignment(word).value {
      words.removeFirst()
      variables.set(splitAssignment(word).name, value)
      variables.export(splitAssignment(word).name)
    }
    if !words.isEmpty { return .run(Array(words), variables) }
    for (name, value) in variables.environment { call.sink.print("\(name)=\(value)") }
    return .done(0)
  }

  static func runPrintenv(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    let environment = call.variables.environment
    if call.arguments.isEmpty { for (name, value) in environment { call.sink.print("\(name)=\(value)") } }
    var status = 0
    for name in call.arguments {
      if let value = environment[name] { call.sink.print(value) } else { status = 1 }
    }
    return .done(status)
  }

  static func runId(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    let users = AccountFile.readPasswdFile(call.files)
    let groups = AccountFile.readGroupFile(call.files)
    var user = call.user
    var words = call.arguments
    if let name = words.last, !name.hasPrefix("-") {
      guard let known = try? UserIdentity(name, in: call.files), users.findEntry(name) != nil else {
        return call.fail("unknown user \(name)")
      }
      user = known
      words.removeLast()
    }
    let all = [user.groupID] + user.groups.filter { $0 != user.groupID }
    func formatIDWithName(_ number: Int, in file: AccountFile) -> String {
      "\(number)" + (file.entryForID(of: number).map { "(\($0.name))" } ?? "")
    }
    func accountName(_ number: Int, in file: AccountFile) -> String {
      file.entryForID(of: number)?.name ?? String(number)
    }
    switch words.joined().filter({ $0 != "-" }) {
    case "u": call.sink.print("\(user.userID)")
    case "g": call.sink.print("\(user.groupID)")
    case "G": call.sink.print(all.map { "\($0)" }.joined(separator: " "))
    case "un", "nu": call.sink.print(accountName(user.userID, in: users))
    case "gn", "ng": call.sink.print(accountName(user.groupID, in: groups))
    case "Gn", "nG": call.sink.print(all.map { accountName($0, in: groups) }.joined(separator: " "))
    default:
      call.sink.print(
        "uid=\(formatIDWithName(user.userID, in: users)) gid=\(formatIDWithName(user.groupID, in: groups)) "
          + "groups=\(all.map { formatIDWithName($0, in: groups) }.joined(separator: ","))")
    }
    return .done(0)
  }

  static func runWhoami(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    guard let name = AccountFile.readPasswdFile(call.files).entryForID(of: call.user.userID)?.name else {
      return call.fail("unknown uid \(call.user.userID)")
    }
    return printConstant(name, &call)
  }

  static func runUname(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    let host = call.variables["HOSTNAME"] ?? call.files.readText("/etc/hostname")?.trimmed() ?? "localhost"
    let fields = ["s": "Linux", "n": host, "r": "6.8.0-swarmlab", "v": "#1 SMP", "m": "x86_64", "o": "GNU/Linux"]
    var letters: [String] = []
    var reader = OptionReader(call.arguments)
    while let option = reader.nextOption() { letters.append(option) }
    let order = ["s", "n", "r", "v", "m", "o"]
    let chosen =
      if letters.contains("a") { order } else if letters.isEmpty { ["s"] } else { order.filter(letters.contains) }
    call.sink.print(chosen.compactMap { fields[$0] }.joined(separator: " "))
    return .done(0)
  }
}

/// The `basename`, `dirname`, `readlink` and `realpath` applets.
enum PathApplets {
  static func runBasename(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    guard let path = call.arguments.first else { return call.fail("missing operand") }
    var name = path.split(separator: "/").last.map(String.init) ?? (path.hasPrefix("/") ? "/" : "")
    if call.arguments.count > 1, name != call.arguments[1], name.hasSuffix(call.arguments[1]) {
      name.removeLast(call.arguments[1].count)
    }
    call.sink.print(name)
    return .done(0)
  }

  static func runDirname(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    guard let path = call.arguments.first else { return call.fail("missing operand") }
    var parts = path.split(separator: "/").map(String.init)
    _ = parts.popLast()
    let isRooted = path.hasPrefix("/")
    let joined = parts.joined(separator: "/")
    let directory = if isRooted { "/" + joined } else if parts.isEmpty { "." } else { joined }
    call.sink.print(directory)
    return .done(0)
  }

  static func runRealpath(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var status = 0
    for word in call.arguments where !word.hasPrefix("-") {
      let path = call.absolutePath(word)
      if call.name == "readlink", !call.arguments.contains("-f") {
        guard case .link(let target)? = call.files.entryWithoutFollowingLink(path)?.content else {
          status = 1
          continue
        }
        call.sink.print(target)
      } else if let real = call.files.realPath(path) {
        call.sink.print(real)
      } else {
        call.sink.writeError("\(call.name): \(word): No such file or directory")
        status = 1
      }
    }
    return .done(status)
  }
}
