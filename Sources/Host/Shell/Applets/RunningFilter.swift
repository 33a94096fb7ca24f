import SimBase

/// The state of a running filter (an applet that transforms a stream, such as `grep`) and of its input files.
struct RunningFilter: Sendable {
  /// The applet's name, for error messages.
  var name: String
  var filter: any StreamFilter
  /// The paths of the input files; `-` stands for standard input.
  var sources: [String]
  var next = 0
  var hasBegun = false
  /// The ID of the open device file, such as `/dev/zero`, that is being read; nil if the source is not a device.
  var device: Int?
  /// Input that has not been passed to the filter yet; large files are passed in chunks.
  var unread = ByteQueue()
  /// Whether the current source has been read to its end.
  var isAtEnd = false
  var status = 0
  /// The number of input files that were opened successfully.
  var opened = 0
  /// The number of bytes read from each source, in order; nil for a source that is not a regular file.
  var lengths: [Int?] = []
  /// The source that most recently supplied bytes.
  var last = ""

  init(name: String, _ filter: any StreamFilter, sources: [String]) {
    self.name = name
    self.filter = filter
    self.sources = sources.isEmpty ? ["-"] : sources
  }

  /// Feeds buffered input to the filter until it exhausts its work budget or needs more input.
  fileprivate mutating func feedFilter(_ sink: inout AppletOutput) {
    while !filter.needsNoMoreInput, !sink.isOverBudget {
      if filter.hasPendingInput {
        filter.resume(&sink)
      } else if !unread.isEmpty {
        let piece = unread.take(atMost: WorkBudget.timeSlice)
        sink.work += WorkBudget.copyCost(piece.count)
        filter.processInput(piece, &sink)
      } else {
        break
      }
    }
    guard isAtEnd, filter.needsNoMoreInput || unread.isEmpty && !filter.hasPendingInput else { return }
    filter.endSource(&sink)
    unread = ByteQueue()
    hasBegun = false
    isAtEnd = false
    next += 1
  }
}

extension ShellProcess {
  /// Starts the applet named by the first argument. Returns false if there is no such applet.
  mutating func startApplet(_ arguments: [String], _ task: inout ShellTask, _ context: inout ShellContext) -> Bool {
    guard let applet = findApplet(named: arguments[0]) else { return false }
    var call = Applet.AppletInvocation(
      name: arguments[0], arguments: Array(arguments.dropFirst()), directory: task.directory,
      variables: task.variables, now: context.now, zeroSeconds: configuration.zeroSeconds, user: configuration.user,
      files: FileTree.none, terminals: configuration.hasTerminal ? terminalDescriptors(of: task) : [])
    swap(&call.files, &context.files)
    let start = applet.start(&call)
    swap(&call.files, &context.files)
    let isWritten = flushAppletOutput(call.sink, of: arguments[0], &task, &context)
    if case .ended? = task.wait { return true }
    switch start {
    case .done(let status): completeCommand(&task, isWritten ? status : max(status, 1), &context)
    case .filter(let filter, let sources):
      task.filter = RunningFilter(name: arguments[0], filter, sources: sources)
      task.frames.append(.filter)
    case .copy(let filter, let source, let target):
      var saved: [SavedDescriptor] = []
      for (descriptor, place) in [(0, source), (1, target)] {
        guard let place else { continue }
        let file =
          openDevice(place.path, task)
          ?? openFiles.add(.file(path: place.path, offset: place.offset, appends: false))
        replaceDescriptor(descriptor, file, &task, &saved)
      }
      task.frames.append(.restoreDescriptors(saved))
      task.filter = RunningFilter(name: arguments[0], filter, sources: [])
      task.frames.append(.filter)
    case .sleep(let duration):
      task.frames.append(.status(0))
      task.wait = .until(duration == .forever ? .distantFuture : context.now + duration)
    case .yes(let line): task.frames.append(.yes(Array(repeatElement(line, count: 64).joined())))
    case .run(let command, let variables):
      if let variables {
        let names = Set(task.variables.all.map(\.name) + variables.all.map(\.name)).sorted()
        let saved = names.map { SavedVariable(name: $0, variable: task.variables.snapshotOfVariable($0)) }
        task.frames.append(.restoreVariables(saved))
        task.variables = variables
      }
      task.frames.append(.dispatch(command))
    }
    return true
  }

  func findApplet(named name: String) -> Applet? {
    Applet(rawValue: name).flatMap { $0 != .sudo || configuration.isMachine ? $0 : nil }
  }

  /// Returns the task's standard file descriptors that are connected to the shell's terminal.
  private func terminalDescriptors(of task: ShellTask) -> Set<Int> {
    Set((0...2).filter { task.descriptors[$0].map(openFiles.isStandardStream) ?? false })
  }

  /// Runs the task's filter for one time slice, reading more input if needed, and writes its output.
  mutating func continueFilter(_ task: inout ShellTask, _ context: inout ShellContext) {
    guard var run = task.filter else { return }
    task.filter = nil
    var sink = AppletOutput()
    var wait: ShellTask.TaskWaitCondition?
    var status: Int?
    let hasReadAll = run.next == run.sources.count
    if hasReadAll, run.filter.followsFiles(afterOpening: run.opened) {
      pollFollowedFiles(&run, task, context, &sink)
      let hasFiles = run.lengths.contains { $0 != nil }
      wait = .until(hasFiles ? context.now + .seconds(1) : .distantFuture)
    } else if run.filter.needsNoMoreInput || hasReadAll {
      closeDevice(&run)
      if run.opened == 0, run.name == "tail" { sink.writeError("tail: no files") }
      status = run.filter.finish(&sink).map { max($0, run.status) }
    } else if let file = readFilterInput(&run, task, &context, &sink) {
      wait = .readable(file)
    }
    let commands = run.filter.takeCommands(isLast: status != nil)
    let name = run.name
    if status == nil && commands.isEmpty {
      task.filter = run
      task.frames.append(.filter)
      task.wait = wait
    }
    guard flushAppletOutput(sink, of: name, &task, &context) else {
      if status == nil && commands.isEmpty { unwindFrames(&task, to: task.frames.count - 1) }
      task.wait = nil
      return completeCommand(&task, 1, &context)
    }
    if case .ended? = task.wait { return }
    if !commands.isEmpty {
      task.frames.append(.xargs(XargsBatch(commands, of: run, readsOn: status == nil)))
    } else if let status {
      completeCommand(&task, status, &context)
    }
  }

  /// Passes the next input to a filter. If no input is available yet, returns the ID of the open file to wait for.
  private mutating func readFilterInput(
    _ run: inout RunningFilter, _ task: ShellTask, _ context: inout ShellContext, _ sink: inout AppletOutput
  ) -> Int? {
    let source = run.sources[run.next]
    if run.filter.hasPendingInput || !run.unread.isEmpty || run.isAtEnd {
      run.feedFilter(&sink)
      return nil
    }
    if !run.hasBegun, source.hasPrefix("/dev/") { run.device = openDevice(source, task) }
    guard source == "-" || run.device != nil else {
      openFilterSource(source, &run, task, context, &sink)
      return nil
    }
    if !run.hasBegun {
      run.filter.beginSource(source, &sink)
      run.opened += 1
    }
    run.hasBegun = true
    let file = run.device ?? task.descriptors[0]
    switch file.map({ openFiles.read($0, files: context.files, rng: &context.rng) }) ?? .end {
    case .bytes(let bytes):
      run.unread = ByteQueue(bytes)
      run.feedFilter(&sink)
    case .nothingYet: return file
    case .end:
      run.isAtEnd = true
      run.feedFilter(&sink)
      closeDevice(&run)
    }
    return nil
  }

  private mutating func closeDevice(_ run: inout RunningFilter) {
    if let device = run.device { openFiles.release(device) }
    run.device = nil
  }

  /// Opens and reads an input file. An unreadable file is reported on standard error and skipped.
  private func openFilterSource(
    _ source: String, _ run: inout RunningFilter, _ task: ShellTask, _ context: ShellContext, _ sink: inout AppletOutput
  ) {
    do throws(FileError) {
      let bytes = try context.files.read(task.absolutePath(source))
      run.filter.beginSource(source, &sink)
      run.opened += 1
      run.last = source
      run.unread = ByteQueue(bytes)
      run.hasBegun = true
      run.isAtEnd = true
      run.feedFilter(&sink)
    } catch {
      let opens = run.name == "cat" || run.name == "tail"
      let what = opens ? "can't open '\(source)'" : source
      sink.writeError("\(run.name): \(error == .isDirectory && opens ? "read error" : what): \(error.message)")
      run.status = run.name == "grep" || run.name == "sort" ? 2 : 1
      run.next += 1
    }
  }

  /// Passes newly appended bytes of followed files to the filter. A truncated file is read again from the start.
  private func pollFollowedFiles(
    _ run: inout RunningFilter, _ task: ShellTask, _ context: ShellContext, _ sink: inout AppletOutput
  ) {
    let isFirst = run.lengths.isEmpty
    if isFirst { run.lengths = run.sources.map { $0 == "-" || $0.hasPrefix("/dev/") ? nil : 0 } }
    for (place, source) in run.sources.enumerated() {
      guard let known = run.lengths[place] else { continue }
      let bytes = (try? context.files.read(task.absolutePath(source))) ?? []
      run.lengths[place] = bytes.count
      if isFirst || bytes.count == known { continue }
      let added = Array(bytes.count < known ? bytes[...] : bytes[known...])
      run.filter.processAppendedBytes(added, of: source, isNext: run.last != source, &sink)
      run.last = source
    }
  }

  /// Writes an applet's collected output. Reports an error and returns false if the disk is full.
  private mutating func flushAppletOutput(
    _ sink: AppletOutput, of name: String, _ task: inout ShellTask, _ context: inout ShellContext
  ) -> Bool {
    context.work += sink.work
    var isWritten = true
    for addition in sink.additions {
      context.work += WorkBudget.copyCost(addition.bytes.count)
      do throws(FileError) {
        if addition.empties {
          try context.files.write(addition.path, addition.bytes, at: context.now)
        } else {
          try context.files.append(addition.path, addition.bytes, at: context.now)
        }
      } catch {
        if error == .noSpace { isWritten = false }
      }
    }
    write(sink.err, to: 2, &task, &context)
    if !write(sink.out, to: 1, &task, &context) { isWritten = false }
    if !isWritten { reportDiskFull(name, &task, &context) }
    return isWritten
  }

  /// Runs the commands of `xargs` in order, then resumes reading its input. Any failure makes the exit status 123.
  mutating func continueXargs(_ run: XargsBatch, _ task: inout ShellTask, _ context: inout ShellContext) {
    var run = run
    if run.next > 0 && task.status != 0 { run.hasFailed = true }
    if run.next > 0 && task.status == 127 { return completeCommand(&task, 127, &context) }
    if run.next < run.commands.count {
      let command = run.commands[run.next]
      run.next += 1
      task.frames.append(.xargs(run))
      task.frames.append(.dispatch(command))
    } else if let before = run.before {
      task.filter = before.value
      if run.hasFailed { task.filter?.status = XargsBatch.failure }
      task.frames.append(.filter)
    } else {
      completeCommand(&task, run.hasFailed ? XargsBatch.failure : 0, &context)
    }
  }
}

/// The progress of `xargs` through a batch of commands.
struct XargsBatch: Sendable {
  var commands: [[String]]
  var next = 0
  var hasFailed: Bool
  /// The `xargs` filter to resume after this batch, if it has more input to read.
  var before: Shared<RunningFilter>?

  init(_ commands: [[String]], of run: RunningFilter, readsOn: Bool) {
    self.commands = commands
    hasFailed = run.status == XargsBatch.failure
    before = readsOn ? Shared(run) : nil
  }

  /// The exit status of `xargs` when any of its commands failed.
  static let failure = 123
}

extension Duration {
  /// An unlimited duration, for `sleep infinity`.
  static let forever = Duration(nanoseconds: .max)
}
