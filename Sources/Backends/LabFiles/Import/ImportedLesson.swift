import OSSupport
import SimBase

/// A Markdown tutorial, or a lesson from Play with Docker, Killercoda or Katacoda, on its way to a lab file.
///
/// A reader (`PostReader`, `ScenarioReader`) fills it, `ImportTrial` finds out which of its commands work in a lab, and
/// `labFileText` writes it.
package struct ImportedLesson {
  enum Block: Equatable {
    case markdown(String)
    case hint(String, exercise: String)
    case command(ImportedCommand)
  }

  static let maximumNodeCount = 9
  static let maximumCommandCount = 1_000
  static let seed: UInt64 = 7

  var title = ""
  /// A node's name without its number.
  var nodeNamePrefix = "node"
  var nodeCount = 1
  /// The names of the first nodes, if the source has its own.
  var nodeNames: [String] = []
  /// The tutorial's one machine, if any others are only guessed.
  var onlyCertainNode: String?
  var mayAssumeSwarm: Bool = true
  /// Reads the tutorial again without its guessed machines; nil if it has none.
  private(set) var readForOneNode: (() -> ImportedLesson)?
  /// The source, if it is an ordinary tutorial. An error is expected only if this shows it.
  var tutorial: TutorialIndex?
  /// How many commands fail with an error that the tutorial does not show. `lab run` fails at each.
  package internal(set) var unfinishedStepCount: Int = 0
  /// The commands of a tutorial that succeed, but leave a service without a running task.
  var scriptsWithFailingTasks: Set<String> = []
  var blocks: [Block] = []
  private var addedCommandCount = 0
  /// What the source has too much of. The lesson is then refused, so its reader can stop.
  var excess: String?
  /// The folder, relative to the lab file, in which the text expects its pictures.
  let pictureFolder: String
  /// The contents of each picture, by its path relative to the lab file.
  package private(set) var pictures = SortedMap<String, [UInt8]>()
  /// The notices about each file of the original, in the order in which they arose.
  private var noticesByFile: [String: [(line: Int, text: String)]] = [:]
  private var distinctNotices: Set<String> = []

  init(pictureFolder: String) { self.pictureFolder = pictureFolder }

  /// Reads a Markdown file, a scenario's folder, or its `index.json`. `nodeNames` are for an ordinary tutorial.
  package static func read(_ path: String, pictureFolder: String, nodeNames: [String] = []) throws(LabError)
    -> ImportedLesson
  {
    guard nodeNames.allSatisfy(TutorialMachines.isValidName), Set(nodeNames).count == nodeNames.count,
      nodeNames.count <= maximumNodeCount
    else { throw .malformed("--nodes takes up to \(maximumNodeCount) different host names, as in manager1,worker1.") }
    var lesson = ImportedLesson(pictureFolder: pictureFolder)
    if Files.isFolder(path) || path.lowercased().hasSuffix(".json") {
      try ScenarioReader(path: path).read(into: &lesson)
    } else {
      let reader = try PostReader(path: path)
      reader.read(into: &lesson, nodeNames: nodeNames)
      if lesson.nodeCount > 1, let name = lesson.onlyCertainNode {
        lesson.readForOneNode = {
          var single = ImportedLesson(pictureFolder: pictureFolder)
          single.mayAssumeSwarm = false
          reader.read(into: &single, nodeNames: [name])
          return single
        }
      }
    }
    if let excess = lesson.excess { throw .refused("\(path) has \(excess). Import it in parts.") }
    if !nodeNames.isEmpty, lesson.tutorial == nil {
      throw .refused("\(path) names its own terminals, so leave out --nodes.")
    }
    if lesson.tutorial == nil { lesson.addMissingJoins() }
    return lesson
  }

  /// Returns whether a text has the marks of a format that `lab import` reads.
  package static func recognizes(_ text: LabFileText) -> Bool {
    let lines = text.lines.prefix(PageLimits.proseLineCount).map { $0.trimmed() }
    if lines.first?.hasPrefix("{") == true { return text.text.includes("\"details\"") }
    if lines.first == "---", lines.contains(where: { $0.hasPrefix("layout:") }) { return true }
    let kinds = lines.compactMap { CodeFence($0)?.kind }
    let hasOnlyShellBlocks = kinds.contains(where: ShellSnippet.languages.contains) && !kinds.contains("console")
    return hasOnlyShellBlocks || lines.contains(where: CodeAction.isMarked)
  }

  /// One line for each thing that was left out or changed, or that fails in a lab, ordered by file and line.
  package var notices: [String] {
    noticesByFile.sorted { $0.key < $1.key }.flatMap { $0.value.sorted { $0.line < $1.line }.map(\.text) }
  }

  var commands: [ImportedCommand] { blocks.compactMap { if case .command(let command) = $0 { command } else { nil } } }

  mutating func checkCommandCount(_ count: Int) {
    if count > Self.maximumCommandCount { excess = "more than \(Self.maximumCommandCount) commands" }
  }

  func nodeName(_ number: Int) -> String {
    nodeNames.indices.contains(number - 1) ? nodeNames[number - 1] : nodeNamePrefix + String(number)
  }

  mutating func addNotice(_ message: String, at origin: String) {
    let notice = "\(origin): \(message)".replacing("\n", with: " ").printable
    guard distinctNotices.insert(notice).inserted else { return }
    let file = origin.prefix { $0 != ":" }
    noticesByFile[String(file), default: []].append((Int(origin.dropFirst(file.count + 1)) ?? 0, notice))
  }

  mutating func addNotice(unusedSettings keys: [String], at origin: String) {
    if !keys.isEmpty { addNotice("these settings are left out: " + keys.joined(separator: ", "), at: origin) }
  }

  /// Keeps a picture, and returns the target under which the text finds it.
  mutating func addPicture(_ picture: LabPicture) -> String {
    let path = pictureFolder + "/" + picture.path
    pictures[path] = picture.bytes
    return PercentEncoding.encode(path.utf8, allowing: "/")
  }

  mutating func addCommand(
    _ script: String, node: Int, role: ImportedCommand.Role, origin: String, isOnLaptop: Bool = false
  ) {
    var command = ImportedCommand(script: script, node: node, role: role, origin: origin, isOnLaptop: isOnLaptop)
    if (1...Self.maximumNodeCount).contains(node) {
      nodeCount = max(nodeCount, node)
    } else {
      leaveOut(&command, because: "an imported lesson has only the nodes 1 to \(Self.maximumNodeCount)")
    }
    if !ShellSnippet.isComplete(script) {
      leaveOut(
        &command, because: "it has a placeholder, is unfinished, or exceeds \(ShellSnippet.maximumLineCount) lines")
    }
    blocks.append(.command(command))
    addedCommandCount += 1
    checkCommandCount(addedCommandCount)
  }

  mutating func leaveOutLastCommand(because reason: String) {
    guard case .command(var command)? = blocks.last, !command.isLeftOut else { return }
    leaveOut(&command, because: reason)
    blocks[blocks.count - 1] = .command(command)
  }

  mutating func leaveOut(_ command: inout ImportedCommand, because reason: String) {
    command.isLeftOut = true
    addNotice("\(command.summary) is not run: \(reason)", at: command.origin)
  }
}

/// A command of an imported lesson.
struct ImportedCommand: Equatable {
  /// The kind of block in which the command stands.
  enum Role: Equatable {
    case setup
    case visible
    case solution(exercise: String)
    case check(exercise: String)
  }

  var script: String
  /// The 1-based number of its node.
  var node: Int
  var role: Role
  /// Where the command comes from, such as `step1.md:12`.
  var origin: String
  /// Whether the command reaches its node from the laptop's prompt.
  var isOnLaptop = false
  /// Whether a lab cannot run the command. If students were to see it, it stays as text.
  var isLeftOut = false
  /// Whether the command did not end by itself, and now has a form that does.
  var isMadeToEnd: Bool = false
  /// Whether the clock advances after the command, in place of the time that a student takes to read on.
  var isFollowedByWait = false
  /// How often it then advances.
  var waitCount: Int = 1
  /// A command that runs first, to remove what an earlier variant of this command has created.
  var removal: String?

  static let waitScript = "swarmlab clock advance 30s"

  /// The beginning of the command, for a notice.
  var summary: String {
    if case .check(let exercise) = role { return "the check \(exercise)" }
    let beginning = script.prefix { $0 != "\n" }.prefix(80)
    return "`\(beginning)\(beginning.endIndex < script.endIndex ? "…" : "")`"
  }
}
