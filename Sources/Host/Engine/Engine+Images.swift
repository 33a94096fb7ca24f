import Crypto
import EngineTypes
import SimBase
import Workloads

extension Engine {
  /// All images, sorted by ID.
  public var images: [Image] { disk.images.values }

  /// Returns the image with this name, ID or ID prefix.
  ///
  /// Source: moby/moby `daemon/images/image.go` (`GetImage`).
  public func findImage(_ nameOrID: String) throws(EngineError) -> Image {
    let bare = nameOrID.hasPrefix("sha256:") ? String(nameOrID.dropFirst(7)) : nameOrID
    if let id = ImageID(bare) {
      guard let image = disk.images[id] else { throw .noSuchImage("sha256:\(bare)") }
      return image
    }
    let reference: ImageReference
    do { reference = try ImageReference(nameOrID) } catch { throw .invalidReference(error) }
    if let image = localImage(of: reference) { return image }
    if let lowest = ImageID(lowestWithPrefix: bare),
      let found = disk.images.entries(from: lowest).first(where: { _ in true }),
      found.key.description.hasPrefix(bare)
    {
      return found.value
    }
    throw .noSuchImage(reference.withDefaultTag.familiar)
  }

  /// Returns the local image for a reference. A digest takes precedence over a tag.
  func localImage(of reference: ImageReference) -> Image? {
    let key = Engine.imageNameIndexKey(of: reference)
    return disk.imageNames[key].flatMap { disk.images[$0] }
  }

  /// Returns an image's repository tags and repository digests.
  public func tagsAndDigests(of id: ImageID) -> (tags: [String], digests: [String]) {
    let names = disk.imageNames.filter { $0.value == id }.map(\.key)
    return (names.filter { !$0.contains("@") }, names.filter { $0.contains("@") })
  }

  /// Returns this engine's tags in a reference's repository. A tag is the user's own unless a public image was pulled by it.
  public func tags(inRepositoryOf reference: ImageReference) -> [(name: String, isOwn: Bool)] {
    let prefix = reference.familiarName + ":"
    return disk.imageNames.entries(from: prefix).prefix { $0.key.hasPrefix(prefix) }.compactMap { name, id in
      // A registry's port also follows a colon.
      guard let image = disk.images[id], !name.dropFirst(prefix.count).contains("/") else { return nil }
      let wasPulled = disk.imageNames["\(reference.familiarName)@\(image.digest)"] == id
      return (String(name.dropFirst(prefix.count)), image.isLocallyCreated || !wasPulled)
    }
  }

  /// Returns when an image was last tagged on this engine; nil if it was only pulled by digest.
  public func lastTagTime(_ id: ImageID) -> Instant? { disk.tagged[id] }

  /// Returns the number of containers created from an image.
  public func containerCount(usingImage id: ImageID) -> Int {
    disk.containers.values.count(where: { $0.image == id })
  }

  /// Returns the image that a public registry has for a reference, without pulling it.
  public func resolvePublicImage(_ reference: ImageReference) throws(EngineError) -> Image {
    // A digest identifies the content, so a local image with that digest is the answer.
    if reference.digest != nil, let here = localImage(of: reference) { return here }
    // A locally built image is in no registry until it is pushed, and a generated image must not replace it.
    if localImage(of: reference)?.isLocallyCreated ?? false, !config.library.value.hasPersona(for: reference) {
      throw .pullDenied(repository: reference.familiarName)
    }
    // A stored lab's service may still pin the image that an earlier build has invented for such a name.
    if config.library.value.refusesName(of: reference), referenceWithoutModelDigest(reference) == nil {
      throw .pullDenied(repository: reference.familiarName)
    }
    do {
      var image = publicImage(of: try config.library.value.persona(for: reference), as: reference)
      if let digest = reference.digest { image.setDigestAndDeriveID(digest) }
      return image
    } catch {
      switch error {
      case .denied(let repository): throw .pullDenied(repository: repository)
      case .unknownTag(let reference): throw .manifestUnknown(reference.withDefaultTag.familiar)
      case .noSuchHost(let host): throw .registryUnreachable(host)
      }
    }
  }

  /// Adds a tag to an image.
  public mutating func tagImage(
    _ nameOrID: String, as reference: ImageReference, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) {
    let image = try findImage(nameOrID)
    assignTag(to: image.id, reference: reference, at: now)
    if image.isReal { sendToRealDocker(.shareImage(image, name: reference.withDefaultTag.familiar)) }
    emitEvent("tag", ofImage: image.id, name: reference.withDefaultTag.familiar, at: now, into: &out)
  }

  /// One line of the output of `docker rmi`.
  public enum ImageDeleteResponseItem: Sendable, Hashable {
    /// A tag or digest reference was removed.
    case untagged(String)
    /// An image or layer was deleted. The value is its digest, including `sha256:`.
    case deleted(String)
  }

  /// Untags an image, and deletes it if that was its last reference and no container uses it.
  ///
  /// Source: moby/moby `daemon/images/image_delete.go`.
  public mutating func removeImage(
    _ nameOrID: String, force: Bool = false, keepsParents: Bool = false, at now: Instant,
    into out: inout Outbox<EngineClientNotification>
  ) throws(EngineError) -> [ImageDeleteResponseItem] {
    let image = try findImage(nameOrID)
    var removals: [ImageDeleteResponseItem] = []
    let bare = nameOrID.hasPrefix("sha256:") ? String(nameOrID.dropFirst(7)) : nameOrID
    let isByID = image.id.description.hasPrefix(bare)
    let names = tagsAndDigests(of: image.id)
    if isByID {
      if hasOneRepositoryAndAtMostOneTag(names) || force {
        try checkImageIsUnused(image.id, force: force)
      } else if names.tags.count + names.digests.count > 0 {
        throw .imageInUse(image.id, canBeForced: true, .severalRepositories)
      }
    } else {
      let user = disk.containers.values.first { $0.image == image.id }
      if !force, hasOneRepositoryAndAtMostOneTag(names), let user {
        throw .imageNameInUse(name: nameOrID, by: user.id, image.id)
      }
      removals += untagImage(image.id, reference: try parseImageReference(nameOrID), at: now, into: &out)
      if !self.tagsAndDigests(of: image.id).tags.isEmpty || !self.tagsAndDigests(of: image.id).digests.isEmpty {
        return removals
      }
      do { try checkImageIsUnused(image.id, force: force) } catch { return removals }
    }
    removals += deleteImage(image, keepsParents: keepsParents, at: now, into: &out)
    return removals
  }

  private func parseImageReference(_ text: String) throws(EngineError) -> ImageReference {
    do { return try ImageReference(text) } catch { throw .invalidReference(error) }
  }

  static func imageNameIndexKey(of reference: ImageReference) -> String {
    if let digest = reference.digest { return "\(reference.familiarName)@\(digest)" }
    return reference.withDefaultTag.familiar
  }

  /// Returns whether all references belong to one repository and include at most one tag.
  private func hasOneRepositoryAndAtMostOneTag(_ names: (tags: [String], digests: [String])) -> Bool {
    let repositories = Set(
      (names.tags + names.digests).compactMap { try? ImageReference($0) }.map(\.familiarName))
    return names.tags.count <= 1 && repositories.count == 1
  }

  private func checkImageIsUnused(_ id: ImageID, force: Bool) throws(EngineError) {
    if !childImages(of: id).isEmpty { throw .imageInUse(id, canBeForced: false, .children) }
    let users = disk.containers.values.filter { $0.image == id }
    if let user = users.first(where: \.state.isRunning) { throw .imageInUse(id, canBeForced: false, .running(user.id)) }
    if !force, let user = users.first { throw .imageInUse(id, canBeForced: true, .stopped(user.id)) }
  }

  private mutating func untagImage(
    _ id: ImageID, reference: ImageReference, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) -> [ImageDeleteResponseItem] {
    let key = Engine.imageNameIndexKey(of: reference)
    disk.imageNames[key] = nil
    emitEvent("untag", ofImage: id, at: now, into: &out)
    var removals = [ImageDeleteResponseItem.untagged(key)]
    // A repository whose last tag is gone loses its digests too.
    let left = tagsAndDigests(of: id)
    let prefix = reference.familiarName
    if !left.tags.contains(where: { $0.hasPrefix(prefix + ":") }) {
      for digest in left.digests where digest.hasPrefix(prefix + "@") {
        disk.imageNames[digest] = nil
        removals.append(.untagged(digest))
      }
    }
    return removals
  }

  private mutating func deleteImage(
    _ image: Image, keepsParents: Bool, at now: Instant, into out: inout Outbox<EngineClientNotification>
  ) -> [ImageDeleteResponseItem] {
    let actor = "sha256:" + image.id.description
    var removals: [ImageDeleteResponseItem] = []
    let names = tagsAndDigests(of: image.id)
    for name in names.tags + names.digests {
      disk.imageNames[name] = nil
      removals.append(.untagged(name))
      emitEvent("untag", ofImage: image.id, at: now, into: &out)
    }
    let fillBytes = condition.isDiskFull ? diskSpaceWithoutFillFile.freeBytes : 0
    disk.images[image.id] = nil
    disk.tagged[image.id] = nil
    memory.personas[image.id] = nil
    memory.freshFiles[image.id] = nil
    recordEvent(EngineEvent(.image, "delete", actor: actor, attributes: [("name", actor)], at: now), into: &out)
    removals.append(.deleted(actor))
    let kept = Set(images.flatMap { $0.layers.map(\.digest) })
    for layer in image.layers.reversed() where !kept.contains(layer.digest) {
      // The lab knows no layers of a real image, and gives it one with the image's own ID.
      if "sha256:" + layer.digest != actor { removals.append(.deleted("sha256:" + layer.digest)) }
      if condition.isDiskFull, !hasMadeRoomOnFullDisk { makeRoomOnFullDisk(keepingFillBytes: fillBytes, at: now) }
    }
    if keepsParents { return removals }
    // Also delete an unused, untagged parent image.
    guard let parent = image.parent.flatMap({ disk.images[$0] }), childImages(of: parent.id).isEmpty,
      containerCount(usingImage: parent.id) == 0, case (let tags, let digests) = self.tagsAndDigests(of: parent.id),
      tags.isEmpty && digests.isEmpty
    else { return removals }
    return removals + deleteImage(parent, keepsParents: false, at: now, into: &out)
  }
}

extension Image {
  /// Sets the image's digest and derives a new image ID from it.
  mutating func setDigestAndDeriveID(_ newDigest: String) {
    if digest == newDigest { return }
    digest = newDigest
    id = ImageID(hashOf: "config \(newDigest)")
  }
}
