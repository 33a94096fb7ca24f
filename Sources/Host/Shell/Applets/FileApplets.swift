import SimBase

/// Applets that work on files and directories: `mkdir`, `rm`, `cp`, `mv`, `chmod` and others.
enum FileApplets {
  static func runMkdir(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var parents = false
    var mode: UInt16 = 0o755
    var reader = CommandLineOptionReader(invocation.arguments)
    while let option = reader.nextOption() {
      switch option {
      case "p": parents = true
      case "m": mode = reader.takeOptionValue().flatMap { UInt16($0, radix: 8) } ?? mode
      case "v": break
      default: return invocation.failWithError("unrecognized option: \(option)")
      }
    }
    if reader.operands.isEmpty { return invocation.failWithError("missing operand") }
    return forEachOperand(reader.operands, invocation: &invocation) { invocation, word throws(FileError) in
      try invocation.files.makeDirectory(
        invocation.absolutePath(of: word), createsParents: parents, mode: mode, at: invocation.now)
    } errorMessage: {
      "can't create directory '\($0)'"
    }
  }

  static func runRm(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var isRecursive = false
    var isForced = false
    var reader = CommandLineOptionReader(invocation.arguments)
    while let option = reader.nextOption() {
      switch option {
      case "r", "R": isRecursive = true
      case "f": isForced = true
      case "i", "v": break
      default: return invocation.failWithError("unrecognized option: \(option)")
      }
    }
    if reader.operands.isEmpty { return isForced ? .done(0) : invocation.failWithError("missing operand") }
    return forEachOperand(reader.operands, invocation: &invocation) { invocation, word throws(FileError) in
      let path = invocation.absolutePath(of: word)
      if isForced && invocation.files.entryWithoutFollowingLink(path) == nil { return }
      if invocation.files.entryWithoutFollowingLink(path)?.isDirectory == true && !isRecursive { throw .isDirectory }
      try invocation.files.remove(path, recursive: isRecursive)
    } errorMessage: {
      "can't remove '\($0)'"
    }
  }

  static func runRmdir(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    forEachOperand(invocation.arguments.filter { $0 != "-p" }, invocation: &invocation) {
      invocation, word throws(FileError) in
      let path = invocation.absolutePath(of: word)
      if invocation.files.entryWithoutFollowingLink(path)?.isDirectory == false { throw .notDirectory }
      try invocation.files.remove(path)
    } errorMessage: {
      "'\($0)'"
    }
  }

  static func runTouch(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var creates = true
    var reader = CommandLineOptionReader(invocation.arguments)
    while let option = reader.nextOption() { if option == "c" { creates = false } }
    return forEachOperand(reader.operands, invocation: &invocation) { invocation, word throws(FileError) in
      let path = invocation.absolutePath(of: word)
      if creates || invocation.files.exists(path) { try invocation.files.touch(path, at: invocation.now) }
    } errorMessage: {
      $0
    }
  }

  static func runCp(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var isRecursive = false
    var reader = CommandLineOptionReader(invocation.arguments)
    while let option = reader.nextOption() { if ["r", "R", "a"].contains(option) { isRecursive = true } }
    return forEachSourceAndTarget(reader.operands, invocation: &invocation) {
      invocation, source, target throws(FileError) in
      try copyEntry(source, to: target, isRecursive: isRecursive, invocation: &invocation)
    } errorMessage: { source, target, isReadable in
      isReadable ? "can't create '\(target)'" : "can't stat '\(source)'"
    }
  }

  private static func copyEntry(
    _ source: String, to target: String, isRecursive: Bool, invocation: inout Applet.Invocation
  ) throws(FileError) {
    guard let entry = invocation.files.entry(source) else { throw .notFound }
    guard entry.isDirectory else {
      return try invocation.files.write(
        target, contents: try invocation.files.read(source), mode: entry.mode, at: invocation.now)
    }
    if !isRecursive { throw .isDirectory }
    if target.hasPrefix(source + "/") { throw .invalid }
    if !invocation.files.isDirectory(target) {
      try invocation.files.makeDirectory(target, mode: entry.mode, at: invocation.now)
    }
    for name in try invocation.files.listDirectory(source) {
      try copyEntry(source + "/" + name, to: target + "/" + name, isRecursive: true, invocation: &invocation)
    }
  }

  static func runMv(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var reader = CommandLineOptionReader(invocation.arguments)
    while reader.nextOption() != nil {}
    return forEachSourceAndTarget(reader.operands, invocation: &invocation) {
      invocation, source, target throws(FileError) in
      try invocation.files.move(source, to: target)
    } errorMessage: { source, _, _ in
      "can't rename '\(source)'"
    }
  }

  static func runLn(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var isSymbolic = false
    var isForced = false
    var reader = CommandLineOptionReader(invocation.arguments)
    while let option = reader.nextOption() {
      if option == "s" { isSymbolic = true }
      if option == "f" { isForced = true }
    }
    guard let source = reader.operands.first else { return invocation.failWithError("missing operand") }
    let operands = reader.operands.count > 1 ? reader.operands : [source, "."]
    return forEachSourceAndTarget(operands, invocation: &invocation, keepsSourceUnresolved: true) {
      invocation, source, target throws(FileError) in
      if isForced { try? invocation.files.remove(target) }
      if isSymbolic {
        try invocation.files.createSymlink(target, to: source, at: invocation.now)
      } else {
        if invocation.files.exists(target) { throw .exists }
        try invocation.files.write(
          target, contents: try invocation.files.read(invocation.absolutePath(of: source)), at: invocation.now)
      }
    } errorMessage: { source, target, isReadable in
      isSymbolic || isReadable ? target : source
    }
  }

  static func runChmod(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var arguments = invocation.arguments.filter { !recursionFlags.contains($0) }
    guard arguments.count > 1 else { return invocation.failWithError("missing operand") }
    let mode = arguments.removeFirst()
    if permissionBitsAfterChmod(currentBits: 0, modeText: mode) == nil {
      return invocation.failWithError("invalid mode '\(mode)'")
    }
    return forEachOperand(pathsWithDescendantsIfRecursive(arguments, invocation: invocation), invocation: &invocation) {
      invocation, word throws(FileError) in
      let path = invocation.absolutePath(of: word)
      guard let entry = invocation.files.entry(path) else { throw .notFound }
      try invocation.files.setMode(
        of: path, to: permissionBitsAfterChmod(currentBits: entry.mode, modeText: mode) ?? entry.mode)
    } errorMessage: {
      $0
    }
  }

  static func runChown(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var arguments = invocation.arguments.filter { !recursionFlags.contains($0) }
    guard arguments.count > 1 else { return invocation.failWithError("missing operand") }
    let names = arguments.removeFirst().split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false).map(
      String.init)
    var user: UInt32?
    var group: UInt32?
    if !names[0].isEmpty {
      user = AccountFile.readPasswdFile(in: invocation.files).resolveAccountID(nameOrNumber: names[0])
      if user == nil { return invocation.failWithError("unknown user \(names[0])") }
    }
    if names.count > 1, !names[1].isEmpty {
      group = AccountFile.readGroupFile(in: invocation.files).resolveAccountID(nameOrNumber: names[1])
      if group == nil { return invocation.failWithError("unknown group \(names[1])") }
    }
    return forEachOperand(pathsWithDescendantsIfRecursive(arguments, invocation: invocation), invocation: &invocation) {
      invocation, word throws(FileError) in
      let path = invocation.absolutePath(of: word)
      guard let entry = invocation.files.entryWithoutFollowingLink(path) else { throw .notFound }
      try invocation.files.setOwner(of: path, user: user ?? entry.user, group: group ?? entry.group)
    } errorMessage: {
      $0
    }
  }

  private static let recursionFlags = ["-R", "-Rf", "-fR", "-hR", "-Rh", "--recursive"]

  /// Returns the paths and, if the command has a recursive flag, all their descendants except symbolic links.
  private static func pathsWithDescendantsIfRecursive(_ paths: [String], invocation: Applet.Invocation)
    -> [String]
  {
    guard invocation.arguments.contains(where: { recursionFlags.contains($0) }) else { return paths }
    return paths.flatMap { word in
      let inside = ((try? invocation.files.listDirectory(invocation.absolutePath(of: word))) ?? []).map {
        "\(word)/\($0)"
      }
      return [word]
        + pathsWithDescendantsIfRecursive(
          inside.filter {
            invocation.files.entryWithoutFollowingLink(invocation.absolutePath(of: $0))?.isLink == false
          }, invocation: invocation)
    }
  }

  /// Applies a `chmod` mode such as `644`, `+x` or `u+rw,go-w` to permission bits. Returns nil for an invalid mode.
  fileprivate static func permissionBitsAfterChmod(currentBits mode: UInt16, modeText text: String) -> UInt16? {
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

  static func runMktemp(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var isDirectory = false
    var reader = CommandLineOptionReader(invocation.arguments)
    while let option = reader.nextOption() { if option == "d" { isDirectory = true } }
    let template = reader.operands.first ?? "/tmp/tmp.XXXXXX"
    var stem = template
    while stem.hasSuffix("X") { stem.removeLast() }
    let width = template.count - stem.count
    // The first free number: nothing random, so that a run repeats.
    for number in 1...9_999 {
      let digits = String(number)
      let path = invocation.absolutePath(
        of: stem + String(repeating: "0", count: max(0, width - digits.count)) + digits)
      if invocation.files.exists(path) { continue }
      do throws(FileError) {
        if isDirectory {
          try invocation.files.makeDirectory(path, mode: 0o700, at: invocation.now)
        } else {
          try invocation.files.write(path, contents: [], mode: 0o600, at: invocation.now)
        }
      } catch {
        return invocation.failWithError("\(template): \(error.message)")
      }
      invocation.sink.print(path)
      return .done(0)
    }
    return invocation.failWithError("\(template): File exists")
  }

  static func runStat(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var format = "%n: %F, %s bytes, mode %a"
    var follows = false
    var reader = CommandLineOptionReader(invocation.arguments)
    while let option = reader.nextOption() {
      if option == "c" { format = reader.takeOptionValue() ?? format }
      if option == "L" { follows = true }
    }
    return forEachOperand(reader.operands, invocation: &invocation) { invocation, word throws(FileError) in
      let path = invocation.absolutePath(of: word)
      guard let entry = follows ? invocation.files.entry(path) : invocation.files.entryWithoutFollowingLink(path) else {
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
      let seconds = invocation.zeroSeconds + entry.modified.nanoseconds / 1_000_000_000
      var line = format
      for (mark, text) in [
        ("%n", word), ("%s", String(entry.size)), ("%a", String(entry.mode, radix: 8)), ("%F", kind),
        ("%U", AccountFile.readPasswdFile(in: invocation.files).displayName(forID: entry.user)),
        ("%G", AccountFile.readGroupFile(in: invocation.files).displayName(forID: entry.group)),
        ("%u", String(entry.user)),
        ("%g", String(entry.group)), ("%Y", String(seconds)), ("%N", quoted),
      ] { line = line.replacing(mark, with: text) }
      invocation.sink.print(line)
    } errorMessage: {
      "can't stat '\($0)'"
    }
  }

  // MARK: Shared helpers

  private typealias OperandAction = (inout Applet.Invocation, String) throws(FileError) -> Void

  private static func forEachOperand(
    _ operands: [String], invocation: inout Applet.Invocation, perform action: OperandAction,
    errorMessage: (String) -> String
  ) -> Applet.StartResult {
    var status = 0
    for word in operands {
      do throws(FileError) { try action(&invocation, word) } catch {
        invocation.sink.writeError("\(invocation.name): \(errorMessage(word)): \(error.message)")
        status = 1
      }
    }
    return .done(status)
  }

  private typealias TransferAction = (inout Applet.Invocation, String, String) throws(FileError) -> Void

  /// Runs `action` for each source and target pair of `cp`, `mv` or `ln`. If there are several sources, the target must
  /// be a directory.
  private static func forEachSourceAndTarget(
    _ operands: [String], invocation: inout Applet.Invocation, keepsSourceUnresolved: Bool = false,
    perform action: TransferAction,
    errorMessage: (_ source: String, _ target: String, _ isSourceReadable: Bool) -> String
  ) -> Applet.StartResult {
    guard operands.count > 1, let last = operands.last else { return invocation.failWithError("missing operand") }
    let target = invocation.absolutePath(of: last)
    let goesInside = invocation.files.isDirectory(target)
    if operands.count > 2 && !goesInside { return invocation.failWithError("\(last): Not a directory") }
    var status = 0
    for word in operands.dropLast() {
      let name = word.split(separator: "/").last.map(String.init) ?? word
      let path = goesInside ? FileTree.absolutePath(name, from: target) : target
      do throws(FileError) {
        try action(&invocation, keepsSourceUnresolved ? word : invocation.absolutePath(of: word), path)
      } catch {
        let isReadable =
          error != .isDirectory && invocation.files.allowsAccess(.read, to: invocation.absolutePath(of: word))
        invocation.sink.writeError(
          "\(invocation.name): \(errorMessage(word, goesInside ? path : last, isReadable)): \(error.message)")
        status = 1
      }
    }
    return .done(status)
  }
}

extension FileEntry {
  /// Applies a `chmod` mode to permission bits. Returns nil for an invalid mode.
  public static func applyChmodMode(_ text: String, to mode: UInt16) -> UInt16? {
    FileApplets.permissionBitsAfterChmod(currentBits: mode, modeText: text)
  }
}
