import Engine
import EngineTypes
import SimBase
import Workloads
import YAML

/// The images of a lab: the built-in ones, those that its owner describes, and whether there are any others.
public struct PersonaShelf: Sendable, Equatable {
  /// The owner's files, in order.
  public let files: [PersonaFile]
  /// Whether names that nobody described are refused, as Docker Hub would refuse them.
  public let isStrict: Bool
  /// What the files describe.
  public let entries: [PersonaFile.Entry]

  /// Start-up times that replace those of personas, by persona name.
  public var startups: Table<String, Duration> = [:]
  /// More images that every machine has from the start.
  public var preloaded: [String] = []
  /// File servers and log collectors outside the lab, as `HOST` or `HOST:PORT`.
  public var outsideServers: [String] = []

  /// The built-in images, and a generic one for every other name unless it is strict.
  public init(isStrict: Bool = false) {
    files = []
    self.isStrict = isStrict
    entries = []
  }

  /// These files' images before the built-in ones. Throws where a file cannot be read or two describe one image.
  public init(_ files: [PersonaFile], isStrict: Bool = false) throws(YAMLFileError) {
    self.files = files
    self.isStrict = isStrict
    entries = try PersonaFile.entries(of: files)
  }

  /// What engines of such a lab are like: by default in all but their images.
  public var engine: EngineConfig {
    var engine = EngineConfig()
    var library = PersonaLibrary(own: entries.map(\.persona), isStrict: isStrict)
    library.startups = startups
    engine.library = Shared(library)
    engine.imagesAtHand = entries.flatMap(\.atHand) + preloaded.compactMap { try? ImageReference($0) }
    engine.outsideServers = outsideServers
    return engine
  }
}
