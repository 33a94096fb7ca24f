import EmbeddedFiles
import SimBase
import YAML

/// The content of `frame.yml`: what all incidents share.
struct IncidentFrame: Sendable {
  /// The lab file, with placeholders.
  let lab: String
  let values: Placeholders
  let texts: [String: TranslatedText]
  let applicationValues: ValueChoices
  let services: [Placeholders]
  let setup: String
  let trials: String

  static let builtIn: IncidentFrame = {
    do { return try IncidentFrame(EmbeddedFiles.incidents["frame.yml", default: ""]) } catch {
      preconditionFailure("\(error)")
    }
  }()

  private init(_ text: String) throws {
    func placeholders(_ field: YAMLField) throws -> Placeholders {
      Dictionary(uniqueKeysWithValues: try field.keyValueStrings())
    }
    let root = try YAMLField.parseDocuments(of: text, file: "frame.yml")[0]
    let application = try root.required("application")
    lab = try root.required("lab").stringValue()
    values = try placeholders(root.required("values"))
    texts = Dictionary(uniqueKeysWithValues: try root.required("texts").pairs().map { ($0, try TranslatedText($1)) })
    applicationValues = try ValueChoices(application.required("values"))
    services = try application.required("services").elements().map(placeholders)
    setup = try application.required("setup").stringValue().trimmed()
    trials = try application.required("trials").stringValue().trimmed()
  }

  /// All placeholders that a recipe can use without defining them.
  var placeholdersOfRecipes: Set<String> {
    let ofSwarm = ["manager", "manager-address", "services", "repository", "health-timing"] + PlantedCause.nodeRoles
    return Set(ofSwarm + applicationValues.choices.keys + services.flatMap(\.keys))
  }
}
