import DockerCLI
import EngineTypes
import SimBase

/// A change to one service of a stack, in the form of an entry in an override file.
package struct ServiceOverride: Sendable, Archivable {
  /// The service's settings in the override file; null if there is no change.
  private(set) var settings: JSON = .null
  /// Whether the change may move tasks to other nodes. If so, a scenario that takes down a specific node may no longer
  /// affect them.
  package private(set) var movesTasks: Bool = false
  /// The name of a new volume that this change uses, and that the override file must therefore declare. Empty if there
  /// is none.
  private(set) var newVolume: String = ""
  /// What the user must do before the change is safe to deploy; nil if it is safe as it is.
  package private(set) var manualStep: String?

  package static let stopFirst: ServiceOverride = ServiceOverride(["deploy": ["update_config": ["order": "stop-first"]]]
  )

  package init() {}

  package init(_ settings: JSON, movesTasks: Bool = false, newVolume: String = "", manualStep: String? = nil) {
    self.settings = settings
    self.movesTasks = movesTasks
    self.newVolume = newVolume
    self.manualStep = manualStep
  }

  package var isEmpty: Bool { settings.isNull }
  package var addsReplica: Bool { !settings["deploy"]["replicas"].isNull }

  /// Puts a step before any that the change already needs.
  package mutating func require(_ step: String) { manualStep = step + (manualStep.map { " " + $0 } ?? "") }

  package mutating func archive(_ a: inout Archive) {
    var text = settings.text
    a.field(&text)
    if let parsed = try? JSON.parse(text) { settings = parsed } else { a.markCorrupt() }
    a.field(&movesTasks)
    a.field(&newVolume)
    a.field(&manualStep)
  }
}

/// A file for `docker stack deploy -c stack.yml -c FILE` that changes some services of one stack.
package struct ComposeOverrideFile: Sendable {
  /// The Compose file version, which Docker requires to be that of the stack's other files.
  package let version: String
  private var document: JSON = [:]

  private static let newestVersion: String = "3.13"

  init(version: String) { self.version = version }

  package var isEmpty: Bool { document.fields?.isEmpty != false }
  package var text: String {
    // A stack file without a version has the newest, which differs between Docker's releases.
    YAMLWriter.serialize(
      version == Self.newestVersion ? document : Self.merge(["version": .string(version)], with: document))
  }

  package mutating func add(_ change: ServiceOverride, toService key: String) {
    add(["services": .object([.init(key, change.settings)])])
    if !change.newVolume.isEmpty { add(["volumes": .object([.init(change.newVolume, [:])])]) }
  }

  /// Merges top-level sections into the file.
  package mutating func add(_ sections: JSON) { document = Self.merge(document, with: sections) }

  private static func merge(_ base: JSON, with other: JSON) -> JSON {
    guard var fields = base.fields, let additions = other.fields else { return other }
    for addition in additions {
      if let index = fields.firstIndex(where: { $0.key == addition.key }) {
        fields[index].value = merge(fields[index].value, with: addition.value)
      } else {
        fields.append(addition)
      }
    }
    return .object(fields)
  }
}
