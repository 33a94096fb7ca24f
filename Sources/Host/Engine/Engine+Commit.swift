import Archives
import EngineTypes
import ImageCatalog
import Shell
import SimBase
import Workloads

/// Creates images locally, for commit, import, load and build.
///
/// The caller first obtains the new layer, then writes the image config, and finally saves the image with `storeImage`.
extension Engine {
  /// Returns a container's file system changes as a layer on top of its image.
  ///
  /// Source: moby/moby `daemon/commit.go` (`exportContainerRw`).
  public mutating func makeLayerFromChanges(of key: ContainerReference, at now: Instant) throws(EngineError)
    -> Image.Layer
  {
    let changes = try fileChanges(of: key, at: now)
    let files = writableLayerFiles(of: try findContainerNumber(key)) ?? FileTree()
    return Image.Layer(TarArchive(changes, of: files))
  }

  /// Returns the image with the contents of all layers loaded, for use as the base of another image.
  public func imageWithLayerContentsLoaded(_ image: Image) -> Image {
    var base = pinningArchitecture(of: image)
    if image.layers.allSatisfy({ $0.content != nil }) { return base }
    base.layers = config.library.value.persona(named: image.persona, tag: image.personaTag)
      .layersWithImageFilesInTopLayer(
        image.layers)
    return base
  }

  /// Returns the image that a public registry would serve for a built-in image definition (persona), with `digest` as
  /// its digest. Returns nil if no persona has this name.
  public func publicRegistryImage(forPersona name: String, tag: String?, digest: String) -> Image? {
    let text = tag.map { "\(name):\($0)" } ?? name
    guard let reference = try? ImageReference(text), let persona = try? config.library.value.persona(for: reference)
    else { return nil }
    var image = Image(of: persona, as: reference)
    image.setDigestAndDeriveID(digest)
    return persona.name == name ? image : nil
  }

  /// Chooses which built-in image definition (persona) simulates an imported image. The image's names are tried first,
  /// and then its files.
  public func inferPersona(fromImageNames names: [ImageReference], files: FileTree) -> (name: String, tag: String?) {
    for name in names {
      if let known = config.library.value.matchingPersona(of: name) {
        return (known.name, name.tag ?? known.tags.first)
      }
    }
    let base: ImageModel.Base =
      if files.exists("/etc/alpine-release") {
        .alpine
      } else if files.exists("/bin/busybox") {
        .busybox
      } else if files.readText("/etc/os-release")?.includes("ID=debian") == true {
        .debian
      } else {
        .scratch
      }
    return (base.imageName ?? ImagePersonaLibrary.scratch.name, nil)
  }

  /// Adds an image to the image store.
  public mutating func storeImage(_ image: Image) { disk.images[image.id] = image }

  /// Hands the unpacked files of a build's step on to the next, and deletes the step's image unless the cache keeps it.
  /// An image that is in use stays as it is.
  public mutating func releaseBuildStep(_ id: ImageID, followedBy next: Image, keepingImage: Bool) {
    guard containerCount(usingImage: id) == 0, tagsAndDigests(of: id).tags.isEmpty else { return }
    guard let image = disk.images[id], image.isLocallyCreated else { return }
    memory.personas[id] = nil
    if var files = memory.freshFiles.removeValue(id) {
      files.applyLayers(next.layers.dropFirst(image.layers.count))
      memory.freshFiles[next.id] = files
    }
    if keepingImage { return }
    disk.images[id] = nil
    for child in childImages(of: id) {
      disk.images[existing: child.id].parent = image.parent
      // No single step leads to it from its new parent, so the cache must not offer it.
      disk.images[existing: child.id].step = []
    }
  }

  /// Tags an image, moving the tag from any other image that had it.
  public mutating func assignTag(to id: ImageID, reference: ImageReference, at now: Instant) {
    disk.imageNames[reference.withDefaultTag.familiar] = id
    disk.tagged[id] = now
    // A local image's persona depends on its names, so refresh the cached one that running containers use.
    if memory.personas.removeValue(id) != nil { _ = persona(ofImage: id) }
  }

  /// Emits an image event.
  ///
  /// Source: moby/moby `daemon/images/image_events.go` (`LogImageEvent`).
  public mutating func emitEvent(
    _ action: String, ofImage id: ImageID, name: String? = nil, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) {
    let actor = "sha256:\(id)"
    let labels = disk.images[id]?.config.labels.map { ($0.key, $0.value) } ?? []
    recordEvent(
      EngineEvent(.image, action, actor: actor, attributes: [("name", name ?? actor)] + labels, at: now), into: &out)
  }

  /// Returns whether an image is only a step on the way to another: it has children, and no name.
  public func isIntermediate(_ image: Image) -> Bool {
    let (tags, digests) = tagsAndDigests(of: image.id)
    return tags.isEmpty && digests.isEmpty && !childImages(of: image.id).isEmpty
  }

  /// Returns the locally created child images of an image, newest first.
  public func childImages(of id: ImageID?) -> [Image] {
    images.filter { $0.parent == id && $0.isLocallyCreated }.sorted { ($1.created, $1.id) < ($0.created, $0.id) }
  }
}
