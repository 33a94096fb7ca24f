import ArgumentParser
import ClusterControl
import EmbeddedFiles
import Engine
import EngineTransport
import EngineTypes
import ExperimentReports
import LabClient
import LabStore
import OSSupport
import SimBase
import World

/// Lists the words that may follow on a command line. The argument parser's own scripts know no fault, node or lesson.
enum ShellCompletion {
  /// The hidden verb with which the scripts ask.
  static let verb: String = "__complete"

  /// `words` follow the program's name, and the last one is being typed. Without a result, the shell offers files.
  static func candidates(for words: [String]) -> [String] {
    let typed = words.last ?? ""
    return all(after: words.dropLast(), wantsFlag: typed.hasPrefix("-")).filter { $0.hasPrefix(typed) }
  }

  static func nodeNames(ofLab name: String?) -> [String] {
    guard let folder = try? LabFolderLocator.current().existingLab(named: name ?? LabNameRules.standard) else {
      return []
    }
    let running = (try? LabControlSocketClient(folder).get("/status"))?["nodes"].array
    return running?.compactMap { $0["name"].string } ?? (try? folder.readConfiguration())?.nodes.map(\.name) ?? []
  }

  private static func all(after words: [String], wantsFlag: Bool) -> [String] {
    if words.last == "--name" { return labs }
    if words.last == "--lab" { return lessons }
    if words.last == "--format", ["experiment", "plan"].contains(words.first) {
      return ReportOptions.Format.allCases.map(\.rawValue)
    }
    let lab = words.drop { $0 != "--name" }.dropFirst().first
    let path = zip([""] + words, words).filter { $0 != "--name" && !$1.hasPrefix("-") }.map(\.1)
    var command: any ParsableCommand.Type = SwarmlabCommand.self
    var operands = path.drop { $0 == "help" }
    while let inner = command.verbs.first(where: { $0._commandName == operands.first }) {
      command = inner
      operands = operands.dropFirst()
    }
    let isFault = ["chaos", "fault"].contains(command._commandName)
    if wantsFlag { return isFault ? ["--for", "--name", "--help"] : flags(of: command) }
    let verbs = command.verbs.filter { $0.configuration.shouldDisplay }.map { $0._commandName }
    switch path.first {
    case _ where isFault && operands.isEmpty: return FaultParser.verbs.map(\.word) + verbs
    case _ where isFault && operands.first.flatMap(ContainerFault.init) != nil: return taskNames(ofLab: lab)
    case _ where isFault: return nodeNames(ofLab: lab) + ["leader", "followers", "managers", "workers", "all"]
    case "exec", "env", "shell", "context", "explain": return operands.isEmpty ? nodeNames(ofLab: lab) + ["leader"] : []
    case "diff": return labs
    case "completion": return CompletionCommand.Shell.allCases.map(\.rawValue)
    case "lab" where ["run", "test", "play", "copy"].contains(command._commandName): return lessons
    default: return operands.isEmpty ? verbs : []
    }
  }

  private static func taskNames(ofLab name: String?) -> [String] {
    guard let folder = try? LabFolderLocator.current().existingLab(named: name ?? LabNameRules.standard),
      let leader = try? folder.findMachine("leader"),
      let engine = try? ReadOnlyEngine(host: folder.sockets.dockerHost(forNode: leader)),
      let reply = try? engine.send(EngineRequest("GET", "/services"), timeout: .seconds(1))
    else { return [] }
    return ((try? JSON.parse(reply.body))?.array ?? []).flatMap { service -> [String] in
      let name = service["Spec"]["Name"].string ?? ""
      let count = min(service["Spec"]["Mode"]["Replicated"]["Replicas"].int ?? 0, 100)
      return [name] + (0..<count).map { "\(name).\($0 + 1)" }
    }
  }

  static var labs: [String] { (try? LabFolderLocator.current())?.labs.map(\.name) ?? [] }

  private static var lessons: [String] {
    let numbers = BuiltInLabs.names.map { String($0.prefix(while: \.isNumber)) }.filter { !$0.isEmpty }
    return Set(numbers).sorted()
  }

  private static func flags(of command: any ParsableCommand.Type) -> [String] {
    let lines = SwarmlabCommand.helpMessage(for: command).split(separator: "\n").filter { $0.hasPrefix("  -") }
    return lines.flatMap { $0.split { " ,/".contains($0) }.prefix { $0.hasPrefix("-") }.map(String.init) }
  }
}
