import EmbeddedFiles
import SimBase
import YAML

/// The content of `frame.yml` and `shop.yml`: what all incidents share.
struct IncidentFrame: Sendable {
  /// The built-in application, before a seed has chosen its names.
  struct Application: Sendable {
    let choices: ValueChoices
    let values: Placeholders
    let services: [Placeholders]
  }

  /// The lab file, with placeholders.
  let lab: String
  let values: Placeholders
  let texts: [String: TranslatedText]
  let shop: Application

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
    lab = try root.required("lab").stringValue()
    values = try placeholders(root.required("values"))
    texts = Dictionary(uniqueKeysWithValues: try root.required("texts").pairs().map { ($0, try TranslatedText($1)) })
    let application = try read("shop.yml")
    shop = try Application(
      choices: ValueChoices(application.required("choices")), values: placeholders(application.required("values")),
      services: application.required("services").elements().map(placeholders))
  }

  /// All placeholders that a recipe can use without defining them.
  var placeholdersOfRecipes: Set<String> {
    let ofSwarm =
      ["manager", "managers", "manager-address", "services", "repository"] + PlantedCause.nodeRoles
    let ofCommands = ["health-timing", "is-ready", "is-running", "spec-of", "task-errors"]
    let ofShop = ["front", "api", "cache", "db", "net", "deploy"] + shop.choices.choices.keys
    return Set(ofSwarm + ofCommands + ofShop + shop.services.flatMap(\.keys))
  }
}
