import EmbeddedFiles
import SimBase
import YAML

/// The content of `frame.yml` and `shop.yml`: what all incidents share.
struct IncidentFrame: Sendable {
  /// The lab file, with placeholders.
  let lab: String
  let values: Placeholders
  let texts: [String: TranslatedText]
  let shopChoices: ValueChoices
  let shopValues: Placeholders
  let services: [Placeholders]

  static let builtIn: IncidentFrame = {
    do { return try IncidentFrame() } catch {
      preconditionFailure("\(error)")
    }
  }()

  private init() throws {
    func read(_ file: String) throws -> YAMLField {
      try YAMLField.parseDocuments(of: EmbeddedFiles.incidents[file, default: ""], file: file)[0]
    }
    func placeholders(_ field: YAMLField) throws -> Placeholders {
      Dictionary(uniqueKeysWithValues: try field.keyValueStrings())
    }
    let root = try read("frame.yml")
    let shop = try read("shop.yml")
    lab = try root.required("lab").stringValue()
    values = try placeholders(root.required("values"))
    texts = Dictionary(uniqueKeysWithValues: try root.required("texts").pairs().map { ($0, try TranslatedText($1)) })
    shopChoices = try ValueChoices(shop.required("choices"))
    shopValues = try placeholders(shop.required("values"))
    services = try shop.required("services").elements().map(placeholders)
  }

  /// All placeholders that a recipe can use without defining them.
  var placeholdersOfRecipes: Set<String> {
    let ofSwarm = ["manager", "managers", "manager-address", "services", "repository"] + PlantedCause.nodeRoles
    let ofCommands = ["health-timing", "is-ready", "is-running", "spec-of", "task-errors"]
    let ofShop = ["front", "api", "cache", "db", "net", "deploy"] + shopChoices.choices.keys
    return Set(ofSwarm + ofCommands + ofShop + services.flatMap(\.keys))
  }
}
