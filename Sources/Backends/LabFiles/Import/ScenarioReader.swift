import EngineTypes
import OSSupport
import SimBase

/// Reads a Killercoda or Katacoda scenario: its `index.json`, and the pages, scripts and assets that it names.
struct ScenarioReader {
  static let nodeNamePrefix = "host0"
  private static let maximumStepCount = 100
  private static let backgroundKeys: [String] = ["background", "courseData"]
  private static let foregroundKeys: [String] = ["foreground", "code"]

  let folder: ConfinedFolder
  let indexName: String
  let index: JSON

  /// Opens a scenario by the path of its folder or of its `index.json`.
  init(path: String) throws(LabError) {
    let isFolder = Files.isFolder(path)
    folder = ConfinedFolder(path: isFolder ? path : Files.parentFolder(of: path))
    indexName = isFolder ? "index.json" : String(path.split(separator: "/").last ?? "")
    let file = isFolder ? path + "/" + indexName : path
    let text: String
    do { text = try folder.readText(indexName) } catch {
      throw .refused("cannot import \(file): \(error). Name the folder of one scenario, or a Markdown file.")
    }
    do { index = try JSON.parse(text) } catch {
      throw .refused("\(file) is not valid JSON: \(error.message).".printable)
    }
    let steps = index["details"]["steps"]
    guard steps.array != nil || (steps.isNull && index["details"]["intro"].fields != nil) else {
      throw .refused("\(file) is not a scenario: it needs a list `details.steps`, or a `details.intro`.")
    }
    guard steps.array?.count ?? 0 <= Self.maximumStepCount else {
      throw .refused("\(file) has more than \(Self.maximumStepCount) steps. Split the scenario.")
    }
  }

  private var image: String { index["backend"]["imageid"].string ?? "ubuntu" }
  private var hasTwoHosts: Bool { image.includes("swarm") || image.includes("2nodes") }

  func read(into lesson: inout ImportedLesson) {
    let details = index["details"]
    lesson.title = index["title"].string ?? "Imported scenario"
    lesson.nodeNamePrefix = Self.nodeNamePrefix
    lesson.nodeCount = hasTwoHosts ? 2 : 1
    if !["ubuntu", "docker", "swarm", "bash"].contains(where: image.hasPrefix) {
      lesson.addNotice("the environment \(image) is replaced by nodes that have only Docker", at: indexName)
    }
    let unused =
      Self.keys(of: index, except: ["title", "description", "details", "backend"])
      + Self.keys(of: details, except: ["intro", "steps", "finish", "assets"])
    lesson.addNotice(unusedSettings: unused, at: indexName)
    let description = (index["description"].string ?? "").textLines
    PageConverter.convert(PageConverter.Page(path: indexName, folder: folder, lines: description[...]), into: &lesson)
    readAssets(into: &lesson)
    readStep(details["intro"], name: "intro", defaultTitle: nil, into: &lesson)
    for (number, step) in zip(1..., details["steps"].array ?? []) {
      readStep(step, name: "step-\(number)", defaultTitle: "Step \(number)", into: &lesson)
    }
    readStep(details["finish"], name: "finish", defaultTitle: "Finish", into: &lesson)
  }

  private func readStep(_ step: JSON, name: String, defaultTitle: String?, into lesson: inout ImportedLesson) {
    if step.isNull || lesson.excess != nil { return }
    let knownKeys = ["title", "text", "verify"] + Self.backgroundKeys + Self.foregroundKeys
    let unused = Self.keys(of: step, except: knownKeys.filter { step[$0].string != nil })
    lesson.addNotice(unusedSettings: step.fields == nil ? [name] : unused.map { "\(name).\($0)" }, at: indexName)
    if let title = step["title"].string ?? defaultTitle {
      lesson.blocks.append(.markdown("## " + title.split(whereSeparator: \.isWhitespace).joined(separator: " ")))
    }
    for key in Self.backgroundKeys + Self.foregroundKeys {
      guard let path = step[key].string else { continue }
      readScript(at: path, isBackground: Self.backgroundKeys.contains(key), into: &lesson)
    }
    let verifyPath = step["verify"].string ?? ""
    let verifyScript = readText(at: verifyPath, for: &lesson)
    if let path = step["text"].string, let text = readText(at: path, for: &lesson) {
      let page = PageConverter.Page(
        path: path, folder: folder, lines: text.textLines[...], topHeadingLevel: 3,
        exercise: verifyScript == nil ? nil : name, terminalsAreHosts: hasTwoHosts)
      if let excess = PageLimits.excess(in: page.lines) { lesson.excess = "a page, \(path), with \(excess)".printable }
      PageConverter.convert(page, into: &lesson)
    }
    if let verifyScript { addCheck(named: name, script: verifyScript, origin: verifyPath, to: &lesson) }
  }

  /// Adds the commands of a script that runs when its step begins. They are hidden if no command precedes them.
  private func readScript(at path: String, isBackground: Bool, into lesson: inout ImportedLesson) {
    guard let text = readText(at: path, for: &lesson) else { return }
    // Options such as `set -e` would stay in effect in the student's shell.
    var commands = ShellSnippet.commands(in: text.textLines)
      .filter { !$0.script.hasPrefix("set -") && !$0.script.hasPrefix("exec ") }
    if isBackground, commands.contains(where: { $0.script.includes("cd ") }) {
      commands = [(0, "previous_directory=$PWD")] + commands + [(0, "cd \"$previous_directory\"")]
    }
    let isHidden = lesson.commands.allSatisfy { $0.role == .setup }
    if !isHidden, !commands.isEmpty {
      lesson.addNotice(
        "students run this script themselves, because only the beginning of a lesson is hidden", at: path)
    }
    for (index, script) in commands {
      lesson.addAdaptedCommand(script, node: 1, role: isHidden ? .setup : .visible, origin: "\(path):\(index + 1)")
    }
  }

  /// Adds a check that runs a verify script, which the set-up puts on the first node.
  private func addCheck(named name: String, script: String, origin: String, to lesson: inout ImportedLesson) {
    let path = "/opt/verify/\(name).sh"
    let text = lesson.replacingHostVariables(in: script.trimmed() + "\n")
    lesson.addCommand(ShellSnippet.writeCommand(text: text, path: path), node: 1, role: .setup, origin: origin)
    // Katacoda's scripts succeed by printing "done", and Killercoda's by their exit status.
    let printsDone = ["echo \"done\"", "echo 'done'", "echo done"].contains(where: script.includes)
    let setsStatus = script.includes("exit ") || script.includes("set -e")
    let command = "bash \(path) " + (printsDone && !setsStatus ? "2>&1 | grep -qx done" : ">/dev/null 2>&1")
    lesson.addCommand(command, node: 1, role: .check(exercise: name), origin: origin)
  }

  /// Reads a file of the scenario. Returns nil for an empty path, and with a notice if the file cannot be read.
  func readText(at path: String, for lesson: inout ImportedLesson) -> String? {
    if path.isEmpty { return nil }
    do { return try folder.readText(path) } catch {
      lesson.addNotice("\(path) is left out: \(error)", at: indexName)
      return nil
    }
  }

  private static func keys(of object: JSON, except known: [String]) -> [String] {
    (object.fields ?? []).map(\.key).filter { !known.contains($0) }
  }
}
