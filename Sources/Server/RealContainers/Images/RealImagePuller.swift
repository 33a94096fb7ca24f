import Engine
import EngineTypes
import LabStore
import NIOCore
import SimBase

/// Gets images from their registries through the real engine, and decides when that engine's own copy serves instead.
///
/// The lab holds each image that is returned. Unless its reference has a digest, its ID is used as its digest.
@RealContainerActor final class RealImagePuller {
  private let engine: RealEngineClient
  private let catalog: RealImageCatalog
  private let log: @Sendable (String) -> Void
  /// The IDs of the images that have been pulled since the lab's server began.
  private var pulledIDs: Set<String> = []
  /// For each registry that was slow to fail, the time until which copies serve without a question.
  private var silentUntil: [String: NIODeadline] = [:]

  private static let slowFailure: TimeAmount = .seconds(3)
  private static let silence: TimeAmount = .minutes(2)

  init(_ engine: RealEngineClient, catalog: RealImageCatalog, log: @escaping @Sendable (String) -> Void = { _ in }) {
    self.engine = engine
    self.catalog = catalog
    self.log = log
  }

  /// Returns the image that a registry has under a name. The engine's copy serves if the registry gives none.
  func pull(_ reference: ImageReference, platform: RequestedPlatform, login: String) async throws -> Image {
    guard var copy = try await findCopy(of: reference, platform: platform) else {
      return try await downloadMissing(reference, platform: platform, login: login)
    }
    let began = NIODeadline.now()
    do {
      if try await mayReplace(copy, named: reference, platform: platform, login: login) {
        return try await download(reference, platform: platform, login: login)
      }
    } catch {
      if .now() - began > Self.slowFailure { silentUntil[reference.domain] = .now() + Self.silence }
      log("\(reference.familiar) is the real engine's own copy. Its registry gave: \(error)")
    }
    // A script may name its node's platform on an engine of another. An image without an architecture has its node's.
    if !platform.accepts(copy) { copy.architecture = nil }
    return copy
  }

  /// Returns the engine's copy of an image, and pulls only if there is none.
  @discardableResult
  func pullIfMissing(_ reference: ImageReference, platform: RequestedPlatform = .native) async throws -> Image {
    if let copy = try await findCopy(of: reference, platform: platform) { return copy }
    return try await downloadMissing(reference, platform: platform, login: "")
  }

  /// Returns the engine's ID of a node's image, which is pulled again if it has been removed from the engine.
  func restore(_ id: String, names: [String], platform: RequestedPlatform) async throws -> String {
    if let present = try await catalog.protectImageFromDeletion(id) { return present }
    for name in names {
      // A registry in the lab is none that the engine may ask.
      guard var reference = try? ImageReference(name).withDefaultTag, !reference.hasLocalRegistry else { continue }
      reference.digest = id
      if let image = try? await pullIfMissing(reference, platform: platform) { return "sha256:\(image.id)" }
    }
    throw RealEngineError("the image \(names[0]) has been removed from the real engine: pull or build it again")
  }

  private func findCopy(of reference: ImageReference, platform: RequestedPlatform) async throws -> Image? {
    let name = reference.nameOnEngine
    let ownKeys = reference.digest.map { [$0, engine.name(of: .hold(id: $0))] }
    for key in (ownKeys ?? [engine.name(of: .displaced(name: name))]) + [name] {
      guard let image = try await catalog.inspectImage(at: key, digest: reference.digest, platform: platform) else {
        continue
      }
      try await catalog.protectImageFromDeletion("sha256:\(image.id)")
      return image
    }
    return nil
  }

  /// An image that was built or tagged on the engine keeps its name, even if a registry has another of that name.
  private func mayReplace(_ copy: Image, named reference: ImageReference, platform: RequestedPlatform, login: String)
    async throws -> Bool
  {
    if let end = silentUntil[reference.domain], .now() < end { return false }
    if reference.digest != nil { return !platform.accepts(copy) }
    guard let image = try await engine.findImage("sha256:\(copy.id)"), image.tags.contains(reference.nameOnEngine),
      !image.has(.made(id: image.id)), let source = image.digests.first(where: { $0.name == reference.name })
    else { return false }
    // A lab with private names, such as that of a graded submission, moves none of the user's tags.
    if engine.settings.keepsImagesPerNode, !pulledIDs.contains(image.id) { return false }
    // Only on the classic store does a digest show that a registry has had the image. Elsewhere the registry is asked.
    if !pulledIDs.contains(image.id), try await engine.isPodman() || source.digest == image.id {
      let target = "/distribution/\(source.nameOnEngine)/json"
      let request = EngineRequest("GET", target, headers: [HTTPHeader("X-Registry-Auth", login)])
      try await engine.send(request, timeoutSeconds: 10)
    }
    return true
  }

  /// On the classic store, the digest that the lab gives an image is unknown to its registry. Its tag may lead to it.
  private func downloadMissing(_ reference: ImageReference, platform: RequestedPlatform, login: String) async throws
    -> Image
  {
    do { return try await download(reference, platform: platform, login: login) } catch {
      var tagged = reference
      guard let digest = tagged.digest.take(), tagged.tag != nil, try await engine.findImage(tagged.familiar) == nil,
        let image = try? await download(tagged, platform: platform, login: login), image.digest == digest
      else { throw error }
      return image
    }
  }

  private func download(_ reference: ImageReference, platform: RequestedPlatform, login: String) async throws -> Image {
    let name = reference.nameOnEngine
    try await engine.pullImage(name, platform: platform, login: login)
    guard let image = try await catalog.inspectImage(at: name, digest: reference.digest, platform: platform) else {
      throw RealEngineError("the real engine has pulled \(name), and shows no such image")
    }
    pulledIDs.insert("sha256:\(image.id)")
    try await catalog.protectImageFromDeletion("sha256:\(image.id)")
    return image
  }
}

extension ImageReference {
  fileprivate var nameOnEngine: String { digest.map { "\(familiarName)@\($0)" } ?? withDefaultTag.familiar }
}

extension RequestedPlatform {
  var queryParameter: String {
    guard case .exactly(let os, let architecture) = self else { return "" }
    return "&platform=" + PercentEncoding.encode("\(os)/\(architecture)")
  }

  fileprivate func accepts(_ image: Image) -> Bool {
    guard case .exactly(_, let architecture) = self else { return true }
    return image.architecture == architecture
  }
}
