import SimBase

/// The state of a running filter applet and its input files.
struct FilterRun: Sendable {
  /// The applet's name, for error messages.
  var name: String
  var filter: any Filter
  /// Paths; `-` is standard input.
  var sources: [String]
  var next = 0
  var hasBegun = false
  /// The device under `/dev` that is being read.
  var device: Int?
  /// Input that has not been passed to the filter yet; large files are passed in chunks.
  var unread = ByteQueue()
  /// Whether the current source has been read to its end.
  var isAtEnd = false
  var status = 0
  /// How many of the sources could be opened.
  var opened = 0
  /// The number of bytes read from each source, in order; nil for a source that is not a regular file.
  var lengths: [Int?] = []
  /// The source that most recently supplied bytes.
  var last = ""

  init(name: String, _ filter: any Filter, sources: [String]) {
    self.name = name
    self.filter = filter
    self.sources = sources.isEmpty ? ["-"] : sources
  }

  /// Feeds buffered input to the filter until it exhausts its work budget or needs more input.
  fileprivate mutating func feedFilter(_ sink: inout AppletOutput) {
    while !filter.needsNoMoreInput, !sink.isOverBudget {
      if filter.hasPendingInput {
        filter.goOn(&sink)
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
    (hasBegun, isAtEnd) = (false, false)
    next += 1
  }
}

extension ShellProcess {
  /// Starts the applet named by the first argument. Returns false if there is no such applet.
  mutating func startApplet(_ arguments: [String], _ strand: inout Strand, _ context: inout ShellContext) -> Bool {
    guard let applet = applet(named: arguments[0]) else { return false }
    var call = Applet.Call(
      name: arguments[0], arguments: Array(arguments.dropFirst()), directory: strand.directory,
      variables: strand.variables, now: context.now, zeroSeconds: configuration.zeroSeconds, user: configuration.user,
      files: FileTree.none, terminals: configuration.hasTerminal ? terminals(of: strand) : [])
    swap(&call.files, &context.files)
    let start = applet.start(&call)
    swap(&call.files, &context.files)
    let isWritten = flush(call.sink, of: arguments[0], &strand, &context)
    if case .ended? = strand.wait { return true }
    switch start {
    case .done(let status): complete(&strand, isWritten ? status : max(status, 1), &context)
    case .filter(let filter, let sources):
      strand.filter = FilterRun(name: arguments[0], filter, sources: sources)
      strand.frames.append(.filter)
    case .copy(let filter, let source, let target):
      var saved: [SavedDescriptor] = []
      for (descriptor, place) in [(0, source), (1, target)] {
        guard let place else { continue }
        let file =
          openDevice(place.path, strand)
          ?? openFiles.add(.file(path: place.path, offset: place.offset, appends: false))
        replace(descriptor, file, &strand, &saved)
      }
      strand.frames.append(.restoreDescriptors(saved))
      strand.filter = FilterRun(name: arguments[0], filter, sources: [])
      strand.frames.append(.filter)
    case .sleep(let duration):
      strand.frames.append(.status(0))
      strand.wait = .until(duration == .forever ? .distantFuture : context.now + duration)
    case .yes(let line): strand.frames.append(.yes(Array(repeatElement(line, count: 64).joined())))
    case .run(let command, let variables):
      if let variables {
        let names = Set(strand.variables.all.map(\.name) + variables.all.map(\.name)).sorted()
        let saved = names.map { SavedVariable(name: $0, variable: strand.variables.saved($0)) }
        strand.frames.append(.restoreVariables(saved))
        strand.variables = variables
      }
      strand.frames.append(.dispatch(command))
    }
    return true
  }

  func applet(named name: String) -> Applet? {
    Applet(rawValue: name).flatMap { $0 != .sudo || configuration.isMachine ? $0 : nil }
  }

  /// Returns the task's standard file descriptors that are connected to the shell's terminal.
  private func terminals(of strand: Strand) -> Set<Int> {
    Set((0...2).filter { strand.descriptors[$0].map(openFiles.isStandard) ?? false })
  }

  /// Runs the task's filter for one time slice, reading more input if needed, and writes its output.
  mutating func continueFilter(_ strand: inout Strand, _ context: inout ShellContext) {
    guard var run = strand.filter else { return }
    strand.filter = nil
    var sink = AppletOutput()
    var wait: Strand.Wait?
    var status: Int?
    let hasReadAll = run.next == run.sources.count
    if hasReadAll, run.filter.follows(afterOpening: run.opened) {
      follow(&run, strand, context, &sink)
      let hasFiles = run.lengths.contains { $0 != nil }
      wait = .until(hasFiles ? context.now + .seconds(1) : .distantFuture)
    } else if run.filter.needsNoMoreInput || hasReadAll {
      closeDevice(&run)
      if run.opened == 0, run.name == "tail" { sink.complain("tail: no files") }
      status = run.filter.finish(&sink).map { max($0, run.status) }
    } else if let file = read(&run, strand, &context, &sink) {
      wait = .readable(file)
    }
    let commands = run.filter.takeCommands(isLast: status != nil)
    let name = run.name
    if status == nil && commands.isEmpty {
      strand.filter = run
      strand.frames.append(.filter)
      strand.wait = wait
    }
    guard flush(sink, of: name, &strand, &context) else {
      if status == nil && commands.isEmpty { unwind(&strand, to: strand.frames.count - 1) }
      strand.wait = nil
      return complete(&strand, 1, &context)
    }
    if case .ended? = strand.wait { return }
    if !commands.isEmpty {
      strand.frames.append(.xargs(XargsRun(commands, of: run, readsOn: status == nil)))
    } else if let status {
      complete(&strand, status, &context)
    }
  }

  /// Passes the next input to a filter. Returns the open file to wait for if no input is available yet.
  private mutating func read(
    _ run: inout FilterRun, _ strand: Strand, _ context: inout ShellContext, _ sink: inout AppletOutput
  ) -> Int? {
    let source = run.sources[run.next]
    if run.filter.hasPendingInput || !run.unread.isEmpty || run.isAtEnd {
      run.feedFilter(&sink)
      return nil
    }
    if !run.hasBegun, source.hasPrefix("/dev/") { run.device = openDevice(source, strand) }
    guard source == "-" || run.device != nil else {
      open(source, &run, strand, context, &sink)
      return nil
    }
    if !run.hasBegun {
      run.filter.begin(source, &sink)
      run.opened += 1
    }
    run.hasBegun = true
    let file = run.device ?? strand.descriptors[0]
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

  private mutating func closeDevice(_ run: inout FilterRun) {
    if let device = run.device { openFiles.release(device) }
    run.device = nil
  }

  /// Opens and reads an input file. An unreadable file is reported on standard error and skipped.
  private func open(_ source: String, _ run: inout FilterRun, _ strand: Strand, _ context: ShellContext, _ sink: inout AppletOutput) {
    do throws(FileError) {
      let bytes = try context.files.read(strand.absolute(source))
      run.filter.begin(source, &sink)
      run.opened += 1
      run.last = source
      run.unread = ByteQueue(bytes)
      (run.hasBegun, run.isAtEnd) = (true, true)
      run.feedFilter(&sink)
    } catch {
      let opens = run.name == "cat" || run.name == "tail"
      let what = opens ? "can't open '\(source)'" : source
      sink.complain("\(run.name): \(error == .isDirectory && opens ? "read error" : what): \(error.sentence)")
      run.status = run.name == "grep" || run.name == "sort" ? 2 : 1
      run.next += 1
    }
  }

  /// Passes newly appended bytes of followed files to the filter. A truncated file is read again from the start.
  private func follow(_ run: inout FilterRun, _ strand: Strand, _ context: ShellContext, _ sink: inout AppletOutput) {
    let isFirst = run.lengths.isEmpty
    if isFirst { run.lengths = run.sources.map { $0 == "-" || $0.hasPrefix("/dev/") ? nil : 0 } }
    for (place, source) in run.sources.enumerated() {
      guard let known = run.lengths[place] else { continue }
      let bytes = (try? context.files.read(strand.absolute(source))) ?? []
      run.lengths[place] = bytes.count
      if isFirst || bytes.count == known { continue }
      let added = Array(bytes.count < known ? bytes[...] : bytes[known...])
      run.filter.handleAppended(added, of: source, isNext: run.last != source, &sink)
      run.last = source
    }
  }

  /// Writes an applet's collected output. Reports an error and returns false if the disk is full.
  private mutating func flush(_ sink: AppletOutput, of name: String, _ strand: inout Strand, _ context: inout ShellContext) -> Bool {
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
    write(sink.err, to: 2, &strand, &context)
    if !write(sink.out, to: 1, &strand, &context) { isWritten = false }
    if !isWritten { reportDiskFull(name, &strand, &context) }
    return isWritten
  }

  /// Runs the commands of `xargs` in order, then resumes reading its input. Any failure makes the exit status 123.
  mutating func continueXargs(_ run: XargsRun, _ strand: inout Strand, _ context: inout ShellContext) {
    var run = run
    if run.next > 0 && strand.status != 0 { run.hasFailed = true }
    if run.next > 0 && strand.status == 127 { return complete(&strand, 127, &context) }
    if run.next < run.commands.count {
      let command = run.commands[run.next]
      run.next += 1
      strand.frames.append(.xargs(run))
      strand.frames.append(.dispatch(command))
    } else if let before = run.before {
      strand.filter = before.value
      if run.hasFailed { strand.filter?.status = XargsRun.failure }
      strand.frames.append(.filter)
    } else {
      complete(&strand, run.hasFailed ? XargsRun.failure : 0, &context)
    }
  }
}

/// The progress of `xargs` through a batch of commands.
struct XargsRun: Sendable {
  var commands: [[String]]
  var next = 0
  var hasFailed: Bool
  /// The `xargs` filter to resume after this batch, if it has more input to read.
  var before: Shared<FilterRun>?

  init(_ commands: [[String]], of run: FilterRun, readsOn: Bool) {
    self.commands = commands
    hasFailed = run.status == XargsRun.failure
    before = readsOn ? Shared(run) : nil
  }

  /// The exit status of `xargs` when any of its commands failed.
  static let failure = 123
}

extension Duration {
  /// An unlimited duration, for `sleep infinity`.
  static let forever = Duration(nanoseconds: .max)
}
