import EngineTypes
import JQ
import SimBase

/// The `jq` applet: it reads values, runs a `JQProgram` on each, and prints the results.
struct JQFilter: LineFilter {
  private enum ExitStatus: Int {
    case success = 0
    case lastResultIsFalse = 1
    case badUsage = 2
    case badFilter = 3
    /// The filter produced nothing, or the input is not JSON.
    case noResult = 4
    case filterFailed = 5
  }

  /// The maximum size of the input that is held at once.
  private static let maxInputBytes: Int = InputLimits.jsonBytes

  var pendingInput: ByteQueue = ByteQueue()
  private let options: JQOptions
  private let program: JQProgram
  private var reader: JQInputReader = JQInputReader()
  /// The values that have been read and not yet filtered.
  private var values: ArraySlice<JSON> = []
  /// The size of the lines from which `values` and the reader's incomplete value came.
  private var heldByteCount: Int = 0
  private var sourceName: String?
  private var lineNumber: Int = 0
  private var hasInputEnded: Bool = false
  /// Why reading stopped early. It is reported after the values that came before it.
  private var inputError: String?
  /// Whether the filter will not run again.
  private var hasStopped: Bool = false
  private var status: ExitStatus = .noResult

  private init(options: JQOptions, program: JQProgram) {
    self.options = options
    self.program = program
  }

  static func start(_ invocation: inout Applet.Invocation) -> Applet.StartResult {
    let options: JQOptions
    let filterText: String
    do throws(CommandError) {
      options = try JQOptions(invocation.arguments)
      filterText = try readFilter(of: options, invocation: invocation)
    } catch {
      return invocation.failWithError(error.message, exitStatus: ExitStatus.badUsage.rawValue, isGap: error.isGap)
    }
    if let text = options.information { return InfoPrintingApplets.printTextAndExit(text, invocation: &invocation) }
    invocation.sink.work += filterText.utf8.count * ShellCPUBudget.perLine
    do throws(JQError) {
      let program = try JQProgram(filterText, host: makeHost(options: options, invocation: invocation))
      return .filter(JQFilter(options: options, program: program), Array(options.operands.dropFirst()))
    } catch {
      invocation.sink.writeError("jq: error: \(error.message)", isGap: error.isRefusal)
      return invocation.failWithError("1 compile error", exitStatus: ExitStatus.badFilter.rawValue)
    }
  }

  private static func readFilter(of options: JQOptions, invocation: Applet.Invocation) throws(CommandError)
    -> String
  {
    let operand = options.operands.first ?? "."
    guard options.readsFilterFromFile else { return operand }
    do throws(FileError) {
      let text = String(decoding: try invocation.files.read(invocation.absolutePath(of: operand)), as: UTF8.self)
      return String(text.trimmingPrefix("\u{FEFF}"))
    } catch {
      throw CommandError(message: "Could not open \(operand): \(error.message)")
    }
  }

  private static func makeHost(options: JQOptions, invocation: Applet.Invocation) -> JQHost {
    var variables: SortedMap<String, JSON> = [:]
    variables["ENV"] = .object(invocation.variables.environment.map { JSON.Field($0.key, .string($0.value)) })
    for variable in options.variables { variables[variable.key] = variable.value }
    let unixSeconds = invocation.zeroSeconds + (invocation.now - .zero).seconds
    return JQHost(variables: variables, unixSeconds: unixSeconds) { regex, text, steps in
      do throws(PosixRegex.CompileError) {
        let compiled = try PosixRegex(
          regex.posixPattern, isExtended: true, ignoresCase: regex.ignoresCase, hasPerlEscapes: true)
        let matches = compiled.perlStyleMatches(in: text, maxCount: regex.isGlobal ? .max : 1, steps: &steps)
        return matches.map { [$0.range] + $0.groups }
      } catch {
        throw JQError.refused("Regex failure: \(error.message)")
      }
    }
  }

  // MARK: Input

  var needsNoMoreInput: Bool {
    hasStopped || inputError != nil || (options.startsFromNull && !program.readsFurtherInputs)
  }
  var hasPendingInput: Bool { canRunFilter || pendingInput.mayHaveLine }
  var bufferedByteCount: Int { pendingInput.count + heldByteCount }

  mutating func beginInputFile(named source: String, into output: inout AppletOutput) {
    sourceName = source == "-" ? "<stdin>" : source
    lineNumber = 0
  }

  mutating func resumePendingInput(into output: inout AppletOutput) {
    while !needsNoMoreInput, !output.isOverBudget {
      if canRunFilter {
        runFilter(into: &output)
      } else if let line = pendingInput.takeLine() {
        processLine(line, hasNewline: true, into: &output)
      } else {
        return
      }
    }
  }

  mutating func processLine(_ line: ArraySlice<UInt8>, hasNewline: Bool, into output: inout AppletOutput) {
    if needsNoMoreInput { return }
    lineNumber += 1
    if values.isEmpty { heldByteCount = reader.bufferedByteCount }
    heldByteCount += line.count + 1
    if heldByteCount > Self.maxInputBytes {
      inputError = "error: the input exceeds the lab's limit of \(Self.maxInputBytes >> 20) MiB at once"
      return
    }
    output.work += ShellCPUBudget.perLine + line.count * ShellCPUBudget.perParsedByte
    if options.readsRawLines {
      let ending = options.slurps && hasNewline ? "\n" : ""
      return values.append(.string(String(decoding: line, as: UTF8.self) + ending))
    }
    do {
      try reader.readLine(line, into: &values)
    } catch {
      recordParseError(error)
    }
  }

  private mutating func recordParseError(_ error: JQError) {
    inputError = "parse error: \(error.message) at line \(lineNumber)"
  }

  private mutating func endInput() {
    hasInputEnded = true
    do {
      if !needsNoMoreInput { try reader.finishValue(into: &values) }
    } catch {
      recordParseError(error)
    }
    if needsAllInput, inputError != nil { hasStopped = true }
    guard options.slurps else { return }
    values = [options.readsRawLines ? .string(values.compactMap(\.string).joined()) : .array(Array(values))]
  }

  // MARK: Output

  private var needsAllInput: Bool { options.slurps || options.startsFromNull || program.readsFurtherInputs }

  private var canRunFilter: Bool {
    !hasStopped && (hasInputEnded || !needsAllInput) && (options.startsFromNull || !values.isEmpty)
  }

  private mutating func runFilter(into output: inout AppletOutput) {
    let input = options.startsFromNull ? .null : values.removeFirst()
    let outcome = program.run(on: input, furtherInputs: &values)
    hasStopped = options.startsFromNull
    output.work += outcome.workNanoseconds
    for value in outcome.values {
      let rawString = options.printsRawStrings ? value.string : nil
      output.out += (rawString ?? options.printer.text(of: value)).utf8
      if options.printsLineFeeds { output.out.append(newlineByte) }
      status = value.isTruthy ? .success : .lastResultIsFalse
    }
    guard let error = outcome.error else { return }
    let location = sourceName.map { "\($0):\(lineNumber)" } ?? "<unknown>"
    output.writeError("jq: error (at \(location)): \(error.message)", isGap: error.isRefusal)
    status = .filterFailed
    if error.isRefusal { hasStopped = true }
  }

  mutating func finishAndReturnExitStatus(into output: inout AppletOutput) -> Int? {
    if !hasInputEnded { endInput() }
    while canRunFilter {
      if output.isOverBudget { return nil }
      runFilter(into: &output)
    }
    if let inputError {
      output.writeError("jq: \(inputError)")
      return ExitStatus.noResult.rawValue
    }
    return options.setsExitStatus || status == .filterFailed ? status.rawValue : 0
  }
}
