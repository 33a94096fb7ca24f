import Applications
import DockerCLI
import EngineTypes
import SimBase
import YAML

/// A variable that a service has begun to use, and that is not set.
package struct UnsetVariable {
  package let name: String
  package let service: String
  /// The variable whose place it has taken, which is set and no longer used.
  package let predecessor: String?
  package let hasDefault: Bool
  /// False if the service still gets the same settings: docker fills an empty one from the variable of its name.
  package let changesService: Bool
}

extension StackPair {
  package var unsetVariables: [UnsetVariable] {
    let unset = Set(new.unsetVariables).subtracting(old.unsetVariables)
    if unset.isEmpty { return [] }
    let used = VariableUse.all(in: new.stackFileTexts.map(\.text)).map(\.name)
    let unused = (Array(new.spec.variables) + Array(old.files.variables)).filter {
      !$0.value.isEmpty && !used.contains($0.key)
    }
    let usedBefore = VariableUse.all(in: old.stackFileTexts.map(\.text)).map(\.name)
    return new.services.flatMap { service -> [UnsetVariable] in
      // A baseline has no variables, so there only a changed service shows that one is new.
      guard let (before, after) = versions(of: service), before.spec != after.spec || !usedBefore.isEmpty else {
        return []
      }
      let lost = unused.first { usedBefore.contains($0.key) && before.hasValue($0.value) && !after.hasValue($0.value) }
      let entries = new.stackFileEntries(of: service).compactMap { try? JSON($0.field.node).text }
      return VariableUse.all(in: entries).filter { unset.contains($0.name) }.map { use in
        // A baseline has neither the variables nor their values, so only the spelling is left.
        let misspelt = closestMatch(to: use.name, among: unused.map(\.key))
        return UnsetVariable(
          name: use.name, service: service, predecessor: misspelt ?? lost?.key, hasDefault: use.hasDefault,
          changesService: before.spec != after.spec)
      }
    }
  }
}

extension ExperimentPlan {
  var unsetVariables: [String] { Set(stacks.flatMap(\.unsetVariables)).sorted() }

  /// The variables that are not set, and that the stack files use without a default.
  package var emptyVariables: [String] {
    let bare = VariableUse.namesWithoutDefault(in: stackFileTexts.map(\.text))
    return unsetVariables.filter(bare.contains)
  }
}

extension StackService {
  /// A short value also occurs inside others by chance, so it must be a whole setting.
  fileprivate func hasValue(_ value: String) -> Bool {
    let settings = (variables + labels + containerLabels).map(\.value) + arguments
    return settings.contains { value.count < 4 ? $0 == value : $0.includes(value) }
  }
}
