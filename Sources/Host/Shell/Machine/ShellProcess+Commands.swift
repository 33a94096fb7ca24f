import SimBase

/// Runs expanded commands and applies their redirections.
extension ShellProcess {
  /// Runs a command: a function, a builtin, an applet, a script, or a program that the container or node provides.
  mutating func dispatchCommand(
    _ arguments: [String], _ task: inout ShellTask, _ context: inout ShellContext, skippingFunctions: Bool = false
  ) {
    let name = arguments[0]
    task.title = arguments.joined(separator: " ")
    if !skippingFunctions, let body = task.functions[name] {
      task.frames += [.call(positional: task.positional, locals: []), .begin(body)]
      task.positional = Array(arguments.dropFirst())
      return
    }
    if let builtin = ShellBuiltin(rawValue: name) { return runBuiltin(builtin, arguments, &task, &context) }
    if name.contains("/") { return runCommandAtPath(arguments, &task, &context) }
    if !configuration.programs.contains(name) {
      if startApplet(arguments, &task, &context) { return }
      if let path = context.files.findProgram(named: name, on: task.variables["PATH"] ?? "") {
        return runCommandAtPath([path] + arguments.dropFirst(), &task, &context)
      }
    }
    runExternalProgram(arguments, &task, &context)
  }

  /// Runs a command given by path: a script, an applet in a standard `bin` directory, or an external program.
  private mutating func runCommandAtPath(_ arguments: [String], _ task: inout ShellTask, _ context: inout ShellContext)
  {
    let path = task.absolutePath(arguments[0])
    let slash = path.lastIndex(of: "/") ?? path.startIndex
    let base = String(path[path.index(after: slash)...])
    let binaries = ["/bin", "/usr/bin", "/sbin", "/usr/sbin", "/usr/local/bin"]
    if let entry = context.files.entry(path), case .file(let bytes) = entry.content, !bytes.isEmpty {
      if entry.mode & 0o111 == 0 {
        writeError("\(arguments[0]): Permission denied", task, &context)
        return completeCommand(&task, 126, &context)
      }
      // A binary cannot be executed; it is only recognised by its name.
      if !FileTree.isBinary(bytes) {
        return runScript(
          String(decoding: bytes, as: UTF8.self), name: arguments[0], Array(arguments.dropFirst()), &task, &context)
      }
    }
    if context.files.isDirectory(path) {
      writeError("\(arguments[0]): Permission denied", task, &context)
      return completeCommand(&task, 126, &context)
    }
    if binaries.contains(String(path[..<slash])) {
      let bare = [base] + arguments.dropFirst()
      if let builtin = ShellBuiltin(rawValue: base), builtin.isAlsoAFile {
        return runBuiltin(builtin, bare, &task, &context)
      }
      if !configuration.programs.contains(base), startApplet(bare, &task, &context) { return }
    }
    runExternalProgram(arguments, &task, &context)
  }

  mutating func runExternalProgram(_ arguments: [String], _ task: inout ShellTask, _ context: inout ShellContext) {
    lastExternal += 1
    externals[lastExternal] = ExternalProcess(task: task.processID)
    let id = ExternalProcessID(number: lastExternal)
    let command = ExternalCommand(
      arguments: arguments, environment: task.variables.environment, directory: task.directory,
      isLast: isRunningLastCommand(task))
    context.out.post(.run(id, command))
    task.wait = .external(id)
  }

  /// Returns whether the task is running its last command, and no waiting parent task has further commands to run.
  private func isRunningLastCommand(_ task: ShellTask) -> Bool {
    guard task.frames.allSatisfy(\.isCleanupOnly) else { return false }
    guard let parent = task.parent.flatMap({ tasks[$0] }) else { return true }
    switch parent.frames.last {
    case .children(let children) where children.contains(task.processID):
      var rest = parent
      rest.frames.removeLast()
      return isRunningLastCommand(rest)
    case .collect(_, let child, _), .limited(let child, _, _): return child != task.processID
    default: return true
    }
  }

  // MARK: Child shells

  /// Runs `sh` with a script from `-c`, from a file or from standard input.
  mutating func runShell(_ arguments: [String], _ task: inout ShellTask, _ context: inout ShellContext) {
    var rest = arguments.dropFirst()
    var script: String?
    var takesScript = false
    var readsInput = false
    var options = ShellTask.Options()
    options.expandsBraces = arguments[0].split(separator: "/").last == "bash"
    while let word = rest.first, word.hasPrefix("-") || word.hasPrefix("+"), word.count > 1 {
      rest.removeFirst()
      if word == "--" { break }
      if word.hasPrefix("--") { continue }
      for letter in word.dropFirst() {
        switch letter {
        case "c": takesScript = true
        case "s": readsInput = true
        case "o": options.setOption(named: rest.popFirst() ?? "", word.hasPrefix("-"))
        default: options.setOption(letter, word.hasPrefix("-"))
        }
      }
    }
    var name = arguments[0]
    if takesScript {
      guard let text = rest.popFirst() else {
        writeError("-c requires an argument", task, &context)
        return completeCommand(&task, 2, &context)
      }
      script = text
      if let first = rest.popFirst() { name = first }
    } else if !readsInput, let path = rest.popFirst() {
      name = path
      do throws(FileError) {
        script = String(decoding: try context.files.read(task.absolutePath(path)), as: UTF8.self)
      } catch {
        writeError("can't open '\(path)': \(error.message)", task, &context)
        return completeCommand(&task, error == .notFound ? 127 : 126, &context)
      }
    }
    startNewShell(script, name: name, Array(rest), options, &task, &context)
  }

  private mutating func runScript(
    _ script: String, name: String, _ arguments: [String], _ task: inout ShellTask, _ context: inout ShellContext
  ) {
    var options = ShellTask.Options()
    options.expandsBraces = script.hasPrefix("#!") && script.prefix { $0 != "\n" }.hasSuffix("bash")
    startNewShell(script, name: name, arguments, options, &task, &context)
  }

  /// Starts a new shell: in the current task if that has nothing else to run, otherwise in a child.
  private mutating func startNewShell(
    _ script: String?, name: String, _ arguments: [String], _ options: ShellTask.Options, _ task: inout ShellTask,
    _ context: inout ShellContext
  ) {
    let frame = script.map { context.parseScriptFrame($0) } ?? .interactive(pending: "", hasPrompted: false)
    func initializeShell(_ shell: inout ShellTask) {
      shell.shellID = shell.processID
      shell.name = name
      shell.positional = arguments
      shell.options = options
      shell.functions = SortedMap()
      shell.variables = ShellVariables(exported: shell.variables.environment)
      shell.isTested = false
    }
    if task.frames.count == 1, case .leave = task.frames[0] {
      task.frames = [frame]
      initializeShell(&task)
    } else if canFork(&task, &context) {
      let child = spawnChildTask(below: &task, [frame], title: task.title)
      tasks.update(child, initializeShell)
      task.frames.append(.children([child]))
    }
  }

  /// Runs `exec`. Without arguments its redirections become permanent; with arguments, the command replaces the shell.
  mutating func runExec(
    _ arguments: [String], _ saved: [SavedDescriptor], _ task: inout ShellTask, _ context: inout ShellContext
  ) {
    for one in saved { if let file = one.file { openFiles.release(file) } }
    if arguments.isEmpty { return completeCommand(&task, 0, &context) }
    // Frames are dropped without being undone, because control never returns to them.
    for frame in task.frames {
      switch frame {
      case .restoreDescriptors(let others): for one in others { if let file = one.file { openFiles.release(file) } }
      case .collect(let reader, _, _): openFiles.release(reader)
      default: break
      }
    }
    task.frames = [.leave, .dispatch(arguments)]
    task.functions = SortedMap()
    // Traps are reset, but ignored signals stay ignored.
    task.traps = SortedMap(task.traps.compactMap { $0.value.isEmpty ? ($0.key, $0.value) : nil })
  }

  // MARK: Output

  /// Writes to a file descriptor. A closed pipe kills the task with SIGPIPE. Returns false if the disk is full.
  @discardableResult
  mutating func write(_ bytes: [UInt8], to descriptor: Int, _ task: inout ShellTask, _ context: inout ShellContext)
    -> Bool
  {
    guard !bytes.isEmpty, let file = task.descriptors[descriptor] else { return true }
    context.work += WorkBudget.copyCost(bytes.count)
    if openFiles.isStandardStream(file) { context.work += bytes.lineFeedCount * WorkBudget.perLoggedLine }
    let outcome = openFiles.write(bytes, to: file, at: context.now, files: &context.files, into: &context.out)
    if case .noReader = outcome, task.traps[Signal.pipe] != "" { terminateTask(of: Signal.pipe, &task, &context) }
    if case .failed(.noSpace) = outcome { return false }
    return true
  }

  /// Reports on standard error that a command's output could not be written because the disk is full.
  mutating func reportDiskFull(_ name: String, _ task: inout ShellTask, _ context: inout ShellContext) {
    write(Array("\(name): write error: \(FileError.noSpace.message)\n".utf8), to: 2, &task, &context)
  }

  /// Writes a message to standard error, prefixed with the shell's name.
  mutating func writeError(_ message: String, _ task: ShellTask, _ context: inout ShellContext) {
    guard let file = task.descriptors[2] else { return }
    let name = task.name.split(separator: "/").last.map(String.init) ?? task.name
    let text = Array("\(name): \(message)\n".utf8)
    _ = openFiles.write(text, to: file, at: context.now, files: &context.files, into: &context.out)
  }

  // MARK: Redirections

  /// A redirection whose target has been expanded.
  struct ResolvedRedirection {
    var descriptor: Int
    var kind: Redirection.Kind
    var target: String
  }

  func expandRedirections(_ redirections: [Redirection], _ expander: inout WordExpander) throws(WordExpander
    .ExpansionError)
    -> [ResolvedRedirection]
  {
    var resolved: [ResolvedRedirection] = []
    for one in redirections {
      resolved.append(
        ResolvedRedirection(descriptor: one.descriptor, kind: one.kind, target: try expander.expandText(one.target)))
    }
    return resolved
  }

  /// Applies redirections and returns the previous descriptors. On failure, reports it, undoes them and returns nil.
  mutating func applyRedirections(
    _ redirections: [ResolvedRedirection], _ task: inout ShellTask, _ context: inout ShellContext
  ) -> [SavedDescriptor]? {
    var saved: [SavedDescriptor] = []
    for one in redirections {
      do throws(RedirectionError) {
        let file = try openRedirectionTarget(one, task, &context)
        replaceDescriptor(one.descriptor, file, &task, &saved)
        if case .both = one.kind, let file {
          openFiles.retain(file)
          replaceDescriptor(2, file, &task, &saved)
        }
      } catch {
        restoreSavedDescriptors(saved, &task)
        writeError(error.message, task, &context)
        return nil
      }
    }
    return saved
  }

  private struct RedirectionError: Error { var message: String }

  func replaceDescriptor(_ descriptor: Int, _ file: Int?, _ task: inout ShellTask, _ saved: inout [SavedDescriptor]) {
    saved.append(SavedDescriptor(descriptor: descriptor, file: task.descriptors[descriptor]))
    task.descriptors[descriptor] = file
  }

  /// Restores saved file descriptors, in reverse order.
  mutating func restoreSavedDescriptors(_ saved: [SavedDescriptor], _ task: inout ShellTask) {
    for one in saved.reversed() {
      if let file = task.descriptors[one.descriptor] { openFiles.release(file) }
      task.descriptors[one.descriptor] = one.file
    }
  }

  /// Opens the target of a redirection. Returns nil if the descriptor is to be closed.
  private mutating func openRedirectionTarget(
    _ one: ResolvedRedirection, _ task: ShellTask, _ context: inout ShellContext
  ) throws(RedirectionError) -> Int? {
    switch one.kind {
    case .here: return openFiles.openHereDocument(Array(one.target.utf8))
    case .hereString: return openFiles.openHereDocument(Array((one.target + "\n").utf8))
    case .duplicate:
      if one.target == "-" { return nil }
      guard let number = Int(one.target) else {
        // `>&file`, as in `&>file`.
        return try openRedirectionTarget(
          ResolvedRedirection(descriptor: one.descriptor, kind: .write, target: one.target), task, &context)
      }
      guard let file = task.descriptors[number] else {
        throw RedirectionError(message: "\(one.target): Bad file descriptor")
      }
      openFiles.retain(file)
      return file
    case .read:
      return try openRedirectionFile(one.target, reads: true, truncates: false, appends: false, task, &context)
    case .write:
      return try openRedirectionFile(one.target, reads: false, truncates: true, appends: false, task, &context)
    case .readWrite:
      return try openRedirectionFile(one.target, reads: false, truncates: false, appends: false, task, &context)
    case .append:
      return try openRedirectionFile(one.target, reads: false, truncates: false, appends: true, task, &context)
    case .both(let append):
      return try openRedirectionFile(one.target, reads: false, truncates: !append, appends: append, task, &context)
    }
  }

  private mutating func openRedirectionFile(
    _ name: String, reads: Bool, truncates: Bool, appends: Bool, _ task: ShellTask, _ context: inout ShellContext
  ) throws(RedirectionError) -> Int {
    let path = task.absolutePath(name)
    if let device = openDevice(path, task) { return device }
    do throws(FileError) {
      if reads {
        _ = try context.files.read(path)
      } else if truncates || !context.files.exists(path) {
        try context.files.write(path, [], at: context.now)
      } else if !context.files.allowsAccess(.write, path) || context.files.isDirectory(path) {
        // Attempt an empty write to get the specific error.
        try context.files.append(path, [], at: context.now)
      }
    } catch {
      let verb = reads ? "open" : "create"
      let known = reads ? "no such file" : "nonexistent directory"
      throw RedirectionError(
        message: "can't \(verb) \(name): \(error == .notFound || error == .notDirectory ? known : error.message)")
    }
    return openFiles.add(.file(path: path, offset: 0, appends: appends))
  }

  /// Opens a special file such as `/dev/null` or `/dev/stdout`. Returns nil for any other path.
  mutating func openDevice(_ path: String, _ task: ShellTask) -> Int? {
    func openFileOfDescriptor(_ descriptor: Int) -> Int? { task.descriptors[descriptor] }
    let twin: Int?
    switch path {
    case "/dev/null": return openFiles.add(.null)
    case "/dev/zero": return openFiles.add(.zeros)
    case "/dev/random", "/dev/urandom": return openFiles.add(.noise)
    case "/dev/stdin", "/dev/fd/0", "/proc/self/fd/0": twin = openFileOfDescriptor(0)
    case "/dev/stdout", "/dev/fd/1", "/dev/tty", "/proc/self/fd/1", "/proc/1/fd/1": twin = openFileOfDescriptor(1)
    case "/dev/stderr", "/dev/fd/2", "/proc/self/fd/2", "/proc/1/fd/2": twin = openFileOfDescriptor(2)
    default: return nil
    }
    if let twin { openFiles.retain(twin) }
    return twin
  }
}

extension ShellTask.Options {
  /// Sets a shell option by its letter. Returns false for an unknown option.
  @discardableResult
  mutating func setOption(_ letter: Character, _ isOn: Bool) -> Bool {
    switch letter {
    case "e": exitsOnError = isOn
    case "u": failsOnUnset = isOn
    case "x": traces = isOn
    case "f": isGlobbing = !isOn
    case "l", "i", "s", "m", "h", "b", "a", "v", "n", "C": break
    default: return false
    }
    return true
  }

  /// Sets a shell option by its `-o` name. Returns false for an unknown option.
  @discardableResult
  mutating func setOption(named name: String, _ isOn: Bool) -> Bool {
    switch name {
    case "errexit": exitsOnError = isOn
    case "nounset": failsOnUnset = isOn
    case "xtrace": traces = isOn
    case "noglob": isGlobbing = !isOn
    case "pipefail": failsInPipes = isOn
    default: return false
    }
    return true
  }
}
