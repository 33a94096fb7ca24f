import Causes
import EmbeddedFiles
import OSSupport
import SimBase

/// An application with one to three planted causes. It becomes an ordinary lab file.
package struct Incident: Sendable {
  let seed: UInt64
  let level: Int
  let application: IncidentApplication
  /// The causes in the order in which they are planted.
  var causes: [PlantedCause]
  var symptom: IncidentSymptom = .error
  /// The hops of a request that failed in the rehearsal; nil if none did.
  var followedRequest: String?
  /// Whether the break ends with the lab's server. The check then refuses a lab that was restarted.
  var isSolvedByRestart: Bool = false
  /// Whether the check deploys the stack file, and compares with the state before the break. A teacher's repair may lead
  /// to another state.
  private(set) var requiresEarlierState: Bool = true
  /// What the author of a recipe should know.
  package internal(set) var warnings: [String] = []
  /// The earlier draws of this seed, each with the reason why it was discarded.
  package private(set) var discardedDraws: [String] = []

  package static let levels: ClosedRange<Int> = 1...3
  package static let randomSeeds: ClosedRange<UInt64> = 1...999_999
  private static let mostDraws: Int = 8

  package static let builtInRecipes: [IncidentRecipe] = embeddedRecipes(in: "recipes.yml")
  /// The recipes that are drawn only if they are asked for.
  package static let variantRecipes: [IncidentRecipe] = embeddedRecipes(in: "variants.yml")

  private static func embeddedRecipes(in file: String) -> [IncidentRecipe] {
    do {
      var recipes = try IncidentRecipe.readAll(EmbeddedFiles.incidents[file, default: ""], file: file)
      for index in recipes.indices { recipes[index].isBuiltIn = true }
      return recipes
    } catch { preconditionFailure("\(error)") }
  }

  var recipeNames: String { causes.map(\.recipe.name).joined(separator: " + ") }

  /// The indices of the causes that the others' repairs must leave. A deployment also undoes a change that was made by hand.
  var separateCauses: [Int] {
    let deploys = causes.contains(where: \.recipe.deploys)
    return causes.indices.filter {
      causes.count > 1 && (!deploys || causes[$0].recipe.deploys || causes[$0].service == nil)
    }
  }

  /// Draws causes until a simulation shows that they make a fair incident. The arguments determine the result.
  ///
  /// With `testsRecipes`, it also tries a restart of the lab, and warns of a recipe that fails only that or the deployment.
  package static func generate(
    seed: UInt64, level: Int, recipes: [IncidentRecipe] = builtInRecipes, application: IncidentApplication? = nil,
    testsRecipes: Bool = false
  ) throws(LabError) -> Incident {
    var discarded: [String] = []
    // Few recipes give the same draw several times, and a rehearsal is slow.
    var flaws: [String: String] = [:]
    let strict = draws(seed: seed, level: level, recipes: recipes, application: application)
    for (number, var incident) in (testsRecipes ? strict + strict : strict).enumerated() {
      if incident.causes.isEmpty { throw .refused("none of the recipes fits this application. Allow more of them.") }
      if number >= strict.count {
        incident.requiresEarlierState = false
        incident.warnings = [
          "the check neither deploys nor compares with the earlier state, because of \(discarded[number - strict.count])"
        ]
      }
      let text = incident.labFile(inKorean: false)
      if flaws[text] == nil { flaws[text] = try incident.rehearse(triesRestart: testsRecipes) }
      guard let flaw = flaws[text] else {
        incident.discardedDraws = discarded
        return incident
      }
      discarded.append(incident.recipeNames + ": " + flaw)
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

  /// Draws up to `level` causes. The first is as hard as the level, if such a recipe fits, and the others easier.
  /// At level 3, one of them is hidden.
  private static func drawCauses(
    level: Int, from recipes: [IncidentRecipe], for application: IncidentApplication, using random: inout SeededRNG
  ) -> [PlantedCause] {
    var shuffled = recipes.map { application.hasStackFile ? $0.inStackFile : $0 }
    random.shuffle(&shuffled)
    // Each kind of cause has the same chance, however many recipes it has.
    var kinds = Cause.Kind.allCases.filter { kind in recipes.contains { $0.cause == kind } }
    random.shuffle(&kinds)
    shuffled = kinds.flatMap { kind in shuffled.filter { $0.cause == kind } }
    var causes: [PlantedCause] = []
    func plantFirstFitting(of candidates: [IncidentRecipe]) {
      let taken = Set(causes.flatMap(\.claims))
      for recipe in candidates where !causes.contains(where: { $0.recipe.cause == recipe.cause }) {
        guard let cause = PlantedCause(recipe, in: application, taken: taken, random: &random) else { continue }
        return causes.append(cause)
      }
    }
    plantFirstFitting(of: shuffled.filter { $0.level == level } + shuffled.filter { $0.level < level } + shuffled)
    let kindsOfLevel = Set(recipes.filter { $0.level == level }.map(\.cause))
    let further = shuffled.filter { $0.level <= level }
    // Level 3 is harder by its first cause, and only now and then by a third.
    let count = level == 3 && recipes.count > level ? random.pick([2, 2, 2, 3]) ?? level : level
    for _ in 1..<count { plantFirstFitting(of: further.filter { !kindsOfLevel.contains($0.cause) } + further) }
    if level == 3, !causes.contains(where: \.recipe.isHidden) {
      let visible = causes
      causes = Array(causes.prefix(max(1, causes.count - 1)))
      plantFirstFitting(of: shuffled.filter(\.isHidden))
      if !causes.contains(where: \.recipe.isHidden) { causes = visible }
    }
    return causes.sorted { $0.stage < $1.stage }
  }
}
