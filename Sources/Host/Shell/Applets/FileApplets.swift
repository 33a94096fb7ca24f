import SimBase

/// Applets that work on files and directories: `mkdir`, `rm`, `cp`, `mv`, `chmod` and others.
enum FileApplets {
  static func runMkdir(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var parents = false
    var mode: UInt16 = 0o755
    var reader = OptionReader(call.arguments)
    while let option = reader.nextOption() {
      switch option {
      case "p": parents = true
      case "m": mode = reader.takeOptionValue().flatMap { UInt16($0, radix: 8) } ?? mode
      case "v": break
      default: return call.fail("unrecognized option: \(option)")
      }
    }
    if reader.operands.isEmpty { return call.fail("missing operand") }
    return forEachOperand(reader.operands, &call) { call, word throws(FileError) in
      try call.files.makeDirectory(call.absolutePath(word), parents: parents, mode: mode, at: call.now)
    } complaint: {
      "can't create directory '\($0)'"
    }
  }

  static func runRm(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var isRecursive = false
    var isForced = false
    var reader = OptionReader(call.arguments)
    while let option = reader.nextOption() {
      switch option {
      case "r", "R": isRecursive = true
      case "f": isForced = true
      case "i", "v": break
      default: return call.fail("unrecognized option: \(option)")
      }
    }
    if reader.operands.isEmpty { return isForced ? .done(0) : call.fail("missing operand") }
    return forEachOperand(reader.operands, &call) { call, word throws(FileError) in
      let path = call.absolutePath(word)
      if isForced && call.files.entryWithoutFollowingLink(path) == nil { return }
      if call.files.entryWithoutFollowingLink(path)?.isDirectory == true && !isRecursive { throw .isDirectory }
      try call.files.remove(path, recursive: isRecursive)
    } complaint: {
      "can't remove '\($0)'"
    }
  }

  static func runRmdir(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    forEachOperand(call.arguments.filter { $0 != "-p" }, &call) { call, word throws(FileError) in
      let path = call.absolutePath(word)
      if call.files.entryWithoutFollowingLink(path)?.isDirectory == false { throw .notDirectory }
      try call.files.remove(path)
    } complaint: {
      "'\($0)'"
    }
  }

  static func runTouch(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var creates = true
    var reader = OptionReader(call.arguments)
    while let option = reader.nextOption() { if option == "c" { creates = false } }
    return forEachOperand(reader.operands, &call) { call, word throws(FileError) in
      let path = call.absolutePath(word)
      if creates || call.files.exists(path) { try call.files.touch(path, at: call.now) }
    } complaint: {
      $0
    }
  }

  static func runCp(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var isRecursive = false
    var reader = OptionReader(call.arguments)
    while let option = reader.nextOption() { if ["r", "R", "a"].contains(option) { isRecursive = true } }
    return forEachSourceAndTarget(reader.operands, &call) { call, source, target throws(FileError) in
      try copyEntry(source, to: target, isRecursive: isRecursive, &call)
    } complaint: { source, target, isReadable in
      isReadable ? "can't create '\(target)'" : "can't stat '\(source)'"
    }
  }

  private static func copyEntry(
    _ source: String, to target: String, isRecursive: Bool, _ call: inout Applet.AppletInvocation
  ) throws(FileError) {
    guard let entry = call.files.entry(source) else { throw .notFound }
    guard entry.isDirectory else {
      return try call.files.write(target, try call.files.read(source), mode: entry.mode, at: call.now)
    }
    if !isRecursive { throw .isDirectory }
    if target.hasPrefix(source + "/") { throw .invalid }
    if !call.files.isDirectory(target) { try call.files.makeDirectory(target, mode: entry.mode, at: call.now) }
    for name in try call.files.listDirectory(source) {
      try copyEntry(source + "/" + name, to: target + "/" + name, isRecursive: true, &call)
    }
  }

  static func runMv(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var reader = OptionReader(call.arguments)
    while reader.nextOption() != nil {}
    return forEachSourceAndTarget(reader.operands, &call) { call, source, target throws(FileError) in
      try call.files.move(source, to: target)
    } complaint: { source, _, _ in
      "can't rename '\(source)'"
    }
  }

  static func runLn(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var isSymbolic = false
    var isForced = false
    var reader = OptionReader(call.arguments)
    while let option = reader.nextOption() {
      if option == "s" { isSymbolic = true }
      if option == "f" { isForced = true }
    }
    guard let source = reader.operands.first else { return call.fail("missing operand") }
    let words = reader.operands.count > 1 ? reader.operands : [source, "."]
    return forEachSourceAndTarget(words, &call, sourceIsText: true) { call, source, target throws(FileError) in
      if isForced { try? call.files.remove(target) }
      if isSymbolic {
        try call.files.createSymlink(target, to: source, at: call.now)
      } else {
        if call.files.exists(target) { throw .exists }
        try call.files.write(target, try call.files.read(call.absolutePath(source)), at: call.now)
      }
    } complaint: { source, target, isReadable in
      isSymbolic || isReadable ? target : source
    }
  }

  static func runChmod(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var words = call.arguments.filter { !recursionFlags.contains($0) }
    guard words.count > 1 else { return call.fail("missing operand") }
    let mode = words.removeFirst()
    if applyingMode(0, mode) == nil { return call.fail("invalid mode '\(mode)'") }
    return forEachOperand(includingDescendants(words, call), &call) { call, word throws(FileError) in
      let path = call.absolutePath(word)
      guard let entry = call.files.entry(path) else { throw .notFound }
      try call.files.setMode(path, applyingMode(entry.mode, mode) ?? entry.mode)
    } complaint: {
      $0
    }
  }

  static func runChown(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var words = call.arguments.filter { !recursionFlags.contains($0) }
    guard words.count > 1 else { return call.fail("missing operand") }
    let names = words.removeFirst().split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false).map(
      String.init)
    var user: UInt32?
    var group: UInt32?
    if !names[0].isEmpty {
      user = AccountFile.readPasswdFile(call.files).numericID(of: names[0])
      if user == nil { return call.fail("unknown user \(names[0])") }
    }
    if names.count > 1, !names[1].isEmpty {
      group = AccountFile.readGroupFile(call.files).numericID(of: names[1])
      if group == nil { return call.fail("unknown group \(names[1])") }
    }
    return forEachOperand(includingDescendants(words, call), &call) { call, word throws(FileError) in
      let path = call.absolutePath(word)
      guard let entry = call.files.entryWithoutFollowingLink(path) else { throw .notFound }
      try call.files.setOwner(path, user: user ?? entry.user, group: group ?? entry.group)
    } complaint: {
      $0
    }
  }

  private static let recursionFlags = ["-R", "-Rf", "-fR", "-hR", "-Rh", "--recursive"]

  /// Returns the paths and, if the command has a recursive flag, all their descendants except symbolic links.
  private static func includingDescendants(_ words: [String], _ call: Applet.AppletInvocation) -> [String] {
    guard call.arguments.contains(where: { recursionFlags.contains($0) }) else { return words }
    return words.flatMap { word in
      let inside = ((try? call.files.listDirectory(call.absolutePath(word))) ?? []).map { "\(word)/\($0)" }
      return [word]
        + includingDescendants(
          inside.filter { call.files.entryWithoutFollowingLink(call.absolutePath($0))?.isLink == false }, call)
    }
  }

  /// Applies a `chmod` mode such as `644`, `+x` or `u+rw,go-w` to permission bits. Returns nil for an invalid mode.
  fileprivate static func applyingMode(_ mode: UInt16, _ text: String) -> UInt16? {
    if let number = UInt16(text, radix: 8) { return number }
    var result = mode
    for clause in text.split(separator: ",") {
      guard let sign = clause.firstIndex(where: { "+-=".contains($0) }) else { return nil }
      var bits: UInt16 = 0
      for letter in clause[clause.index(after: sign)...] {
        switch letter {
        case "r": bits |= 4
        case "w": bits |= 2
        case "x", "X": bits |= 1
        case "s", "t": break
        default: return nil
        }
      }
      let who = clause[..<sign].isEmpty ? "ugo" : clause[..<sign].replacing("a", with: "ugo")
      for letter in who {
        guard let shift: UInt16 = ["u": 6, "g": 3, "o": 0][letter] else { return nil }
        if clause[sign] == "=" { result &= ~(7 << shift) }
        result = clause[sign] == "-" ? result & ~(bits << shift) : result | bits << shift
      }
    }
    return result
  }

  static func runMktemp(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var isDirectory = false
    var reader = OptionReader(call.arguments)
    while let option = reader.nextOption() { if option == "d" { isDirectory = true } }
    let template = reader.operands.first ?? "/tmp/tmp.XXXXXX"
    var stem = template
    while stem.hasSuffix("X") { stem.removeLast() }
    let width = template.count - stem.count
    // The first free number: nothing random, so that a run repeats.
    for number in 1...9_999 {
      let digits = String(number)
      let path = call.absolutePath(stem + String(repeating: "0", count: max(0, width - digits.count)) + digits)
      if call.files.exists(path) { continue }
      do throws(FileError) {
        if isDirectory {
          try call.files.makeDirectory(path, mode: 0o700, at: call.now)
        } else {
          try call.files.write(path, [], mode: 0o600, at: call.now)
        }
      } catch {
        return call.fail("\(template): \(error.message)")
      }
      call.sink.print(path)
      return .done(0)
    }
    return call.fail("\(template): File exists")
  }

  static func runStat(_ call: inout Applet.AppletInvocation) -> Applet.StartResult {
    var format = "%n: %F, %s bytes, mode %a"
    var follows = false
    var reader = OptionReader(call.arguments)
    while let option = reader.nextOption() {
      if option == "c" { format = reader.takeOptionValue() ?? format }
      if option == "L" { follows = true }
    }
    return forEachOperand(reader.operands, &call) { call, word throws(FileError) in
      let path = call.absolutePath(word)
      guard let entry = follows ? call.files.entry(path) : call.files.entryWithoutFollowingLink(path) else {
        throw .notFound
      }
      let kind: String
      var quoted = word
      switch entry.content {
      case .directory: kind = "directory"
      case .file: kind = entry.size == 0 ? "regular empty file" : "regular file"
      case .link(let target):
        kind = "symbolic link"
        quoted = "'\(word)' -> '\(target)'"
      }
      let seconds = call.zeroSeconds + entry.modified.nanoseconds / 1_000_000_000
      var line = format
      for (mark, text) in [
        ("%n", word), ("%s", String(entry.size)), ("%a", String(entry.mode, radix: 8)), ("%F", kind),
        ("%U", AccountFile.readPasswdFile(call.files).displayName(entry.user)),
        ("%G", AccountFile.readGroupFile(call.files).displayName(entry.group)), ("%u", String(entry.user)),
        ("%g", String(entry.group)), ("%Y", String(seconds)), ("%N", quoted),
      ] { line = line.replacing(mark, with: text) }
      call.sink.print(line)
    } complaint: {
      "can't stat '\($0)'"
    }
  }

  // MARK: Shared helpers

  private typealias OperandAction = (inout Applet.AppletInvocation, String) throws(FileError) -> Void

  private static func forEachOperand(
    _ words: [String], _ call: inout Applet.AppletInvocation, _ action: OperandAction, complaint: (String) -> String
  ) -> Applet.StartResult {
    var status = 0
    for word in words {
      do throws(FileError) { try action(&call, word) } catch {
        call.sink.writeError("\(call.name): \(complaint(word)): \(error.message)")
        status = 1
      }
    }
    return .done(status)
  }

  private typealias TransferAction = (inout Applet.AppletInvocation, String, String) throws(FileError) -> Void

  /// Runs `action` for each source and target of `cp`, `mv` or `ln`. Several sources need a directory as target.
  private static func forEachSourceAndTarget(
    _ words: [String], _ call: inout Applet.AppletInvocation, sourceIsText: Bool = false, _ action: TransferAction,
    complaint: (_ source: String, _ target: String, _ isSourceReadable: Bool) -> String
  ) -> Applet.StartResult {
    guard words.count > 1, let last = words.last else { return call.fail("missing operand") }
    let target = call.absolutePath(last)
    let goesInside = call.files.isDirectory(target)
    if words.count > 2 && !goesInside { return call.fail("\(last): Not a directory") }
    var status = 0
    for word in words.dropLast() {
      let name = word.split(separator: "/").last.map(String.init) ?? word
      let path = goesInside ? FileTree.absolutePath(name, from: target) : target
      do throws(FileError) { try action(&call, sourceIsText ? word : call.absolutePath(word), path) } catch {
        let isReadable = error != .isDirectory && call.files.allowsAccess(.read, call.absolutePath(word))
        call.sink.writeError("\(call.name): \(complaint(word, goesInside ? path : last, isReadable)): \(error.message)")
        status = 1
      }
    }
    return .done(status)
  }
}

extension FileEntry {
  /// Applies a `chmod` mode to permission bits. Returns nil for an invalid mode.
  public static func parseChmodMode(_ text: String, from mode: UInt16) -> UInt16? {
    FileApplets.applyingMode(mode, text)
  }
}
