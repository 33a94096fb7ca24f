import EngineTypes
import SimBase
import Workloads

/// Which of a lab's containers a real engine runs: those of some images, and those that ask for it by a label.
public struct RealChoice: Sendable, Equatable {
  /// The repositories, as patterns: `redis`, `me/*`.
  public var patterns: [String]

  /// The label by which a container of any image asks to be real.
  public static let label = "swarmlab.real"
  /// All that can be real.
  public static let all = RealChoice(patterns: ["**"])

  /// The images of these repositories.
  public init(patterns: [String]) { self.patterns = patterns }

  /// Whether an image comes from the real engine. Registries and machines are parts of the lab itself, like its own images.
  public func includes(_ reference: ImageReference) -> Bool {
    let name = reference.familiarName
    if name.hasPrefix("lab/") || ["registry", "docker"].contains(name) { return false }
    return self == .all || patterns.contains { PathPattern($0).matches(name) }
  }
}

extension Image {
  private static let realTag = "real"

  /// What a node knows of an image of the real engine, which keeps its files.
  public init(real id: ImageID, digest: String, config: ImageConfig, size: UInt64, created: Instant) {
    self = .scratch(at: created)
    (self.id, self.digest, self.config, personaTag) = (id, digest, config, Image.realTag)
    layers = [Layer(digest: id.description, size: size, downloadSize: 0)]
  }

  /// Whether it is one of the real engine's.
  public var isReal: Bool { personaTag == Image.realTag && persona == PersonaLibrary.scratch.name && !isOwn }
}
