import Applications
import DockerCLI
import Engine
import EngineAPI
import EngineTypes
import SimBase
import SwarmModel

/// A stack whose files have been read and merged, as `docker stack deploy` would.
struct LoadedStack: Sendable {
  let definition: MergedStackDefinition
  /// The folder of the stack's first file.
  let folder: String
  /// The variables that the files use and that are not set.
  let unsetVariables: [String]
  private(set) var services: [StackService]
  /// Why docker refuses one of the services, with its file and line; nil if it takes them all.
  let refusal: String?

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
        StackErrorFormatter(errorMessage: error.message, files: texts, unsetVariables: host.unsetVariables)
          .message(reading: host))
    }
    services = Self.services(of: definition, folder: folder)
    let locator = StackErrorFormatter(errorMessage: definition.refusal ?? "", files: texts, unsetVariables: [])
    refusal = definition.refusal == nil || texts.isEmpty ? nil : locator.message(reading: host)
    unsetVariables = host.unsetVariables.filter { locator.sourceLocation(ofVariable: $0) != nil }
  }

  /// Gives the labels that name one of these networks its other name.
  mutating func translateLabels(networkNames: [String: String]) {
    services = Self.services(of: definition, folder: folder, networkNames: networkNames)
  }

  private static func services(of stack: MergedStackDefinition, folder: String, networkNames: [String: String] = [:])
    -> [StackService]
  {
    func files(of objects: SortedMap<String, JSON>) -> [String: String] {
      Dictionary(uniqueKeysWithValues: objects.map { ($0.key, $0.value["file"].string) }).compactMapValues { $0 }
    }
    return stack.services.map { entry, json in
      var spec = ServiceSpec(examining: json)
      spec.annotations.labels[StackService.stackLabel] = stack.name
      for (key, value) in spec.annotations.labels { spec.annotations.labels[key] = networkNames[value] ?? value }
      // Docker sorts the ports. Probes keep the order of the file.
      let written = (entry["ports"].array ?? []).map { $0["published"].int ?? 0 }
      spec.endpoint?.ports.sort {
        written.firstIndex(of: Int64($0.publishedPort)) ?? 0 < written.firstIndex(of: Int64($1.publishedPort)) ?? 0
      }
      let ownNetworks = spec.joinedNetworks.map(\.target).filter { stack.networks[$0]?["external"].bool != true }
      var service = StackService(
        spec, folder: folder, ownNetworks: ownNetworks, configFiles: files(of: stack.configs),
        secretFiles: files(of: stack.secrets))
      service.dependsOn = entry["depends_on"].strings.map { "\(stack.name)_\($0)" }
      service.build = StackService.Build(ofService: entry)
      return service
    }
  }

  /// The log plugin of each service that has one. A name that is nearly a built-in driver's is a slip, and no plugin.
  var logPlugins: [(service: String, plugin: String)] {
    let builtIn = Engine.logDrivers + ["none"]
    return services.compactMap { service in
      guard let name = service.spec.task.logDriver?.name, closestMatch(to: name, among: builtIn) == nil,
        !builtIn.contains(where: { $0.hasPrefix(name) })
      else { return nil }
      return (service.name, name)
    }
  }

  /// The keys of the volumes that need a volume plugin.
  var pluginVolumeKeys: [String] {
    definition.keys(inSection: "volumes").filter { key in
      let volume = definition.volumes[definition.fullName(ofKey: key, inSection: "volumes")]
      return !["", "local"].contains(volume?["driver"].string ?? "")
    }
  }
}
