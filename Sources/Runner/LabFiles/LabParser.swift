import ClusterControl
import Engine
import OSSupport
import Shell
import SimBase
import YAML

/// Parses a lab file's Markdown: front matter, headings and fenced code blocks.
///
/// Text outside code blocks is prose. The exceptions, in a lab without front matter, are the first heading, which
/// gives the title, and the lines `nodes: 4` and `engine-version: 29`.
/// Code blocks of other kinds (`yaml`, `text`) are prose too.
struct LabParser {
  private let lines: [String]
  private var at = 0
  private var document: LabDocument
  private var prompts: [(prefix: String, machine: CommandLocation)] = []

  static func parse(_ text: DecodedTextFile) throws(LabFileError) -> LabDocument {
    var parser = LabParser(text)
    try parser.parseDocument()
    return parser.document
  }

  private init(_ text: DecodedTextFile) {
    lines = text.lines.map(\.text)
    document = LabDocument(title: "", nodes: .bare([]), items: [], source: text)
  }

  private mutating func parseDocument() throws(LabFileError) {
    let hasFrontMatter = lines.first == "---"
    if hasFrontMatter { try readFrontMatter() }
    while at < lines.count {
      let line = lines[at]
      if let fence = CodeFence(line) {
        try readCodeBlock(fence)
        continue
      }
      if tryReadPredictionParagraph() { continue }
      if document.title.isEmpty, line.hasPrefix("# ") { document.title = line.dropFirst(2).trimmed() }
      if line.hasPrefix("## ") {
        document.sections.append(
          LabSection(title: line.dropFirst(3).trimmed(), line: at + 1, firstItem: document.items.count))
      }
      if !hasFrontMatter, line.hasPrefix("nodes:") {
        document.nodes = try parseNodes(line.dropFirst(6).trimmed(), line: at + 1)
      }
      if !hasFrontMatter, line.hasPrefix("engine-version:"), let setting = parseKeyValue(line) {
        try addEngineVersion((at + 1, "*", setting.value))
      }
      at += 1
      document.prose.append(at)
    }
    try validateCheckNames()
    try validateQuestionNames()
  }

  private func validateQuestionNames() throws(LabFileError) {
    var names: Set<String> = []
    for question in document.questions where !names.insert(question.name).inserted {
      throw LabFileError(line: question.line, "there are two questions named \(question.name)")
    }
  }

  /// Verifies that check names are unique, and that every solution and hint names an existing check.
  private func validateCheckNames() throws(LabFileError) {
    var names: [String] = []
    for check in document.checks {
      if names.contains(check.name) { throw LabFileError(line: check.line, "there are two checks named \(check.name)") }
      names.append(check.name)
    }
    for hint in document.hints where !names.contains(hint.exercise) {
      throw LabFileError(line: hint.line, "there is no check named \(hint.exercise)")
    }
    for item in document.items {
      switch item {
      case .solution(let script), .wrong(let script):
        if !names.contains(script.name) {
          throw LabFileError(line: script.line, "there is no check named \(script.name)")
        }
      case .command, .file, .check: break
      }
    }
  }

  // MARK: Front matter

  private static let settings: [String] = [
    "title", "nodes", "dockerd", "seed", "images", "personas", "prompts", "exercises", "engine-version",
  ]

  private mutating func readFrontMatter() throws(LabFileError) {
    var daemonEntries: [SettingEntry] = []
    var versionEntries: [SettingEntry] = []
    at = 1
    while at < lines.count, lines[at] != "---" {
      let number = at + 1
      let line = lines[at]
      at += 1
      if line.trimmed().isEmpty || line.hasPrefix("#") { continue }
      guard let (key, value) = parseKeyValue(line) else {
        throw LabFileError(line: number, "not a `key: value`: \(line)")
      }
      var inner: [(key: String, value: String)] = []
      if value.isEmpty {
        while at < lines.count, lines[at].hasPrefix(" ") || lines[at].hasPrefix("- ") {
          let entry = lines[at].trimmed()
          if entry.hasPrefix("- ") {
            inner.append((Self.removingQuotes(entry.dropFirst(2).trimmed()), ""))
          } else if let pair = parseKeyValue(entry) {
            inner.append(pair)
          } else {
            throw LabFileError(line: at + 1, "not a `key: value`: \(entry)")
          }
          at += 1
        }
      }
      // A setting without a value is ignored.
      if value.isEmpty, inner.isEmpty, Self.settings.contains(key) { continue }
      switch key {
      case "title": document.title = Self.removingQuotes(value)
      case "seed":
        guard let seed = UInt64(value) else { throw LabFileError(line: number, "seed is not a number: \(value)") }
        document.seed = seed
      case "nodes":
        document.nodes = inner.isEmpty ? try parseNodes(value, line: number) : try parseNodes(inner, line: number)
      case "images":
        guard value == "strict" || value == "lenient" else {
          throw LabFileError(line: number, "images must be strict or lenient, not \(value)")
        }
        document.hasStrictImages = value == "strict"
      case "exercises":
        guard ["independent", "cumulative", "guided"].contains(value) else {
          throw LabFileError(line: number, "exercises must be guided, independent or cumulative, not \(value)")
        }
        document.hasIndependentExercises = value == "independent"
        document.hasGuidedExercises = value == "guided"
      case "personas": document.personas = Self.removingQuotes(value)
      case "dockerd": daemonEntries += inner.map { (number, $0.key, $0.value) }
      case "engine-version":
        if value.hasPrefix("{"), value.hasSuffix("}") {
          inner = value.dropFirst().dropLast().split(separator: ",").map {
            parseKeyValue($0.trimmed()) ?? (String($0), "")
          }
        }
        versionEntries += inner.isEmpty ? [(number, "*", value)] : inner.map { (number, $0.key, $0.value) }
      case "prompts":
        for (prefix, machine) in inner { prompts.append((prefix, machine == "laptop" ? .laptop : .node(machine))) }
      default:
        let known = Self.settings.joined(separator: ", ")
        throw LabFileError(line: number, "no such setting: \(key) (there are \(known))")
      }
    }
    guard at < lines.count else { throw LabFileError(line: 1, "the front matter has no closing ---") }
    at += 1
    // The versions depend on the nodes, and the valid flags on the versions, wherever these stand in the file.
    for entry in versionEntries { try addEngineVersion(entry) }
    for (line, name, flags) in daemonEntries {
      let arguments: [String] = DaemonFlags.splitArguments(flags) + document.engineVersions.flags(ofNode: name)
      do { document.daemons[name] = try DaemonFlags(arguments: arguments) } catch {
        throw LabFileError(line: line, "dockerd of \(name): \(error.text)")
      }
    }
  }

  private typealias SettingEntry = (line: Int, nodes: String, value: String)

  private mutating func addEngineVersion(_ entry: SettingEntry) throws(LabFileError) {
    let nodes: NodeSelection? = entry.nodes == "*" ? nil : NodeSelection(entry.nodes)
    let value: String = Self.removingQuotes(entry.value.prefix { $0 != "#" }.trimmed())
    do throws(LabError) {
      document.engineVersions.append(
        try MachineSetting(.engineVersion, value: value, nodes: nodes, origin: "engine-version"))
      try nodes?.validate(against: document.nodes.all.map(\.name), origin: "engine-version")
    } catch { throw LabFileError(line: entry.line, error.description) }
  }

  /// Parses `key: value`. A quoted key may contain colons.
  private func parseKeyValue(_ line: String) -> (key: String, value: String)? {
    if let quote = line.first, quote == "\"" || quote == "'", let end = line.dropFirst().firstIndex(of: quote) {
      let rest = line[line.index(after: end)...]
      guard rest.hasPrefix(":") else { return nil }
      return (String(line[line.index(after: line.startIndex)..<end]), parseScalar(rest.dropFirst().trimmed()))
    }
    guard let colon = line.firstIndex(of: ":") else { return nil }
    return (line[..<colon].trimmed(), parseScalar(line[line.index(after: colon)...].trimmed()))
  }

  /// Returns the text of a YAML scalar, or an empty string if the scalar is null.
  private func parseScalar(_ text: String) -> String {
    YAMLScalar(plain: text) == .null ? "" : Self.removingQuotes(text)
  }

  static func removingQuotes(_ text: String) -> String {
    guard text.count > 1, let quote = text.first, quote == "\"" || quote == "'", text.last == quote else { return text }
    return String(text.dropFirst().dropLast())
  }

  /// Parses a `nodes:` value: `4`, `[manager, worker01=10.0.0.2]` or `{managers: 1, workers: 3}`.
  private func parseNodes(_ value: String, line: Int) throws(LabFileError) -> InitialLabNodes {
    if let count = Int(value) {
      guard (0...10_000).contains(count) else { throw LabFileError(line: line, "not a number of nodes: \(value)") }
      return .numberedNodes(count)
    }
    let inner = value.dropFirst().dropLast().split(separator: ",").map { $0.trimmed() }
    if value.hasPrefix("[") && value.hasSuffix("]") { return try parseNodes(inner.map { ($0, "") }, line: line) }
    if value.hasPrefix("{") && value.hasSuffix("}") {
      return try parseNodes(inner.map { parseKeyValue($0) ?? ($0, "") }, line: line)
    }
    throw LabFileError(line: line, "nodes must be a number, a list of names, or managers and workers, not \(value)")
  }

  private func parseNodes(_ entries: [(key: String, value: String)], line: Int) throws(LabFileError) -> InitialLabNodes
  {
    if entries.contains(where: { $0.key == "managers" || $0.key == "workers" }) {
      var counts = (managers: 1, workers: 0)
      for (key, value) in entries {
        guard let count = Int(value), count >= 0 else {
          throw LabFileError(line: line, "not a number: \(key): \(value)")
        }
        if key == "managers" { counts.managers = count } else { counts.workers = count }
      }
      guard counts.managers >= 1, counts.managers.saturatingAdd(counts.workers) <= InputLimits.nodes else {
        throw LabFileError(line: line, "a swarm has at least 1 manager, and a lab at most \(InputLimits.nodes) nodes.")
      }
      return .formed(managers: counts.managers, workers: counts.workers)
    }
    return .bare(
      entries.map { key, value in
        let parts = key.split(separator: "=", maxSplits: 1).map(String.init)
        let address = parts.count > 1 ? parts[1] : value
        return LabNode(name: parts.first ?? key, address: address.isEmpty ? nil : address)
      })
  }

  // MARK: Fences

  /// The kinds of code block that are more than text.
  static let blockKinds: [String] = [
    "console", "file", "note", "check", "solution", "wrong", "setup", "predict", "quiz", "hint",
  ]

  private mutating func readCodeBlock(_ fence: CodeFence) throws(LabFileError) {
    let first = at
    at += 1
    let start = at
    while at < lines.count, !fence.isClosed(by: lines[at]) { at += 1 }
    guard at < lines.count else { throw LabFileError(line: first + 1, "the fence is never closed") }
    let range = start..<at
    at += 1
    let inside = Array(lines[range])
    if let missing = missingSyntax(of: fence, in: range) {
      document.prose += first + 1...at
      let message = "this \(fence.kind) block will be shown as text: it needs \(missing)"
      document.warnings.append(LabFileError(line: first + 1, message))
      return
    }
    switch fence.kind {
    case "console": document.items += parseCommands(in: range).map(RunnableLabItem.command)
    case "note": document.notes.append(PresenterNote(line: first + 1, lines: inside))
    case "setup": try readSetup(in: range, fence: fence, line: first + 1)
    case "predict", "quiz":
      let name = fence.argument.isEmpty ? defaultQuestionName : fence.argument
      let kind: LabQuestion.Kind = fence.kind == "quiz" ? .quiz : .prediction
      document.questions.append(try LabQuestion(parsing: inside, kind: kind, name: name, line: first + 1))
      document.questionAndHintLines += range.map { $0 + 1 }
    case "hint":
      let text = inside.joinedWithoutOuterBlankLines
      if text.isEmpty { throw LabFileError(line: first + 1, "this hint has no text") }
      document.hints.append(ExerciseHint(line: first + 1, exercise: fence.argument, text: text))
      document.questionAndHintLines += range.map { $0 + 1 }
    case "file":
      document.prose += first + 1...at
      if fence.argument.isEmpty { throw LabFileError(line: first + 1, "a file block needs a path: ```file PATH") }
      document.items.append(.file(parseFileBlock(argument: fence.argument, contents: inside, line: first + 1)))
    case "check", "solution", "wrong":
      if fence.argument.isEmpty { throw LabFileError(line: first + 1, "a \(fence.kind) block needs a name") }
      if fence.kind == "check" {
        document.items.append(.check(try parseCheck(named: fence.argument, in: range, line: first + 1)))
        break
      }
      let script = ExerciseSolution(line: first + 1, name: fence.argument, commands: parseCommands(in: range))
      if script.commands.isEmpty {
        throw LabFileError(line: first + 1, "a \(fence.kind) without commands does nothing")
      }
      document.items.append(fence.kind == "solution" ? .solution(script) : .wrong(script))
    default: document.prose += first + 1...at
    }
  }

  /// Returns what a `hint`, `quiz` or `setup` block lacks to be more than text. Such a block is not an error, because
  /// files for earlier releases may use these words to label ordinary code blocks.
  private func missingSyntax(of fence: CodeFence, in range: Range<Int>) -> String? {
    switch fence.kind {
    case "hint" where fence.argument.isEmpty: "the name of its check, as in ```hint NAME"
    case "quiz" where lines[range].allSatisfy({ LabQuestion.Option(parsing: $0) == nil }):
      "options, such as `- [ ] No` and `- [x] Yes`"
    case "setup" where parseCommands(in: range).isEmpty: "commands with a prompt, such as `$ docker ps`"
    default: nil
    }
  }

  private mutating func readSetup(in range: Range<Int>, fence: CodeFence, line: Int) throws(LabFileError) {
    guard fence.argument.isEmpty else {
      throw LabFileError(line: line, "a setup block takes no name: the prompt of each command names its machine")
    }
    guard document.checks.isEmpty, document.commands.allSatisfy(\.isSetup) else {
      throw LabFileError(line: line, "a setup block must come before the first console block and the first check")
    }
    let commands = parseCommands(in: range)
    let firstText = range.first { !lines[$0].trimmed().isEmpty && !lines[$0].hasPrefix("#") }
    guard let first = commands.first, first.line - 1 <= firstText ?? .max else {
      throw LabFileError(line: line, "a setup block begins with a prompt and a command, such as `$ docker ps`")
    }
    for var command in commands {
      command.isSetup = true
      document.items.append(.command(command))
    }
  }

  private var defaultQuestionName: String { "question-\(document.questions.count + 1)" }

  /// Reads a paragraph that begins with `**Predict:**`. Returns false if none begins at the current line.
  private mutating func tryReadPredictionParagraph() -> Bool {
    func endsParagraph(_ line: String) -> Bool {
      line.trimmed().isEmpty || ["#", "```", "- ", "* ", "1. ", "|", ">", "<"].contains(where: line.hasPrefix)
    }
    guard let label = LabQuestion.predictionLabels.first(where: lines[at].hasPrefix),
      document.prose.last != at || endsParagraph(lines[at - 1])
    else { return false }
    let paragraph = lines[at...].prefix { !endsParagraph($0) }
    let text = ([lines[at].dropFirst(label.count).trimmed()] + paragraph.dropFirst()).joinedWithoutOuterBlankLines
    if text.isEmpty { return false }
    document.questions.append(LabQuestion(line: at + 1, kind: .prediction, name: defaultQuestionName, text: text))
    document.questionAndHintLines += paragraph.indices.map { $0 + 1 }
    at = paragraph.endIndex
    return true
  }

  private func parseFileBlock(argument: String, contents: [String], line: Int) -> FileCodeBlock {
    var machine = CommandLocation.laptop
    var path = argument
    if let colon = argument.firstIndex(of: ":") {
      machine = .node(String(argument[..<colon]))
      path = String(argument[argument.index(after: colon)...])
    }
    return FileCodeBlock(line: line, machine: machine, path: path, text: contents.map { $0 + "\n" }.joined())
  }

  // MARK: Checks and console blocks

  /// Parses a check: commands with their expected output, each followed by an `else:` line with a hint for the student.
  private func parseCheck(named name: String, in range: Range<Int>, line: Int) throws(LabFileError) -> ExerciseCheck {
    var goals: [ExerciseCheckGoal] = []
    var start = range.lowerBound
    for index in range where lines[index].hasPrefix("else:") {
      let found = parseCommands(in: start..<index)
      guard found.count == 1, let command = found.first else {
        throw LabFileError(line: index + 1, "an else: belongs to one command, but there are \(found.count) before it")
      }
      let message = lines[index].dropFirst(5).trimmed()
      if message.isEmpty { throw LabFileError(line: index + 1, "the sentence after else: is empty") }
      goals.append(ExerciseCheckGoal(command: command, message: message))
      start = index + 1
    }
    if let rest = parseCommands(in: start..<range.upperBound).first {
      throw LabFileError(
        line: rest.line, "this goal has no failure message: add a line `else: …` after what it must print")
    }
    if goals.isEmpty { throw LabFileError(line: line, "the check \(name) has no commands") }
    return ExerciseCheck(line: line, name: name, goals: goals)
  }

  /// Parses the commands in a range of lines, each with the expected output that follows it.
  private func parseCommands(in range: Range<Int>) -> [LabCommand] {
    var found: [LabCommand] = []
    var index = range.lowerBound
    while index < range.upperBound {
      guard let prompt = ShellPromptLine(lines[index], knownPrompts: prompts) else {
        index += 1
        continue
      }
      let first = index
      var script = prompt.command
      index += 1
      while index < range.upperBound, !ShellLanguage.isComplete(script) {
        script += "\n" + ShellPromptLine.removingContinuationPrompt(lines[index])
        index += 1
      }
      let output = index
      while index < range.upperBound, ShellPromptLine(lines[index], knownPrompts: prompts) == nil { index += 1 }
      let remark = ShellPromptLine.trailingComment(script)
      found.append(
        LabCommand(
          line: first + 1, machine: prompt.machine, script: script, expected: Array(lines[output..<index]),
          expectedLines: output + 1..<index + 1, isUnordered: remark.includes("any order"),
          isRequired: remark.includes("always")))
    }
    return found
  }
}

extension LabDocument {
  /// Parses a lab file's Markdown.
  public init(_ text: DecodedTextFile) throws(LabFileError) { self = try LabParser.parse(text) }

  /// Parses a lab's Markdown from a string.
  public init(_ text: String) throws(LabFileError) { try self.init(DecodedTextFile(Array(text.utf8))) }
}
