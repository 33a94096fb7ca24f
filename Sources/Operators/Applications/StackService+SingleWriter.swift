import ImageCatalog
import SimBase

extension StackService {
  /// Whether a second task would split the service's state, as far as that is known before the nodes are planned.
  package func isSingleWriter(correctedBy corrections: [ServiceDescriptionOverride]) -> Bool {
    let facts = CatalogedService(self, reading: ExperimentInputReader(RecordedExperimentInput()))
    var description = facts.ownDescription
    let isMember = firstSetting(matching: facts.known.clusterSettings) != nil
    if isMember { description.members = [name] }
    for correction in corrections where [name, shortName].contains(correction.service) {
      try? correction.apply(keys: [.writers, .members], to: &description) { other throws(ExperimentError) in other }
    }
    return description.isSingleWriter && description.members.isEmpty
  }
}
