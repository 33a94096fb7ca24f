import EngineTypes
import ImageCatalog
import SimBase
import SimServers

/// The images that can be pulled, with their personas.
///
/// User-defined personas take precedence over those of `ImageCatalog`, and also apply to a repository with the same last
/// path component, because users copy their images to their own registries. Only built-in
/// images exist under `lab/`, listed images have only plausible tags, and a registry under `.invalid` is unreachable.
/// Any other well-formed name resolves to a generic server, unless the library is strict. `refusesName` says which of
/// those a pull does not get.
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
  /// Whether unlisted repositories are rejected, as Docker Hub would reject them.
  public var isStrict: Bool
  /// Whether images get realistic file owners, modes and configuration files instead of a minimal set of files. It is
  /// false only in simulations restored from a save file older than format version 4.
  public var hasDetailedFiles = true
  /// Whether a container exits when a start check of its image fails. It is false where the lab may lack the settings
  /// or the data folder: in experiments, in captured swarms, and in labs that were created before the checks existed.
  public var enforcesStartChecks: Bool = true

  /// Whether images are as they were in labs of format 1, whose history replays to the same IDs only with them.
  public var hasImagesOfFormat1: Bool = false

  /// Overrides of the server startup time, by persona name.
  public var startups: SortedMap<String, Duration> = [:]
  /// The dependency and startup settings of the containers that stand in for swarm services in an experiment, by
  /// service name.
  public var standIns: SortedMap<String, StandInBehavior> = [:]

  /// What was read from the user's real images. Of two entries for an image, the first counts.
  public var imageFacts: [ImageFacts] = []

  /// The repositories without an owner that a lab file's set-up names, and that are therefore taken to exist.
  public var givenNames: [String] = []

  /// Creates a library of the built-in personas and the given user-defined personas.
  public init(userPersonas own: [Persona] = [], isStrict: Bool = false) {
    self.userPersonas = own
    self.isStrict = isStrict
  }

  /// The sorted names of the built-in personas.
  public static var builtInNames: [String] {
    Set(lab.map(\.name) + ImageCatalog.profiles.filter { $0.model.base != nil }.map(\.name)).sorted()
  }

  /// Returns the persona of the image that a registry has under this reference.
  public func persona(for reference: ImageReference) throws(LookupError) -> Persona {
    do { return try publishedPersona(for: reference) } catch {
      if !isKnownToBeInRegistry(reference) { throw error }
      return persona(named: reference.familiarName, tag: reference.tag)
    }
  }

  /// Returns whether a real registry was seen to have the image.
  public func isKnownToBeInRegistry(_ reference: ImageReference) -> Bool {
    imageFacts.facts(for: reference)?.digest != nil
  }

  private func publishedPersona(for reference: ImageReference) throws(LookupError) -> Persona {
    // `.invalid` never resolves (RFC 6761 §6.4). Neither does a name parsed as a host only because it has capitals.
    if reference.domain != "docker.io" {
      let host = reference.domain.prefix { $0 != ":" }
      if host.hasSuffix(".invalid") || host.contains(where: \.isUppercase) { throw .noSuchHost(reference.domain) }
    }
    let name = reference.familiarName
    let tag = reference.withDefaultTag.tag
    let named = writtenPersonas(named: name)
    if let chosen = named.persona(forTag: tag) {
      guard let tag, !chosen.tags.isEmpty, !chosen.tags.contains(tag) else {
        return chosen.adjustedForImageTag(reference.tag)
      }
      throw .unknownTag(reference)
    }
    let profile = profile(for: reference)
    if refusesTag(of: reference) { throw .unknownTag(reference) }
    if let profile, profile.model.base != nil, profile.name == name, !profile.isDerived {
      return builtInPersona(named: name, profile: profile)
    }
    if name.hasPrefix("lab/") || isStrict && !isKnown(reference) { throw .denied(repository: name) }
    let own = userPersonas(endingIn: reference.lastComponent).persona(forTag: tag)
    return own?.adjustedForImageTag(reference.tag) ?? builtInPersona(named: name, tag: tag, profile: profile)
  }

  /// Returns whether a persona is defined for exactly this repository, without any fallback.
  public func hasPersona(for reference: ImageReference) -> Bool {
    if !writtenPersonas(named: reference.familiarName).isEmpty { return true }
    return profile(for: reference).map { $0.model.base != nil && $0.name == reference.familiarName } ?? false
  }

  /// Returns whether the catalogue has a record of exactly this repository, which is therefore public.
  public func isCatalogued(_ reference: ImageReference) -> Bool {
    reference.domain == "docker.io" && profile(for: reference)?.match == .exact
  }

  /// The persona of the empty `scratch` image.
  public static let scratch = {
    var persona = Persona("scratch", layers: [])
    persona.toolbox = .none
    return persona
  }()

  /// Returns the user's persona or the model that a reference leads to; nil if a generic server would stand in.
  public func matchingPersona(of reference: ImageReference) -> Persona? {
    let own = writtenPersonas(named: reference.familiarName).first
    if let own = own ?? userPersonas(endingIn: reference.lastComponent).persona(forTag: nil) { return own }
    guard let profile = profile(for: reference), profile.model.base != nil else { return nil }
    return builtInPersona(named: reference.familiarName, profile: profile)
  }

  /// Returns the persona with this name, adjusted for the image tag. Returns the generic persona if the library has
  /// none with this name.
  public func persona(named name: String, tag: String?) -> Persona {
    if name == ImagePersonaLibrary.scratch.name { return ImagePersonaLibrary.scratch }
    var reference = try? ImageReference(name)
    reference?.tag = tag
    var persona =
      writtenPersonas(named: name).persona(forTag: tag)?.adjustedForImageTag(tag)
      ?? builtInPersona(named: name, tag: tag, profile: reference.flatMap(profile))
    persona.hasDetailedFiles = hasDetailedFiles
    if let startup = startups[persona.name] { persona.startup = startup }
    return persona
  }

  /// Returns the user's personas of this name, or else those under `lab/`.
  private func writtenPersonas(named name: String) -> [Persona] {
    let own = userPersonas.filter { $0.name == name }
    return own.isEmpty && name.hasPrefix("lab/") ? Self.lab.filter { $0.name == name } : own
  }

  func userPersonas(endingIn word: String) -> [Persona] {
    userPersonas.filter { LocallyBuiltImage.baseName($0.name) == word && !$0.name.hasPrefix("lab/") }
  }

  private func profile(for reference: ImageReference) -> ImageProfile? {
    let profile = ImageCatalog.profile(for: reference)
    if hasImagesOfFormat1 {
      return Self.model(endingIn: reference.lastComponent, tag: reference.tag)
        ?? (profile?.isDerived == true ? nil : profile)
    }
    guard let profile, profile.match == .namesake else { return profile }
    let facts =
      imageFacts.facts(for: reference) ?? imageFacts.first { $0.reference.familiarName == reference.familiarName }
    return facts?.showsAnotherProgram(than: profile) == true ? nil : profile
  }

  /// Returns the profile of the modelled image whose last word this is.
  static func model(endingIn word: String, tag: String? = nil) -> ImageProfile? {
    guard let name = ImageCatalog.profile(for: word)?.name, let profile = ImageCatalog.profile(for: name, tag: tag)
    else {
      return nil
    }
    return profile.model.base == nil || profile.isDerived ? nil : profile
  }

  func builtInPersona(named name: String, tag: String? = nil, profile: ImageProfile?) -> Persona {
    var persona = Persona(repository: name, profile: profile)
    if hasImagesOfFormat1 { persona.useConfigOfFormat1() }
    if let profile, profile.name == name, let tag = profile.tag {
      persona.hasUnlistedTag = OfficialImageTags.standing(of: tag, in: profile.model) != .known
    }
    return persona.adjustedForImageTag(profile?.tag ?? tag)
  }

  /// The tools that an unknown image is assumed to have beside the standard ones.
  static let genericTools: [String] = ["curl", "wget", "ping", "nslookup", "nc", "ip", "ps", "top"]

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
    persona.usesGenericServer = true
    persona.extraTools = genericTools
    return persona
  }
}

extension [Persona] {
  /// Returns the persona that names the tag, or else one for all tags, or else the first.
  func persona(forTag tag: String?) -> Persona? {
    first { persona in tag.map(persona.tags.contains) ?? false } ?? first { $0.tags.isEmpty } ?? first
  }
}

extension Persona {
  /// The default `PATH` entry in the environment of most images.
  public static let usualPath = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

  /// Anonymous volumes and health checks draw random numbers, so they decide the IDs in a replayed history.
  fileprivate mutating func useConfigOfFormat1() {
    config.healthCheck = nil
    if runsAnything {
      config.exposedPorts = []
      config.volumes = []
    } else if services.count == 1, [.opaque, .rows()].contains(services[0].server) {
      config.exposedPorts = services.compactMap(\.port)
      config.volumes = ["/var/lib/\(name)"]
    }
  }
}

extension Persona.Layer {
  static let alpine = Persona.Layer("alpine 3.22", size: 8_310_000)
  static let debian = Persona.Layer("debian 13 slim", size: 78_600_000)
  static let busybox = Persona.Layer("busybox 1.37", size: 4_420_000)
}
