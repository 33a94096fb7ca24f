import Control
import Crypto
import EmbeddedFiles
import Engine
import EngineTypes
import LabClient
import LabStore
import OSSupport
import Personas
import Scenario
import SimBase

/// The lab file that is worked through in a running lab.
package struct Lesson: Equatable, Sendable {
  /// What it says.
  package let document: LabDocument
  /// Where it lies; only its name if it came through the page.
  package let path: String
  /// The commands of its text and of its solutions, in the order of the file.
  let commands: [LabCommand]
  /// The same for lessons that do the same, whatever their prose: progress outlives a mended sentence.
  let mark: String

  /// A lab, and where it was read from.
  package init(_ document: LabDocument, at path: String) {
    (self.document, self.path) = (document, path)
    let deeds = document.items.map { item -> [LabCommand] in
      switch item {
      case .command(let command): [command]
      case .solution(let script): script.commands
      case .file, .check, .wrong: []
      }
    }
    commands = deeds.flatMap { $0 }
    let text = deeds.map { $0.map { "\($0.place.name) \($0.script)\n" }.joined() }.joined(separator: "\0")
    mark = Base64.text(SHA256.digest(text.utf8))
  }

  /// The built-in lesson of this file name.
  package init?(builtIn name: String) {
    guard BuiltInLabs.lessons.contains(name), let document = try? LabDocument(SavedText(BuiltInLabs.bytes(of: name)))
    else { return nil }
    self.init(document, at: name)
  }

  /// The lesson that a lab knows: the file as it is now, or the lab's copy where the file is gone or broken.
  package init?(of folder: LabFolder) {
    guard let kept = try? JSON.parse(Files.read(folder.lessonPath)), let path = kept["path"].string else { return nil }
    let isAtHand = path.hasPrefix("/") && FileStamp(path) != nil
    let present = isAtHand ? try? LabDocument(SavedText(Files.read(path))) : nil
    guard let document = present ?? Self.document(in: kept, at: path) else { return nil }
    self.init(document, at: path)
  }

  /// The lab's copy; nil if it is damaged. Those of earlier builds and of saved labs have no checksum.
  private static func document(in kept: JSON, at path: String) -> LabDocument? {
    guard let text = kept["text"].string else { return nil }
    if let stored = kept["checksum"].string, stored != checksum(of: text, at: path) { return nil }
    return try? LabDocument(text)
  }

  private static func checksum(of text: String, at path: String) -> String {
    String(FNV.hash(path + "\0" + text), radix: 16)
  }

  /// Makes it the lesson that a lab knows.
  package func remember(in folder: LabFolder) throws(LabError) {
    let text = document.source.text
    let kept: JSON = [
      "path": .string(path), "text": .string(text), "checksum": .string(Self.checksum(of: text, at: path)),
    ]
    try Files.write(Array(kept.text.utf8), to: folder.lessonPath)
  }

  /// Replaces a lab, there or not, by a new one for this lesson. `prepare` runs when the old one is gone.
  package func startAfresh(in folder: LabFolder, plan: LabPlan, prepare: () throws -> Void) throws {
    _ = try folder.clear()
    guard let hold = try folder.take(under: folder.folders.lock()) else {
      throw LabError.alreadyRunning(folder.name, pid: folder.holder?.pid)
    }
    try folder.create(plan)
    try remember(in: folder)
    try prepare()
    try ServerLauncher(folder).launch(hold, progress: { _ in }, remark: ProcessFacts.log)
  }

  /// The name of its file.
  package var id: String { String(path.split(separator: "/").last ?? "") }

  /// The same without language and extension, so that translations share it.
  package var name: String {
    [".md", ".lab", ".ko"].reduce(id) { $0.hasSuffix($1) ? String($0.dropLast($1.count)) : $0 }
  }

  package var isKorean: Bool { id.hasSuffix(".ko.lab.md") }

  /// The built-in lesson that has the same commands in the other language.
  var translation: Lesson? {
    let other = path == id ? Lesson(builtIn: name + (isKorean ? ".lab.md" : ".ko.lab.md")) : nil
    return other?.mark == mark ? other : nil
  }

  package var managers: Int { document.nodes.managers }

  /// The machines that it begins with. Those of a formed swarm have the usual addresses, and none here.
  package func machines() throws(LabError) -> [LabNode] {
    switch document.nodes {
    case .formed(let managers, let workers):
      return LabPlan.names(managers: managers, workers: workers).map { LabNode(name: $0) }
    case .bare(var nodes):
      for (index, node) in nodes.enumerated() {
        let address = node.address ?? LabNode.usualAddress(index)
        if IPv4Address(address) == nil {
          throw .refused("\(path): '\(address)' of \(node.name) is no IPv4 address.".printable)
        }
        nodes[index].address = address
      }
      return nodes
    }
  }

  /// How a lab's machines differ from those that it is written for; nil where they do not.
  func misfit(with plan: LabPlan) -> String? {
    let wanted: [LabNode]
    do { wanted = try machines() } catch { return "\(error)" }
    func words(_ names: [String], managers: Int) -> String {
      let some = names.prefix(8).joined(separator: ", ") + (names.count > 8 ? " and \(names.count - 8) more" : "")
      return names.isEmpty ? "no nodes" : some + (managers == 0 ? " without a swarm" : " in a swarm")
    }
    if wanted.map(\.name) != plan.nodes.map(\.name) || managers != plan.managers {
      return "This file begins with \(words(wanted.map(\.name), managers: managers)), but lab \(plan.name) has "
        + "\(words(plan.nodes.map(\.name), managers: plan.managers))."
    }
    for (wanted, node) in zip(wanted, plan.nodes) {
      if let address = wanted.address, address != node.address {
        return "This file has \(node.name) at \(address), but lab \(plan.name) has it at \(node.address)."
      }
      if let daemon = document.daemons[node.name], !daemon.words.allSatisfy(node.daemon.words.contains) {
        return
          "This file starts \(node.name) with \(daemon.words.joined(separator: " ")), but lab \(plan.name) does not."
      }
    }
    let lacksImages =
      document.hasStrictImages && !plan.shelf.isStrict || document.personas != nil && plan.shelf.files.isEmpty
    return lacksImages ? "This file says which images there are, but lab \(plan.name) was made without that." : nil
  }
}
