import SimBase

/// Applets that work on files and directories: `mkdir`, `rm`, `chmod` and others.
enum FileApplets {
  static func runMkdir(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    let parents = invocation.options.hasOption("p")
    var mode: UInt16 = 0o777 & ~invocation.files.creationMask
    if let text = invocation.options["m"] {
      guard let bits = permissionBitsAfterChmod(currentBits: 0o777, modeText: text) else {
        return invocation.failWithError("invalid mode '\(text)'")
      }
      mode = bits
    }
    if invocation.operands.isEmpty { return invocation.failWithError("missing operand") }
    return forEachOperand(invocation.operands, invocation: &invocation) { invocation, word throws(FileError) in
      let path = invocation.absolutePath(of: word)
      if invocation.assumedFolders.contains(path), invocation.files.isDirectory(path) { return }
      let isReported = invocation.options.hasOption("v") && !invocation.files.exists(path)
      try invocation.files.makeDirectory(path, createsParents: parents, mode: mode, at: invocation.now)
      if isReported { invocation.sink.print("created directory: '\(word)'") }
    } errorMessage: {
      "can't create directory '\($0)'"
    }
  }

  static func runRm(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    let isRecursive = invocation.options.hasOption("r")
    let isForced = invocation.options.hasOption("f")
    if invocation.operands.isEmpty { return isForced ? .done(0) : invocation.failWithError("missing operand") }
    let prompting = invocation.options.parsedOptions.last { ["f", "i", "I"].contains($0.name) }?.name
    let asks = prompting == "i" || prompting == "I" && (isRecursive || invocation.operands.count > 3)
    if asks, invocation.operands.contains(where: { invocation.files.exists(invocation.absolutePath(of: $0)) }) {
      return invocation.refuse("asking before removing is not modelled; use -f")
    }
    let takesDirectories = isRecursive || invocation.options.hasOption("d")
    return forEachOperand(invocation.operands, invocation: &invocation) { invocation, word throws(FileError) in
      let path = invocation.absolutePath(of: word)
      if isForced && invocation.files.entryWithoutFollowingLink(path) == nil { return }
      if invocation.files.entryWithoutFollowingLink(path)?.isDirectory == true && !takesDirectories {
        throw .isDirectory
      }
      try invocation.files.remove(path, recursive: isRecursive)
      if invocation.options.hasOption("v") { invocation.sink.print("removed '\(word)'") }
    } errorMessage: {
      "can't remove '\($0)'"
    }
  }

  static func runRmdir(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var paths: [String] = []
    for word in invocation.operands {
      let parents = word.indices.dropFirst().dropLast().filter { word[$0] == "/" }.map { String(word[..<$0]) }
      paths += [word] + (invocation.options.hasOption("p") ? parents.reversed() : [])
    }
    return forEachOperand(paths, invocation: &invocation) {
      invocation, word throws(FileError) in
      let path = invocation.absolutePath(of: word)
      if invocation.files.entryWithoutFollowingLink(path)?.isDirectory == false { throw .notDirectory }
      let hasEntries = (try? invocation.files.listDirectory(path))?.isEmpty == false
      if hasEntries, invocation.options.hasOption("ignore-fail-on-non-empty") { return }
      try invocation.files.remove(path)
    } errorMessage: {
      "'\($0)'"
    }
  }

  static func runChmod(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    // A mode such as `-x` looks like an option.
    let isOption = { (word: String) in word.hasPrefix("-") && FileEntry.applyChmodMode(word, to: 0) == nil }
    do { invocation.options = try chmodSyntax.parse(invocation.arguments.filter(isOption)) } catch {
      return invocation.failWithError(chmodSyntax.explain(error))
    }
    var arguments = invocation.arguments.filter { !isOption($0) }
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
        of: path,
        to: permissionBitsAfterChmod(currentBits: entry.mode, modeText: mode, isDirectory: entry.isDirectory)
          ?? entry.mode)
    } errorMessage: {
      $0
    }
  }

  static func runChown(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    var arguments = invocation.operands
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

  /// The options of `chmod` and `chown` that concern their messages, the root folder and symbolic links.
  static let ignoredPermissionOptions: String =
    "f|silent|quiet v|verbose c|changes h|no-dereference dereference H L P preserve-root no-preserve-root"

  private static let chmodSyntax: ToolSyntax = ToolSyntax("R|recursive", ignored: ignoredPermissionOptions)

  /// Returns the paths and, if the command has a recursive flag, all their descendants except symbolic links.
  private static func pathsWithDescendantsIfRecursive(_ paths: [String], invocation: Applet.Invocation)
    -> [String]
  {
    guard invocation.options.hasOption("R") else { return paths }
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
  fileprivate static func permissionBitsAfterChmod(
    currentBits mode: UInt16, modeText text: String, isDirectory: Bool = true
  ) -> UInt16? {
    if let number = UInt16(text, radix: 8) { return number }
    var result = mode
    for clause in text.split(separator: ",") {
      guard let sign = clause.firstIndex(where: { "+-=".contains($0) }) else { return nil }
      var bits: UInt16 = 0
      for letter in clause[clause.index(after: sign)...] {
        switch letter {
        case "r": bits |= 4
        case "w": bits |= 2
        case "x": bits |= 1
        case "X": if isDirectory || mode & 0o111 != 0 { bits |= 1 }
        case "s", "t": break
        default: return nil
        }
      }
      let who = clause[..<sign].isEmpty ? "ugo" : clause[..<sign].replacing("a", with: "ugo")
      for letter in who {
        guard let shift: UInt16 = ["u": 6, "g": 3, "o": 0][letter] else { return nil }
        if clause[sign] == "=" { result &= ~(7 << shift) }
        // The set-user-ID, set-group-ID and sticky bits belong to the user, the group and the others.
        let special: UInt16 = clause.contains(letter == "o" ? "t" : "s") ? 0o1000 << (shift / 3) : 0
        let changed = bits << shift | special
        result = clause[sign] == "-" ? result & ~changed : result | changed
      }
    }
    return result
  }

  static func runMktemp(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    let options = invocation.options
    let isDirectory = options.hasOption("d")
    var template = options.operands.first ?? "tmp.XXXXXX"
    if options.operands.isEmpty || options.hasOption("t") || options.hasOption("p") || options.hasOption("tmpdir") {
      let folder = options["p"] ?? options["tmpdir"].flatMap { $0.isEmpty ? nil : $0 }
      template = (folder ?? invocation.variables["TMPDIR"] ?? "/tmp") + "/" + template
    }
    var stem = template
    while stem.hasSuffix("X") { stem.removeLast() }
    let width = template.count - stem.count
    // The first free number: nothing random, so that a run repeats.
    for number in 1...9_999 {
      let digits = String(number)
      let path = invocation.absolutePath(
        of: stem + digits.leftPadded(to: width, with: "0") + (options["suffix"] ?? ""))
      if invocation.files.exists(path) { continue }
      if options.hasOption("u") { return InfoPrintingApplets.printTextAndExit(path, invocation: &invocation) }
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
    let format = invocation.options["c"] ?? "%n: %F, %s bytes, mode %a"
    let follows = invocation.options.hasOption("L")
    for (mark, letter) in zip(format, format.dropFirst()) where mark == "%" && !"nNsaAFuUgGY".contains(letter) {
      return invocation.refuse("%\(letter) is not modelled; the lab supports %n %N %s %a %A %F %u %U %g %G %Y")
    }
    return forEachOperand(invocation.operands, invocation: &invocation) { invocation, word throws(FileError) in
      let path = invocation.absolutePath(of: word)
      guard let entry = follows ? invocation.files.entry(path) : invocation.files.entryWithoutFollowingLink(path) else {
        throw .notFound
      }
      let kind: String
      var quoted = word
      switch entry.content {
      case .directory: kind = "directory"
      case .file, .unloaded: kind = entry.size == 0 ? "regular empty file" : "regular file"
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
        ("%g", String(entry.group)), ("%Y", String(seconds)), ("%N", quoted), ("%A", LsApplet.formatPermissions(entry)),
      ] { line = line.replacing(mark, with: text) }
      invocation.sink.print(line)
    } errorMessage: {
      "can't stat '\($0)'"
    }
  }

  // MARK: Shared helpers

  typealias OperandAction = (inout Applet.Invocation, String) throws(FileError) -> Void

  static func forEachOperand(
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

}

extension FileEntry {
  /// Applies a `chmod` mode to permission bits. Returns nil for an invalid mode.
  public static func applyChmodMode(_ text: String, to mode: UInt16) -> UInt16? {
    FileApplets.permissionBitsAfterChmod(currentBits: mode, modeText: text)
  }
}
