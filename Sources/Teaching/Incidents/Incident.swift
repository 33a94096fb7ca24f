import Causes
import EmbeddedFiles
import OSSupport
import SimBase

/// An application with one to three planted causes. It becomes an ordinary lab file.
package struct Incident: Sendable {
  /// The alerts of the lab's `monitor`, the one that a ticket would mention first.
  enum Symptom: String, CaseIterable {
    case site, swarm, replicas, nodes
  }

  let seed: UInt64
  let level: Int
  let application: IncidentApplication
  /// The causes in the order in which they are planted. Services come first, while all nodes still work.
  let causes: [PlantedCause]
  var symptom: Symptom = .site
  /// The earlier draws of this seed, each with the reason why it was discarded.
  package private(set) var discardedDraws: [String] = []

  package static let levels: ClosedRange<Int> = 1...3
  package static let randomSeeds: ClosedRange<UInt64> = 1...999_999
  private static let mostDraws: Int = 8

  package static let builtInRecipes: [IncidentRecipe] = {
    do {
      return try IncidentRecipe.readAll(EmbeddedFiles.incidents["recipes.yml", default: ""], file: "recipes.yml")
    } catch {
      preconditionFailure("\(error)")
    }
  }()

  /// Draws causes until a simulation shows that they make a fair incident. The arguments determine the result.
  package static func generate(
    seed: UInt64, level: Int, recipes: [IncidentRecipe] = builtInRecipes, application: IncidentApplication? = nil
  ) throws(LabError) -> Incident {
    var discarded: [String] = []
    for var incident in draws(seed: seed, level: level, recipes: recipes, application: application) {
      if incident.causes.isEmpty { throw .refused("none of the recipes fits this application. Allow more of them.") }
      guard let flaw = try incident.rehearse() else {
        incident.discardedDraws = discarded
        return incident
      }
      discarded.append(incident.causes.map(\.recipe.name).joined(separator: " + ") + ": " + flaw)
    }
    let reasons = Set(discarded).sorted().map { "\n  " + $0 }.joined()
    throw .refused(
      "no incident came of \(mostDraws) draws. Try another seed, or correct the recipes:\(reasons)".printable)
  }

  /// Returns the incidents that `generate` tries in turn. No simulation has tried them.
  package static func draws(
    seed: UInt64, level: Int, recipes: [IncidentRecipe] = builtInRecipes, application: IncidentApplication? = nil
  ) -> [Incident] {
    let application = application ?? .builtIn(seed: seed)
    var random = SeededRNG(seed: seed, label: "incident causes \(level)")
    return (0..<mostDraws).map { _ in
      let causes = drawCauses(level: level, from: recipes, for: application, using: &random)
      return Incident(seed: seed, level: level, application: application, causes: causes)
    }
  }

  /// Returns the other language's version of a lab file; nil unless this build makes that file of its built-in parts.
  package static func translation(of text: String, isKorean: Bool, seed: UInt64, level: Int) -> String? {
    for var incident in draws(seed: seed, level: level) {
      incident.symptom = Symptom.allCases.first { text.includes("\nALERT \($0): ") } ?? .site
      if incident.labFile(inKorean: isKorean) == text { return incident.labFile(inKorean: !isKorean) }
    }
    return nil
  }

  /// Draws up to `level` causes. The first is as hard as the level, if such a recipe fits, and the others no harder.
  private static func drawCauses(
    level: Int, from recipes: [IncidentRecipe], for application: IncidentApplication, using random: inout SeededRNG
  ) -> [PlantedCause] {
    var shuffled = recipes
    random.shuffle(&shuffled)
    var causes: [PlantedCause] = []
    func plantFirstFitting(of candidates: [IncidentRecipe]) {
      let taken = Set(causes.flatMap(\.claims))
      for recipe in candidates where !causes.contains(where: { $0.recipe.cause == recipe.cause }) {
        guard let cause = PlantedCause(recipe, in: application, taken: taken, random: &random) else { continue }
        return causes.append(cause)
      }
    }
    plantFirstFitting(of: shuffled.filter { $0.level == level } + shuffled.filter { $0.level < level } + shuffled)
    for _ in 1..<level { plantFirstFitting(of: shuffled.filter { $0.level <= level }) }
    return causes.filter { $0.service != nil } + causes.filter { $0.service == nil }
  }

  /// Returns the lab file. Both languages have the same commands.
  package func labFile(inKorean isKorean: Bool) -> String {
    let frame = IncidentFrame.builtIn
    var values = application.placeholders.merging(frame.texts.mapValues { $0.text(inKorean: isKorean) }) { own, _ in own
    }
    func sentences(_ text: KeyPath<IncidentRecipe, TranslatedText>, of cause: PlantedCause) -> String {
      cause.fill(cause.recipe[keyPath: text].text(inKorean: isKorean))
    }
    func commandList(of cause: PlantedCause) -> String {
      cause.fill(cause.recipe.lookCommands).split(separator: "\n").map { "- `\($0)`" }.joined(separator: "\n")
    }
    let hints =
      ["<hint-\(symptom)>"] + causes.reversed().map { sentences(\.hint, of: $0) }
      + causes.reversed().map { "<hint-commands>\n\n" + commandList(of: $0) }
    let partialRepairs = causes.indices.filter { _ in causes.count > 1 }.map { left in
      "```wrong repaired\n\(repairs(of: causes.indices.filter { $0 != left }.map { causes[$0] }))\n```"
    }
    let keptGoals = causes.compactMap { cause in
      cause.recipe.keptGoal.map { cause.fill("\($0.goal)\nelse: \($0.message.text(inKorean: isKorean))") }
    }
    let stories = causes.map { "**\(sentences(\.story, of: $0))** <debrief-commands>\n\n\(commandList(of: $0))" }
    values["seed"] = String(seed)
    values["level"] = String(level)
    values["causes"] = causes.map(\.recipe.cause.rawValue).joined(separator: ", ")
    values["symptom"] = symptom.rawValue
    values["symptom-text"] = "<symptom-\(symptom)>"
    values["breaks"] = causes.map(breakCommands).joined(separator: "\n")
    values["repairs"] = repairs(of: causes)
    values["partial-repairs"] = partialRepairs.joined(separator: "\n\n")
    values["kept-goals"] = keptGoals.joined(separator: "\n")
    values["hints"] = hints.map { "```hint repaired\n\($0)\n```" }.joined(separator: "\n\n")
    values["stories"] = stories.joined(separator: "\n\n")
    values["some-service"] = application.services.first { $0["health"] != nil }?["service"]
    values["some-node"] = application.probedNodes.last
    let lines = frame.lab.split(separator: "\n", omittingEmptySubsequences: false).compactMap { line in
      let filled = String(line).filled(with: values)
      return filled.isEmpty && !line.isEmpty ? nil : filled
    }
    return lines.joined(separator: "\n").replacing("\n\n\n", with: "\n\n")
  }

  private func breakCommands(of cause: PlantedCause) -> String {
    let commands = cause.fill(cause.recipe.breakCommands) + "\n$ swarmlab clock advance 45s"
    guard level > 1, let service = cause.service else { return commands }
    // After one more change, `docker service rollback` no longer repairs it unseen.
    return commands
      + "\n[root@<manager> ~]# docker service update -d --label-add ticket=OPS-\(seed % 900 + 100) \(service)"
      + "\n$ swarmlab clock advance 45s"
  }

  private func repairs(of causes: [PlantedCause]) -> String {
    causes.reversed().map { $0.fill($0.recipe.repairCommands) + "\n$ swarmlab clock advance 2m" }.joined(
      separator: "\n")
  }
}
