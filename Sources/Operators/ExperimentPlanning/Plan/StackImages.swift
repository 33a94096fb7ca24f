import Applications
import EngineTypes
import Personas
import SimBase
import Workloads

/// The images that a stack's files name. The files are read as an experiment reads them, so a missing secret or
/// `env_file` is no obstacle.
package struct StackImages {
  package struct Use {
    package let reference: ImageReference
    /// The Dockerfile that `build:` names for the image.
    package let dockerfile: DockerfileImageSummary?
  }

  private var usesByName: SortedMap<String, Use> = [:]
  /// The services' keys in the files.
  package private(set) var serviceNames: [String] = []

  /// Each image once, in the order of their names.
  package var uses: [Use] { usesByName.map(\.value) }

  /// `variables` take precedence over the environment.
  package init(files: [String], variables: SortedMap<String, String> = [:], reading input: ExperimentInputReader)
    throws(ExperimentError)
  {
    if files.isEmpty { return }
    let host = ExperimentDockerCLIEnvironment(input, variables: variables)
    let stack = try LoadedStack(ExperimentSpec.Stack(name: "s", files: files), in: host, reading: input)
    for service in stack.services {
      serviceNames.append(service.shortName)
      guard let reference = try? ImageReference(service.image) else { continue }
      add(reference, builtBy: service.build == nil ? nil : DockerfileImageSummary(of: service, reading: input))
    }
  }

  package mutating func add(_ image: ImageReference, builtBy dockerfile: DockerfileImageSummary? = nil) {
    let reference = image.withDefaultTag
    if usesByName[reference.familiar]?.dockerfile != nil { return }
    usesByName[reference.familiar] = Use(reference: reference, dockerfile: dockerfile)
  }
}

extension StackImages {
  /// Returns a line for each way in which a lock no longer fits these images and their Dockerfiles.
  package func differences(from lock: ImageLock) -> [String] {
    let edited = uses.filter { use in
      guard let locked = lock.images.facts(for: use.reference), locked.origin == .dockerfile else { return false }
      let current = use.dockerfile?.makeFacts(named: use.reference) { lock.images.facts(for: $0)?.config }
      return current.map { Self.actingParts(of: $0) != Self.actingParts(of: locked) } ?? false
    }
    return lock.differences(from: uses.map(\.reference))
      + edited.map { "the Dockerfile of \($0.reference.familiar) has changed" }
  }

  /// Returns the parts of a configuration that act in a lab and that a lock never hides.
  private static func actingParts(of facts: ImageFacts) -> ImageConfig {
    var config = ImageConfig()
    config.exposedPorts = facts.config.exposedPorts.sorted()
    config.volumes = facts.volumes.sorted()
    config.stopSignal = facts.config.stopSignal
    config.healthCheck = facts.config.healthCheck
    config.healthCheck?.test = []
    return config
  }
}
