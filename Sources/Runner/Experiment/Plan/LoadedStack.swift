import DockerCLI
import EngineTypes
import SimBase

/// A stack whose files have been read and merged, as `docker stack deploy` would.
struct LoadedStack: Sendable {
  let definition: MergedStackDefinition
  /// The folder of the stack's first file.
  let folder: String
  /// The variables that the files use and that are not set.
  let unsetVariables: [String]

  init(_ stack: ExperimentSpec.Stack, in host: ExperimentDockerCLIEnvironment, reading input: ExperimentInputReader)
    throws(ExperimentError)
  {
    var texts: [(path: String, text: String)] = []
    for path in stack.files { texts.append((path, try input.readUnicodeText(path))) }
    guard let firstFile = host.composeFilePaths(of: stack).first else {
      throw .badInput("the stack \(stack.name) has no file.")
    }
    for (path, text) in texts { host.substitutes[input.absolutePath(path)] = Array(text.utf8) }
    folder = input.absolutePath(firstFile + "/..")
    do throws(CLIError) {
      let definition = try MergedStackDefinition(stack.name, files: host.composeFilePaths(of: stack), in: host)
      for object in definition.secrets.values + definition.configs.values {
        if let path = object["file"].string { _ = try host.readFileOrThrowCLIError(at: path, as: .data) }
      }
      self.definition = definition
    } catch {
      throw .badInput(
        StackErrorFormatter(errorMessage: error.message, files: texts, unsetVariables: host.unsetVariables).message)
    }
    let locator = StackErrorFormatter(errorMessage: "", files: texts, unsetVariables: [])
    unsetVariables = host.unsetVariables.filter { locator.sourceLocation(ofVariable: $0) != nil }
  }

  var services: [StackService] {
    definition.services.keys.map { StackService(named: $0, in: definition, folder: folder) }
  }

  /// The keys of the volumes that need a volume plugin.
  var pluginVolumeKeys: [String] {
    definition.keys(inSection: "volumes").filter { key in
      let volume = definition.volumes[definition.fullName(ofKey: key, inSection: "volumes")]
      return !["", "local"].contains(volume?["driver"].string ?? "")
    }
  }
}
