import ClusterControl
import Crypto
import EmbeddedFiles
import Engine
import EngineTypes
import LabClient
import LabFiles
import LabStore
import OSSupport
import Personas
import SimBase

/// A lab file that a user works through in a running lab.
package struct Lesson: Equatable, Sendable {
  package let document: LabDocument
  /// The lab file's path, or only its name if it was opened through the dashboard.
  package let path: String
  /// The commands of the transcript and of the solutions, in file order.
  let commands: [LabCommand]
  /// A hash of the lesson's commands. It ignores the prose, so stored progress survives edits to the text.
  let commandHash: String

  /// The first hashes of the built-in lessons whose commands were reworded, by their present hashes. Such a lesson has
  /// the same steps as before, so the progress that was stored for it still holds.
  private static let releasedHashes: [String: String] = [
    // Lesson 109, whose experiments printed their table without `--format table`.
    "iAQNktd9AfBzaxcPeImIr3cHxniuFiP6ZhydyxvjY+s=": "NYxUo2VfEMkZF05/0rukDvFV+My/nu+KKNmq4lo5ZYA=",
    // Lesson 110, which had traefik:v3.1.
    "XpRi8fQ7s1teKf+R/Zn9GazwKfHwxD8AqFYHlIjOdA8=": "2vYo1G8Eav0LXLb6t0sRLzSvNaZX/tFiI7ImOEpyxyg=",
  ]

  package init(_ document: LabDocument, at path: String) {
    self.document = document
    self.path = path
    let commandsByItem = document.items.map { item -> [LabCommand] in
      switch item {
      case .command(let command): [command]
      case .solution(let script): script.commands
      case .file, .check, .wrong: []
      }
    }
    commands = commandsByItem.flatMap { $0 }
    let text = commandsByItem.map { $0.map { "\($0.machine.name) \($0.script)\n" }.joined() }.joined(separator: "\0")
    let hash: String = Base64.encode(SHA256.digest(text.utf8))
    commandHash = Self.releasedHashes[hash] ?? hash
  }

  /// Loads the built-in lesson with this file name, or returns nil if there is none.
  package init?(builtIn name: String) {
    guard BuiltInLabs.lessons.contains(name),
      let document = try? LabDocument(LabFileText(bytes: BuiltInLabs.contents(ofFile: name)))
    else { return nil }
    self.init(document, at: name)
  }

  /// The built-in lesson that has this one's steps with reworded commands; nil if there is none.
  var rewordedVersion: Lesson? {
    guard Self.releasedHashes.values.contains(commandHash), let present = Lesson(builtIn: path) else { return nil }
    let isReworded: Bool = present.commands.map(\.script) != commands.map(\.script)
    return present.commandHash == commandHash && isReworded ? present : nil
  }

  /// Loads a lab's current lesson from its file, or from the lab's stored copy if the file is missing or invalid.
  package init?(of folder: LabFolder) {
    let stored = StoredLesson(of: folder)
    guard let path = stored.path else { return nil }
    let isAtHand = path.hasPrefix("/") && FileChangeFingerprint(path) != nil
    let present = isAtHand ? try? LabDocument(LabFileText(bytes: Files.read(path, as: .text))) : nil
    guard let document = present ?? stored.lesson.map({ $0.rewordedVersion ?? $0 })?.document else { return nil }
    self.init(document, at: path)
  }

  /// Stores this lesson as the lab's current lesson. The student's responses stay if it is the same lesson, in either
  /// language.
  package func save(in folder: LabFolder) throws(LabError) {
    let lock = try StoredLesson.lock(folder)
    defer { withExtendedLifetime(lock) {} }
    try StoredLesson.write(self, with: LessonResponses(to: self, in: folder), to: folder)
  }

  /// Creates a new lab for this lesson, and runs the set-up. An existing lab moves among the `ReplacedLabs`, and
  /// `prepare` runs after that, with the name under which `ls` shows it. `onStart` runs before the set-up.
  ///
  /// With a 1-based `section`, the lesson runs up to that section, and the student's responses are kept. Returns a
  /// message if the lab runs, but one of the lesson's commands has failed.
  @discardableResult
  package func recreateLab(
    in folder: LabFolder, plan: LabConfiguration, section: Int? = nil, prepare: (_ keptName: String?) throws -> Void,
    onStart: () -> Void = {}
  ) throws -> String? {
    if let section { _ = try self.section(numbered: section) }
    let responses = section == nil ? LessonResponses() : LessonResponses(to: self, in: folder)
    do {
      let (hold, keptName) = try folder.replace(isInClass: plan.isConfined)
      try folder.create(plan)
      try StoredLesson.write(self, with: responses, to: folder)
      try prepare(keptName)
      try ServerLauncher(folder).launch(holding: hold, onProgress: { _ in }, onNotice: CurrentProcess.log)
    }
    onStart()
    guard hasSetup || section != nil else { return nil }
    // The caller may be a class's server, which must not run a lesson's commands in its own process.
    let arguments = ["prepare", "--name", folder.name] + (section.map { [String($0)] } ?? [])
    return try HelperCommand.runReturningFailure(arguments)
  }

  var hasSetup: Bool { commands.contains(where: \.isSetup) }

  /// Returns the section with a 1-based number.
  func section(numbered number: Int) throws(LabError) -> LabSection {
    guard number >= 1, number <= document.sections.count else {
      throw .malformed("The lesson has \(document.sections.count) sections: give the number of one, counting from 1.")
    }
    return document.sections[number - 1]
  }

  /// The lesson's file name.
  package var id: String { String(path.split(separator: "/").last ?? "") }

  /// The folder of the lesson's file; nil for a lesson that is built in, uploaded or restored from a saved lab.
  var sourceFolder: String? { path.hasPrefix("/") ? Files.parentFolder(of: path) : nil }

  /// The file name without language and extension, which a lesson shares with its translations.
  package var name: String { Self.name(ofFileAt: path) }

  static func name(ofFileAt path: String) -> String {
    let file = String(path.split(separator: "/").last ?? "")
    return [".md", ".lab", ".ko"].reduce(file) { $0.hasSuffix($1) ? String($0.dropLast($1.count)) : $0 }
  }

  package var isKorean: Bool { id.hasSuffix(".ko.lab.md") }

  /// The lesson in the other language, which has the same commands; nil if there is none.
  package var translation: Lesson? {
    let file = name + (isKorean ? ".lab.md" : ".ko.lab.md")
    let other = sourceFolder == nil ? Lesson(builtIn: file) ?? translatedIncident(named: file) : neighbour(at: file)
    return other?.commandHash == commandHash ? other : nil
  }

  /// Returns the lesson that a link leads to: a file in this lesson's folder, or else a built-in lesson of that name.
  package func linkedLesson(at relativePath: String) throws(LabError) -> Lesson {
    let file = String(relativePath.split(separator: "/").last ?? "")
    guard let lesson = neighbour(at: relativePath) ?? Lesson(builtIn: file) else {
      throw .refused(
        "\(relativePath) is neither a valid lab file in this lesson's folder nor a built-in lesson.".printable)
    }
    return lesson
  }

  private func neighbour(at relativePath: String) -> Lesson? {
    guard let folder = sourceFolder.map(ConfinedFolder.init), let path = try? folder.resolve(relativePath),
      let document = try? LabDocument(LabFileText(bytes: folder.read(relativePath, maximumMiB: 1))),
      document.isRunnable
    else { return nil }
    return Lesson(document, at: path)
  }

  package var managers: Int { document.nodes.managers }

  /// Returns the nodes that the lesson starts with. If the lesson starts with a swarm, each node's address is nil,
  /// which selects the default address.
  package func initialNodes() throws(LabError) -> [LabNode] {
    switch document.nodes {
    case .formed(let managers, let workers):
      return LabConfiguration.defaultNodeNames(managers: managers, workers: workers).map { LabNode(name: $0) }
    case .bare(var nodes):
      for (index, node) in nodes.enumerated() {
        let address = node.address ?? LabNode.defaultAddress(forNodeAt: index)
        if IPv4Address(address) == nil {
          throw .refused("\(path): '\(address)' of \(node.name) is not an IPv4 address.".printable)
        }
        nodes[index].address = address
      }
      return nodes
    }
  }

  /// Describes how a lab's first Docker versions differ from those that the lesson asks for. Returns nil if they match.
  package func describeVersionMismatch(with plan: LabConfiguration) -> String? {
    let machines: [(name: String, flags: DaemonFlags)] =
      plan.nodes.isEmpty ? [("the laptop", plan.machineDefaults)] : plan.nodes.map { ($0.name, $0.daemon) }
    for (name, flags) in machines {
      guard let wanted = document.engineVersion(ofNode: name), wanted != flags.engineVersion else { continue }
      return "This file begins with Docker \(wanted) on \(name), but lab \(plan.name) with \(flags.engineVersion)."
    }
    return nil
  }

  /// Describes how a lab's nodes or images differ from those that the lesson needs. Returns nil if they match.
  func describeMismatch(with plan: LabConfiguration) -> String? {
    let wanted: [LabNode]
    do { wanted = try initialNodes() } catch { return "\(error)" }
    func describeNodes(names: [String], managers: Int) -> String {
      let some = names.prefix(8).joined(separator: ", ") + (names.count > 8 ? " and \(names.count - 8) more" : "")
      return names.isEmpty ? "no nodes" : some + (managers == 0 ? " without a swarm" : " in a swarm")
    }
    if wanted.map(\.name) != plan.nodes.map(\.name) || managers != plan.managers {
      return
        "This file begins with \(describeNodes(names: wanted.map(\.name), managers: managers)), but lab \(plan.name) has "
        + "\(describeNodes(names: plan.nodes.map(\.name), managers: plan.managers))."
    }
    if let mismatch = describeVersionMismatch(with: plan) { return mismatch }
    if document.hasRealContainers, plan.real == nil {
      return "This file needs real containers, but lab \(plan.name) is simulated."
    }
    for (wanted, node) in zip(wanted, plan.nodes) {
      if let address = wanted.address, address != node.address {
        return "This file has \(node.name) at \(address), but lab \(plan.name) has it at \(node.address)."
      }
      if let daemon = document.daemons[node.name], !daemon.arguments.allSatisfy(node.daemon.arguments.contains) {
        return
          "This file starts \(node.name) with \(daemon.arguments.joined(separator: " ")), but lab \(plan.name) does not."
      }
    }
    let lacksImages =
      document.hasStrictImages && !plan.catalog.isStrict || document.personas != nil && plan.catalog.files.isEmpty
    return lacksImages ? "This file says which images there are, but lab \(plan.name) was made without that." : nil
  }
}
