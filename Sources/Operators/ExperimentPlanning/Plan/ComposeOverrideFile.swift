import Causes
import DockerCLI
import EngineTypes
import SimBase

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
      version == Self.newestVersion ? document : JSON.object([.init("version", .string(version))]).merging(document))
  }

  package mutating func add(_ change: ServiceChange, toService key: String) {
    add(["services": .object([.init(key, change.settings)])])
    if let volume = change.newVolume { add(["volumes": .object([.init(volume, [:])])]) }
  }

  /// Merges top-level sections into the file.
  package mutating func add(_ sections: JSON) { document = document.merging(sections) }
}
