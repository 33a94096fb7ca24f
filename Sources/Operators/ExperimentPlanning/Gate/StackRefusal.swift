import Applications
import DockerCLI
import EngineTypes
import SimBase
import YAML

/// Docker's refusal of an earlier version of a stack.
package struct StackRefusal {
  /// The variables with which docker may have taken it: they are not set, and the present version does not use them.
  package private(set) var lackingVariables: [String] = []

  /// Whether that version cannot have been deployed.
  package var isCertain: Bool { lackingVariables.isEmpty }

  /// Returns nil if docker takes the stack. `plan` is the present version, and `input` reads the earlier one.
  package init?(of stack: ExperimentSpec.Stack, before plan: ExperimentPlan, reading input: ExperimentInputReader) {
    let host = ExperimentDockerCLIEnvironment(input, variables: plan.spec.variables)
    if let loaded = try? LoadedStack(stack, in: host, reading: input), loaded.refusal == nil { return nil }
    var files: [(path: String, text: String)] = []
    var textsWithoutComments: [String] = []
    for path in stack.files {
      // Docker parses a file before it fills in the variables, so none can cure its syntax.
      guard let text = try? input.readUnicodeText(path), let roots = try? YAMLField.parseDocuments(of: text, file: path)
      else { return }
      files.append((path, text))
      textsWithoutComments += roots.compactMap { try? JSON($0.node).text }
    }
    let examined = StackErrorFormatter(errorMessage: "", files: files, unsetVariables: [])
    if examined.hasObstacleWithoutVariable(reading: host) { return }
    let names = Set(VariableUse.namesWithoutDefault(in: textsWithoutComments)).subtracting(plan.emptyVariables)
    lackingVariables = names.filter { host.environmentVariable($0) == nil }.sorted()
  }
}
