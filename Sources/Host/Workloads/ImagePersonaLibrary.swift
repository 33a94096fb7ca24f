import EngineTypes
import SimBase
import SimServers

/// The catalog of images that can be pulled, with their personas.
///
/// User-defined personas take precedence over built-in ones. A repository in another registry or namespace matches a
/// known persona by its last path component, because tutorials copy images to their own registries. Only built-in
/// images exist under `lab/`, official images have only plausible tags, and a registry under `.invalid` is unreachable.
/// Any other well-formed name resolves to a generic server, unless the library is strict.
public struct ImagePersonaLibrary: Sendable {
  /// The reason why an image reference cannot be resolved.
  public enum LookupError: Error, Hashable, Sendable {
    /// The repository does not exist, or needs a login.
    case denied(repository: String)
    /// The repository has no such tag.
    case unknownTag(ImageReference)
    /// The registry's host name does not resolve.
    case noSuchHost(String)
  }

  /// The user-defined personas.
  public var userPersonas: [Persona]
  /// Whether unknown repositories are rejected, as Docker Hub would reject them.
  public var isStrict: Bool
  /// Whether images get realistic file owners, modes and configuration files instead of a minimal set of files. It is
  /// false only in simulations restored from a save file older than format version 4.
  public var hasDetailedFiles = true
  /// Whether a container exits when a start check of its image fails. It is false where the lab may lack the settings
  /// or the data folder: in experiments, in captured swarms, and in labs that were created before the checks existed.
  public var enforcesStartChecks: Bool = true

  /// Overrides of the server startup time, by persona name.
  public var startups: SortedMap<String, Duration> = [:]
  /// The dependency and startup settings of the containers that stand in for swarm services in an experiment, by
  /// service name.
  public var standIns: SortedMap<String, StandInBehavior> = [:]

  /// What was read from the user's real images. Of two entries for an image, the first counts.
  public var imageFacts: [ImageFacts] = []

  /// Creates a library of the built-in personas and the given user-defined personas.
  public init(userPersonas own: [Persona] = [], isStrict: Bool = false) {
    self.userPersonas = own
    self.isStrict = isStrict
  }

  /// The sorted names of the built-in personas.
  public static var builtInNames: [String] { SortedMap(builtIn.map { ($0.name, true) }).keys }

  /// Returns the persona of the image that a registry has under this reference.
  public func persona(for reference: ImageReference) throws(LookupError) -> Persona {
    do { return try untaggedPersona(for: reference).adjustedForImageTag(reference.tag) } catch {
      if !isKnownToBeInRegistry(reference) { throw error }
      return persona(named: reference.familiarName, tag: reference.tag)
    }
  }

  /// Returns whether a real registry was seen to have the image.
  public func isKnownToBeInRegistry(_ reference: ImageReference) -> Bool {
    imageFacts.facts(for: reference)?.digest != nil
  }

  private func untaggedPersona(for reference: ImageReference) throws(LookupError) -> Persona {
    // `.invalid` never resolves (RFC 6761 §6.4). Neither does a name parsed as a host only because it has capitals.
    let host = reference.domain.prefix { $0 != ":" }
    if host.hasSuffix(".invalid") || host.contains(where: \.isUppercase) { throw .noSuchHost(reference.domain) }
    let name = reference.familiarName
    let tag = reference.tag ?? (reference.digest == nil ? "latest" : nil)
    let named = personas(named: name)
    if !named.isEmpty {
      if let exact = named.first(where: { persona in tag.map { persona.tags.contains($0) } ?? false }) { return exact }
      let isOwn = userPersonas.contains { $0.name == name }
      if let tag, !isOwn, !OfficialImageTags.isPlausibleTag(tag, ofImage: name) { throw .unknownTag(reference) }
      if let general = named.first(where: { $0.tags.isEmpty }) { return general }
      if tag == nil, let any = named.first { return any }
      throw .unknownTag(reference)
    }
    if name.hasPrefix("lab/") || isStrict { throw .denied(repository: name) }
    let last = reference.lastComponent
    let suffix = "/" + last
    let alike = (userPersonas + ImagePersonaLibrary.builtIn).filter {
      ($0.name == last || $0.name.hasSuffix(suffix)) && !$0.name.hasPrefix("lab/")
    }
    if let exact = alike.first(where: { persona in tag.map { persona.tags.contains($0) } ?? false }) { return exact }
    if let general = alike.first(where: { $0.tags.isEmpty }) ?? alike.first { return general }
    return ImagePersonaLibrary.makeGenericPersona(name)
  }

  /// Returns whether a persona is defined for exactly this repository, without any fallback.
  public func hasPersona(for reference: ImageReference) -> Bool { !personas(named: reference.familiarName).isEmpty }

  /// The persona of the empty `scratch` image.
  public static let scratch = {
    var persona = Persona("scratch", layers: [])
    persona.toolbox = .none
    return persona
  }()

  /// Returns the persona that matches a reference's repository or its last path component, if any.
  public func matchingPersona(of reference: ImageReference) -> Persona? {
    personas(named: reference.familiarName).first ?? matchingPersona(named: reference.lastComponent)
  }

  /// Returns the persona that matches a bare name, including tutorial names such as `friendlyhello` or
  /// `voting-app-vote`.
  func matchingPersona(named name: String) -> Persona? {
    let alike = (userPersonas + ImagePersonaLibrary.builtIn).filter {
      $0.name.split(separator: "/").last.map(String.init) == name
    }
    if let known = alike.first(where: { $0.tags.isEmpty }) ?? alike.first { return known }
    let fields = name.split { "-_".contains($0) }.map(String.init)
    if let part = fields.last, ["vote", "result", "worker"].contains(part), fields.count == 1 || name.includes("voting")
    {
      return matchingPersona(named: "examplevotingapp_\(part)")
    }
    if name == "friendlyhello" { return matchingPersona(named: "get-started") }
    return fields == ["stackdemo", "web"] ? matchingPersona(named: "stackdemo") : nil
  }

  /// Returns the persona with this name, adjusted for the image tag. Returns the generic persona if the library has
  /// none with this name.
  public func persona(named name: String, tag: String?) -> Persona {
    if name == ImagePersonaLibrary.scratch.name { return ImagePersonaLibrary.scratch }
    let known = personas(named: name)
    var persona =
      known.first { persona in tag.map { persona.tags.contains($0) } ?? false }
      ?? known.first { $0.tags.isEmpty } ?? known.first ?? ImagePersonaLibrary.makeGenericPersona(name)
    persona.hasDetailedFiles = hasDetailedFiles
    if let startup = startups[persona.name] { persona.startup = startup }
    return persona.adjustedForImageTag(tag)
  }

  private func personas(named name: String) -> [Persona] {
    let mine = userPersonas.filter { $0.name == name }
    return mine.isEmpty ? ImagePersonaLibrary.builtIn.filter { $0.name == name } : mine
  }

  /// Returns the persona of an unknown image, which prints "started" and serves until it is stopped.
  public static func makeGenericPersona(_ name: String) -> Persona {
    // Sizes differ from name to name, but not from run to run.
    let weight = FNV.hash(name) % 90
    var persona = Persona(name, layers: [.debian, Persona.Layer("\(name) app", size: 8_000_000 + weight * 1_000_000)])
    persona.config.env = [Persona.usualPath]
    persona.config.command = ["/app"]
    persona.binaries = [
      Persona.Binary("app", program: SimulatedProgram(prologue: [.pause(.milliseconds(200)), .print("started")]))
    ]
    persona.runsAnything = true
    persona.services =
      WellKnownImageServers.reverseProxyServer(forImage: name).map { [ContainerServiceDefinition(80, $0)] } ?? []
    persona.usesGenericServer = persona.services.isEmpty
    persona.extraTools = ["curl", "wget", "ping", "nslookup", "nc", "ip", "ps", "top"]
    return persona
  }

  static let builtIn: [Persona] = (lab + bases + machines + servers + tutorials).map { known in
    var persona = known
    persona.entryPoint = Persona.entryPoints[known.name]
    persona.ownTools = ImageTools.tools(ofImage: known.name)
    if !persona.ownTools.isEmpty, known.toolbox == .debian { persona.ownTools += ImageTools.systemTools }
    return persona
  }
}

extension Persona {
  /// The default `PATH` entry in the environment of most images.
  public static let usualPath = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
}

extension Persona.Layer {
  static let alpine = Persona.Layer("alpine 3.22", size: 8_310_000)
  static let debian = Persona.Layer("debian 13 slim", size: 78_600_000)
  static let busybox = Persona.Layer("busybox 1.37", size: 4_420_000)
}
