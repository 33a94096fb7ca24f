import EngineTypes
import ImageCatalog
import SimBase

/// Decides which names and tags exist, since the lab cannot ask a registry. What is known to be wrong is refused, and
/// an image is invented for the rest.
extension ImagePersonaLibrary {
  /// Whether the lab stands for a swarm whose nodes may have images of any name. Only near misses are refused there.
  private var mayLackImages: Bool { !enforcesStartChecks }

  public func inventsImage(for reference: ImageReference) -> Bool {
    !isStrict && !hasImagesOfFormat1 && !isKnown(reference) && userPersonas(endingIn: reference.lastComponent).isEmpty
  }

  /// Returns whether Docker Hub is taken to lack a repository, because its name has no owner and is not official.
  public func refusesName(of reference: ImageReference) -> Bool {
    guard ImageCatalog.isLocalOnly(reference), inventsImage(for: reference) else { return false }
    if mayLackImages || givenNames.contains(reference.familiarName) {
      return ImageCatalog.officialName(misspeltAs: reference) != nil
    }
    return true
  }

  /// Returns what to tell a user whose image is refused only because of the lab's lists; nil for any other image.
  public func noticeOfRefusal(of reference: ImageReference) -> String? {
    let way: String = "If it exists, describe it with --personas, or record it with `swarmlab images lock`."
    if refusesName(of: reference) {
      let guess: String = ImageCatalog.suggestion(for: reference).map { " Did you mean \($0)?" } ?? ""
      return "swarmlab: the lab knows no official image \(reference.familiarName).\(guess) \(way)"
    }
    guard refusesTag(of: reference), (try? persona(for: reference)) == nil else { return nil }
    return "swarmlab: the lab knows no tag like \(reference.tag ?? "") of \(reference.familiarName). \(way)"
  }

  func isKnown(_ reference: ImageReference) -> Bool {
    ImageCatalog.isListed(reference) || hasPersona(for: reference) || imageFacts.facts(for: reference) != nil
  }

  func refusesTag(of reference: ImageReference) -> Bool {
    guard let tag = reference.tag, reference.domain == "docker.io", imageFacts.facts(for: reference) == nil else {
      return false
    }
    let profile: ImageProfile? = ImageCatalog.profile(for: reference)
    guard profile?.match != .copy, ImageCatalog.isListed(reference) else { return false }
    let model: ImageModel? = profile?.name == reference.familiarName ? profile?.model : nil
    switch OfficialImageTags.standing(of: tag, in: model ?? ImageModel()) {
    case .known, .newer: return false
    case .implausible: return !mayLackImages || hasImagesOfFormat1
    case .misspelt: return true
    }
  }
}
