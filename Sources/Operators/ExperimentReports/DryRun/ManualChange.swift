import Capture
import EngineTypes
import Scenarios
import SimBase

/// Settings of a service that were changed after its stack was deployed, and that a new deployment overwrites.
///
/// Swarm does not record who wrote a spec. But a deployment writes all services of its stack in quick succession, and
/// labels each with its image, so a later change stands out.
package struct ManualChange {
  package let service: String
  let fields: [ObjectChange.Field]
  /// The names of those fields in the stack file.
  private let settingNames: [String]
  package let evidence: String

  private init(of change: ObjectChange, fields: [ObjectChange.Field], evidence: String) {
    let paths = fields.map { $0.path.replacing(/\[\d+\]/, with: "") + "." }
    let settings = change.settings.filter { setting in
      fields == change.fields || paths.contains { $0.hasPrefix(setting.path + ".") }
    }
    var seen: Set<String> = []
    service = change.name
    self.fields = fields
    settingNames = settings.map(\.label).filter { seen.insert($0).inserted }
    self.evidence = evidence
  }

  /// A pause between two writes ends a deployment if it is this many times the usual one, within `pauseLimits`.
  private static let pauseFactor: Int64 = 30
  private static let pauseLimits: ClosedRange<Duration> = .seconds(2) ... .seconds(60)

  /// Finds the manual changes among those of a deployment. `services` are the services of the stack file as the
  /// Engine API described them before.
  package static func find(among changes: [ObjectChange], services: [JSON]) -> [ManualChange] {
    let deployed = endOfLastDeployment(of: services)
    return changes.compactMap { change in
      guard change.kind == "service", !change.fields.isEmpty,
        let service = services.first(where: { $0["Spec"]["Name"].string == change.name })
      else { return nil }
      if let deployed, let written = CapturedSwarm.lastWrite(ofService: service), written > deployed,
        let created = creation(of: service), written - created > pauseLimits.lowerBound
      {
        let evidence = "the service was changed after the rest of its stack"
        return ManualChange(of: change, fields: change.fields, evidence: evidence)
      }
      let reverted = change.fields.filter(reversalOfLastUpdate(of: service).contains)
      if !reverted.isEmpty {
        return ManualChange(of: change, fields: reverted, evidence: "this reverts the service's last update")
      }
      let images = change.fields.filter { $0.path == ObjectChange.imagePath }
      guard !images.isEmpty, hasOtherImageThanDeployed(service["Spec"]) else { return nil }
      return ManualChange(of: change, fields: images, evidence: "the last deployment set another image")
    }
  }

  /// Returns the changes that lead back to the previous spec, which only a lab has. An update that changed the image's
  /// label was a deployment, and two hidden values cannot be compared.
  private static func reversalOfLastUpdate(of service: JSON) -> [ObjectChange.Field] {
    let label = ObjectChange.imageLabel
    if service["PreviousSpec"].isNull || service["PreviousSpec"]["Labels"][label] != service["Spec"]["Labels"][label] {
      return []
    }
    let differences = ObjectChange.differences(from: ["Spec": service["Spec"]], to: ["Spec": service["PreviousSpec"]])
    return differences.map { ObjectChange.Field($0) }.filter { $0.before != $0.after }
  }

  private static func creation(of service: JSON) -> Timestamp? {
    service["CreatedAt"].string.flatMap { Timestamp(rfc3339: $0) }
  }

  private static func endOfLastDeployment(of services: [JSON]) -> Timestamp? {
    let writes = services.compactMap(CapturedSwarm.lastWrite).sorted()
    let creations = services.compactMap(creation).sorted()
    let pauses = [writes, creations].flatMap { times in zip(times, times.dropFirst()).map { $1 - $0 } }.sorted()
    if pauses.isEmpty { return nil }
    let usual = min(pauses[(pauses.count - 1) / 2], pauseLimits.upperBound)
    let longest = min(max(usual * pauseFactor, pauseLimits.lowerBound), pauseLimits.upperBound)
    return zip(writes, writes.dropFirst()).first { $1 - $0 > longest }?.0
  }

  private static func hasOtherImageThanDeployed(_ spec: JSON) -> Bool {
    let images = [spec["Labels"][ObjectChange.imageLabel], spec["TaskTemplate"]["ContainerSpec"]["Image"]]
    return Set(images.compactMap { $0.string.flatMap(ImageCheck.taggedName) }).count > 1
  }

  package var text: String { "\(service): \(settingNames.joined(separator: ", ")) (\(evidence))" }

  package var json: JSON {
    ["service": .string(service), "fields": .array(fields.map { .string($0.path) }), "evidence": .string(evidence)]
  }
}
