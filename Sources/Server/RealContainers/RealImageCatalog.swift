import Engine
import EngineAPI
import EngineTypes
import LabStore
import SimBase
import Workloads

/// Reports the real engine's images to the simulated nodes. Only metadata is copied; the layers stay on the engine.
@RealContainerActor final class RealImageCatalog {
  private let engine: RealEngineClient
  private var known: [String: Image] = [:]
  /// For each node, a map from image name to the image ID that was last reported to the node. An untagged image uses
  /// its ID as the name.
  private var reportedIDs: [Int: [String: String]] = [:]
  private var held: Set<String> = []
  private var aliasUsers: Int = 0
  private lazy var aliasLine: SerialWorkQueue = SerialWorkQueue()
  /// The mapping between the lab's virtual instants and calendar dates.
  var epoch = VirtualTimeEpoch.fixed

  init(_ engine: RealEngineClient) { self.engine = engine }

  /// Returns an image from the real engine, pulling it if necessary. If the reference has no digest, the image's ID is
  /// used as its digest.
  func fetchImage(_ reference: ImageReference, registryAuth login: String) async throws -> Image {
    let image = try await findOrPullImage(reference, registryAuth: login)
    try await protectImageFromDeletion("sha256:\(image.id)")
    return image
  }

  /// Protects an image on the real engine from deletion until `swarmlab down`, even if its other tags are removed.
  func protectImageFromDeletion(_ id: String) async throws {
    if held.contains(id) { return }
    try await engine.protectImageFromDeletion(id)
    held.insert(id)
  }

  /// Returns an image that a request has made, and its name, which is empty if `key` is an ID.
  func madeImage(named key: String) async throws -> (image: Image, name: String)? {
    let isID = key.hasPrefix("sha256:")
    guard let name = isID ? "" : try? ImageReference(key).withDefaultTag.familiar,
      let image = try await inspectImage(at: isID ? key : name, digest: nil)
    else { return nil }
    // Another node may build the same name next.
    if engine.settings.keepsImagesPerNode, !isID { try await protectImageFromDeletion("sha256:\(image.id)") }
    return (image, name)
  }

  /// Temporarily adds a node's image tags to the real engine while `body` runs a build or save. `body` receives the
  /// tags that already refer to other images on the real engine.
  func withTemporaryImageTags(
    _ idsByName: SortedMap<String, String>, _ body: @RealContainerActor (_ conflicts: [String]) async throws -> Void
  ) async throws {
    aliasUsers += 1
    var failure: (any Error)?
    do { try await body(aliasLine.perform { [engine] in try await engine.addTagsReturningConflicts(idsByName) }) } catch
    {
      failure = error
    }
    aliasUsers -= 1
    try await aliasLine.perform { [self] in if aliasUsers == 0 { try await engine.removeTemporaryImageTags() } }
    if let failure { throw failure }
  }

  private func findOrPullImage(_ reference: ImageReference, registryAuth login: String) async throws -> Image {
    let name = reference.digest.map { "\(reference.familiarName)@\($0)" } ?? reference.withDefaultTag.familiar
    for key in [reference.digest, name].compactMap(\.self) {
      if let image = try await inspectImage(at: key, digest: reference.digest) { return image }
    }
    let target = "/images/create?fromImage=" + PercentEncoding.encode(name)
    try await engine.sendAndReturnLastProgressLine(
      EngineRequest("POST", target, headers: [HTTPHeader("X-Registry-Auth", login)]))
    guard let image = try await inspectImage(at: name, digest: reference.digest) else {
      throw RealEngineError("the real engine has pulled \(name), and shows no such image")
    }
    return image
  }

  /// Reports to the nodes each image name that is new or now refers to another image.
  func reportImages(toNodes nodes: [Int], using report: @Sendable (Int, RealDockerEngineEvent) -> Void) async throws {
    let choice = engine.settings.choice
    for row in try await engine.listAllImages() {
      if row["Labels"][RealEngineClient.ownerLabel].string?.isEmpty == false { continue }
      guard let id = row["Id"].string else { continue }
      let names = RealEngineClient.userVisibleTags(of: row)
      let wanted = names.filter { (try? ImageReference($0)).map { choice.includes($0) } == true }
      for name in names.isEmpty && choice == .all ? [""] : wanted {
        if known[id] == nil { known[id] = try await inspectImage(at: id, digest: nil) }
        guard let image = known[id] else { continue }
        for node in nodes where reportedIDs[node, default: [:]].updateValue(id, forKey: name.isEmpty ? id : name) != id
        {
          report(node, .image(image, name: name))
        }
      }
    }
  }

  private func inspectImage(at key: String, digest: String?) async throws -> Image? {
    guard let shown = try await engine.requestIgnoringNotFound(method: "GET", target: "/images/\(key)/json"),
      let text = shown["Id"].string,
      let id = ImageID(String(text.dropFirst("sha256:".count)))
    else { return nil }
    // Reproducible builds are dated to the year 1 or 1970.
    let date = shown["Created"].string.flatMap { $0.hasPrefix("20") ? Timestamp(rfc3339: $0) : nil }
    var config = ImageConfig(inspectOutput: shown["Config"]) ?? ImageConfig()
    config.labels.removeAll { RealEngineClient.labelNames.contains($0.key) }
    return Image(
      real: id, digest: digest ?? text, config: config,
      size: UInt64(clamping: shown["Size"].int ?? 0), created: epoch.instant(at: date ?? Timestamp(unixNanoseconds: 0)))
  }
}
