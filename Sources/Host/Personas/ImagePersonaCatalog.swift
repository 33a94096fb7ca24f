import Engine
import EngineTypes
import SimBase
import SimServers
import Workloads
import YAML

/// The images available in a lab: the built-in personas, the user's personas, and the policy for unknown images.
public struct ImagePersonaCatalog: Sendable, Equatable {
  /// The user's persona files, in order.
  public let files: [ImagePersonaFile]
  /// Whether pulling an image that is neither listed nor described fails, as it would on Docker Hub.
  public let isStrict: Bool
  /// The personas parsed from `files`.
  public let entries: [ImagePersonaFile.ImageDefinition]

  /// Overrides for the time that a server takes to start listening, by persona name.
  public var startups: SortedMap<String, Duration> = [:]
  /// The dependency and startup settings of the containers that stand in for swarm services in an experiment, by
  /// service name.
  public var standIns: SortedMap<String, StandInBehavior> = [:]
  /// Additional images that every node has from the start.
  public var preloaded: [String] = []
  /// The addresses of simulated servers outside the cluster, such as file servers and log collectors. Each is `HOST` or
  /// `HOST:PORT`.
  public var outsideServers: [String] = []
  /// What is known about the captured swarm from which the lab was restored.
  public var captured: CapturedEnvironment?
  /// What was read from the user's real images. Of two entries for an image, the first counts.
  public var imageFacts: [ImageFacts] = []
  /// The repositories without an owner that a lab file's set-up names, and that are therefore taken to exist.
  public var givenNames: [String] = []
  /// Whether a container exits when a start check of its image fails. If false, the failure is only reported.
  public var enforcesStartChecks: Bool = true

  /// Creates a catalog of the built-in images. Unless `isStrict` is set, any other name with an owner gets a generic image.
  public init(isStrict: Bool = false) {
    files = []
    self.isStrict = isStrict
    entries = []
  }

  /// Creates a catalog in which the images of these files override the built-in images. Throws if a file is invalid or
  /// an image is defined twice.
  public init(_ files: [ImagePersonaFile], isStrict: Bool = false) throws(YAMLFileError) {
    self.files = files
    self.isStrict = isStrict
    entries = try ImagePersonaFile.parseImageDefinitions(of: files)
  }

  /// A Docker engine configuration that uses this catalog's images and its simulated servers outside the cluster. All
  /// other settings have their defaults.
  public var engine: EngineConfig {
    var engine = EngineConfig()
    var library = ImagePersonaLibrary(userPersonas: entries.map(\.persona), isStrict: isStrict)
    library.startups = startups
    library.standIns = standIns
    library.imageFacts = imageFacts
    library.givenNames = givenNames
    library.enforcesStartChecks = enforcesStartChecks
    engine.library = Shared(library)
    engine.preinstalledImages =
      entries.flatMap(\.preloadedReferences) + preloaded.compactMap { try? ImageReference($0) }
    engine.outsideServers = outsideServers
    engine.captured = captured.map { Shared($0) }
    return engine
  }
}
