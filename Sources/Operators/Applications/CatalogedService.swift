import EngineTypes
import ImageCatalog
import ServiceReading
import SimBase
import SwarmModel
import Workloads

/// A stack's service, together with what is known about its image from its Dockerfile and from the catalogue of common
/// images.
package struct CatalogedService: Sendable {
  package let service: StackService
  package let builtImage: DockerfileImageSummary?
  /// The catalogue's profile of the service's own image.
  let profile: ImageProfile?
  /// What the catalogue says about the service's part in the application. An unknown service has the defaults.
  package private(set) var known: ImageApplication
  /// The source of `known`; nil for an unknown service.
  private(set) var catalogSource: FactSource?
  /// Whether only the service's name says that it works in the background.
  private(set) var isBackgroundByName: Bool = false
  private var isKnownByName: Bool = false
  /// Whether the catalogue knows that the service's own image can run twice. A name or a base image does not show that.
  private(set) var isKnownToRunTwice: Bool = false
  /// What was read from the service's image or its Dockerfile.
  package var imageFacts: ImageFacts?

  package init(_ service: StackService, reading input: ExperimentInputReader) {
    func findProfile(of image: String) -> ImageProfile? {
      (try? ImageReference(image)).flatMap { ImageCatalog.profile(for: $0, settings: service.settings) }
    }
    self.service = service
    profile = findProfile(of: service.image)
    let own = profile?.application
    let isOfficial = own != nil && !service.image.contains("/") && service.build == nil
    builtImage = isOfficial ? nil : DockerfileImageSummary(of: service, reading: input)
    let base = builtImage.flatMap { findProfile(of: $0.baseImage)?.application }
    // What a Dockerfile builds on is better evidence than the last word of a name.
    let prefersBase = base != nil && (own == nil || [.namesake, .similar].contains(profile?.match))
    if let named = ImageCatalog.application(ofServiceNamed: service.shortName, overriding: prefersBase ? base : own) {
      known = named
      isKnownByName = true
      catalogSource = named.source
      isBackgroundByName = named.role.isBackground && (prefersBase ? base : own)?.role.isBackground != true
    } else if prefersBase, let base, let builtImage {
      known = base
      catalogSource = FactSource(base.source.kind, "\(builtImage.dockerfile) builds on \(builtImage.baseImage)")
    } else {
      known = own ?? ImageApplication()
      catalogSource = own?.source
      // A record that is silent about an application's state does not prove that it has none.
      let mayHaveState = known.state != .stateless || [.app, .tool].contains(known.role) && !known.needsNothing
      isKnownToRunTwice = own?.source.kind == .catalogued && !(known.isSingleWriter ?? mayHaveState)
    }
  }

  /// Returns the services without any guess from a name that would put one that requests reach in the background.
  static func correctingRoles(of given: [CatalogedService], directory: ServiceDirectory) -> [CatalogedService] {
    var all = given
    while all.contains(where: \.isBackgroundByName) {
      let callers = all.filter { [.app, .proxy].contains($0.known.role) }
      let called = callers.flatMap { $0.service.calledServices(in: directory) }
      let guessed = all.indices.filter { all[$0].isBackgroundByName }
      let reached = guessed.filter { all[$0].isEntryPoint || called.contains(all[$0].service.name) }
      if reached.isEmpty { break }
      for index in reached { all[index].forgetName() }
    }
    return all
  }

  private var isEntryPoint: Bool {
    service.ports.contains { $0.publishedPort != 0 } || !ProxyRoutes.traefikRoutes(of: service).isEmpty
  }

  private mutating func forgetName() {
    known = profile?.application ?? ImageApplication()
    catalogSource = profile?.application?.source
    isBackgroundByName = false
    isKnownByName = false
  }

  /// What the image and the settings alone say of the service; nil if nothing was guessed from its name.
  package var descriptionWithoutName: ServiceDescription? {
    guard isKnownByName else { return nil }
    var nameless = self
    nameless.forgetName()
    return nameless.ownDescription
  }

  package var isTraefik: Bool { known.readsTraefikLabels }

  /// Whether the service's image is nginx, or is built on it.
  var isNginx: Bool {
    ImageCatalog.profile(for: builtImage?.baseImage ?? service.image)?.model.servers.first?.kind == .nginx
  }

  /// Whether the service works only on a manager, because it reads the swarm through the Docker socket.
  package var needsManager: Bool {
    service.mountsDockerSocket && (known.needsManager || known.role == .proxy || service.spec.mode != .global)
  }

  /// The part of the service's description that does not depend on other services.
  var ownDescription: ServiceDescription {
    var description = ServiceDescription(role: known.role)
    // The real program starts before its health check gives up, so an estimate must not be longer.
    description.startup = known.startup.map { min($0, service.healthCheckTolerance.map { $0 / 2 } ?? $0) }
    description.evidence[.role] = catalogSource
    description.evidence[.startup] = known.startup.map { _ in FactSource(.guessed, "an estimate for its image") }
    inferStatefulness(into: &description)
    description.hostFolders = descriptionWithoutName?.hostFolders ?? data.unexplainedHostFolders
    let hasOneTask = service.replicas == 1 && service.spec.mode != .global
    let writtenMount = service.mounts.first {
      !$0.readOnly && $0.kind != .tmpfs && !DataReader.isStateless(folder: $0.target)
    }
    if let isSingleWriter = known.isSingleWriter ?? (known.state == .data ? true : nil) {
      description.writers = isSingleWriter ? .one : .unknown
      description.evidence[.writers] = catalogSource
    } else if hasOneTask, let mount = data.mounts.first ?? (known.role == .proxy ? writtenMount : nil) {
      description.writers = .one
      description.evidence[.writers] = FactSource(.guessed, "it has one replica, and can write to \(mount.target)")
    }
    applyImageFacts(to: &description)
    return description
  }

  private func inferStatefulness(into description: inout ServiceDescription) {
    let mounts = data.mounts
    // A program that is no store is taken to be stateless unless the stack gives it somewhere to write.
    if mounts.isEmpty, known.state == .stateless || known.state == .data && !known.role.isStore { return }
    description.state = known.state
    description.evidence[.state] = catalogSource
    if known.state == .stateless, let mount = mounts.first {
      description.state = known.role == .app ? .data : .cache
      description.evidence[.state] = FactSource(.guessed, "it can write to \(mount.target)")
    } else if let setting = service.firstSetting(matching: known.durableSettings) {
      description.state = .data
      description.evidence[.state] = FactSource(.guessed, "it is started with \(setting.filter { $0 != "*" })")
    } else if known.role == .cache, !mounts.isEmpty, !service.shortName.lowercased().includes("cache"), !savesNothing {
      description.state = .data
      description.evidence[.state] = FactSource(.guessed, "it is given a place to save its content")
    }
    let folderSource = data.statedFolder.map { FactSource(.stated, $0.setting) } ?? known.pathsSource
    description.paths = mounts.isEmpty ? Array(data.folders.prefix(1)) : mounts.map(\.target)
    description.evidence[.paths] = mounts.isEmpty ? folderSource : FactSource(.stated, "its mounts")
    for storage in StorageScope.allCases {
      guard let mount = mounts.first(where: { $0.scope == storage }) else { continue }
      description.storage = storage
      description.evidence[.storage] = FactSource(
        mount.guessedShare == nil ? .stated : .guessed, Self.mountDescription(mount))
      return
    }
    description.evidence[.storage] = FactSource(.stated, "nothing is mounted there")
  }

  /// Whether the command has `--save ""`, with which Redis and its kin write no snapshots.
  private var savesNothing: Bool {
    zip(service.arguments, service.arguments.dropFirst()).contains { $0 == ("--save", "") }
  }

  package var data: DataReader {
    DataReader(
      service.container, known: known, declaredVolumes: imageFacts?.volumes ?? [], isBuilt: builtImage != nil,
      codeFolder: service.folder)
  }

  private static func mountDescription(_ mount: Mount) -> String {
    if mount.kind == .bind { return "the bind mount \(mount.source)" }
    return mount.source.isEmpty ? "a \(mount.kind.rawValue) without a name" : "the volume \(mount.source)"
  }

  /// The volume or host folder that holds the service's state, worded for a report: `volume s_data` or `folder
  /// /srv/db`.
  package var stateLocation: String? { data.mounts.first { !$0.source.isEmpty }.map(Self.location) }

  package static func location(of mount: Mount) -> String {
    "\(mount.kind == .bind ? "folder" : "volume") \(mount.source)"
  }
}
