import SimBase

/// The `cp`, `mv` and `ln` applets, which take sources and a target.
enum FileTransferApplets {
  static func runCp(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    forEachSourceAndTarget(invocation.operands, invocation: &invocation) {
      invocation, source, target throws(FileError) in
      try copyEntry(invocation.absolutePath(of: source), to: target, invocation: &invocation)
    } errorMessage: { source, target, isReadable in
      isReadable ? "can't create '\(target)'" : "can't stat '\(source)'"
    }
  }

  static func runMv(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    forEachSourceAndTarget(invocation.operands, invocation: &invocation) {
      invocation, source, target throws(FileError) in
      try invocation.files.move(invocation.absolutePath(of: source), to: target)
    } errorMessage: { source, _, _ in
      "can't rename '\(source)'"
    }
  }

  static func runLn(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    let options = invocation.options
    let isSymbolic = options.hasOption("s")
    let operands = options.operands + (options.operands.count == 1 && !options.hasOption("t") ? ["."] : [])
    return forEachSourceAndTarget(operands, invocation: &invocation) { invocation, source, target throws(FileError) in
      if options.hasOption("f") { try? invocation.files.remove(target) }
      if isSymbolic { return try invocation.files.createSymlink(target, to: source, at: invocation.now) }
      if invocation.files.exists(target) { throw .exists }
      let contents = try invocation.files.read(invocation.absolutePath(of: source))
      try invocation.files.write(target, contents: contents, at: invocation.now)
    } errorMessage: { source, target, isReadable in
      isSymbolic || isReadable ? target : source
    }
  }

  private static func copyEntry(_ source: String, to target: String, invocation: inout Applet.Invocation)
    throws(FileError)
  {
    let options = invocation.options
    let isArchive = options.hasOption("a")
    let keepsLinks = (isArchive || options.hasOption("P")) && !options.hasOption("L")
    let found = keepsLinks ? invocation.files.entryWithoutFollowingLink(source) : invocation.files.entry(source)
    guard let entry = found else { throw .notFound }
    if keepsTarget(target, insteadOf: source, invocation: invocation) { return }
    switch entry.content {
    case .link(let destination):
      if invocation.files.entryWithoutFollowingLink(target) != nil { try invocation.files.remove(target) }
      return try invocation.files.createSymlink(target, to: destination, at: invocation.now)
    case .file:
      let contents = try invocation.files.read(source)
      try invocation.files.write(target, contents: contents, mode: entry.mode, at: invocation.now)
    case .directory:
      if !isArchive && !options.hasOption("r") { throw .isDirectory }
      if target.hasPrefix(source + "/") { throw .invalid }
      if !invocation.files.isDirectory(target) {
        try invocation.files.makeDirectory(target, mode: entry.mode, at: invocation.now)
      }
      for name in try invocation.files.listDirectory(source) {
        try copyEntry(source + "/" + name, to: target + "/" + name, invocation: &invocation)
      }
    }
    guard isArchive || options.hasOption("p") else { return }
    try invocation.files.touch(target, at: entry.modified)
    // The real cp also succeeds if it may not give a file away.
    try? invocation.files.setOwner(of: target, user: entry.user, group: entry.group)
  }

  /// Returns whether `-n` or `-u` protects an existing file.
  private static func keepsTarget(_ target: String, insteadOf source: String, invocation: Applet.Invocation) -> Bool {
    guard let old = invocation.files.entry(target), !old.isDirectory, let new = invocation.files.entry(source) else {
      return false
    }
    return invocation.options.hasOption("n") || invocation.options.hasOption("u") && old.modified >= new.modified
  }

  /// Runs `action` with each source as it was typed, and the absolute path of its target.
  private static func forEachSourceAndTarget(
    _ operands: [String], invocation: inout Applet.Invocation,
    perform action: (inout Applet.Invocation, String, String) throws(FileError) -> Void,
    errorMessage: (_ source: String, _ target: String, _ isSourceReadable: Bool) -> String
  ) -> Applet.StartResult {
    let options = invocation.options
    var sources = operands
    guard let last = options["t"] ?? sources.popLast(), !sources.isEmpty else {
      return invocation.failWithError("missing operand")
    }
    let target = invocation.absolutePath(of: last)
    let replacesLink =
      options.hasOption("no-dereference") && invocation.files.entryWithoutFollowingLink(target)?.isLink == true
    let goesInside = invocation.files.isDirectory(target) && !options.hasOption("T") && !replacesLink
    if !goesInside, sources.count > 1 || options.hasOption("t") {
      return invocation.failWithError("\(last): Not a directory")
    }
    var status = 0
    for word in sources {
      let source = invocation.absolutePath(of: word)
      let name = word.split(separator: "/").last.map(String.init) ?? word
      let path = goesInside ? FileTree.absolutePath(name, from: target) : target
      let shownTarget = goesInside ? path : last
      if keepsTarget(path, insteadOf: source, invocation: invocation) { continue }
      do throws(FileError) {
        try action(&invocation, word, path)
        let names = invocation.name == "ln" ? [shownTarget, word] : [word, shownTarget]
        if options.hasOption("v") { invocation.sink.print("'\(names[0])' -> '\(names[1])'") }
      } catch {
        let isReadable = error != .isDirectory && invocation.files.allowsAccess(.read, to: source)
        invocation.sink.writeError(
          "\(invocation.name): \(errorMessage(word, shownTarget, isReadable)): \(error.message)")
        status = 1
      }
    }
    return .done(status)
  }
}
