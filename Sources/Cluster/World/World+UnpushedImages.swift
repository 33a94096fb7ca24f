import Engine
import EngineTypes
import SimBase
import SimKernel
import SwarmNode
import Workloads

/// Keeps an image that was built in the lab from appearing in a registry to which nobody has pushed it.
///
/// The lab cannot ask which repositories are public, so it serves a stand-in for any name with an owner. A name that users
/// have given to an image of their own is the exception. The engines show those names, so nothing more is stored.
///
/// Source: a real 28.5.2 swarm rejects the tasks of such an image with `No such image` (moby/moby#26852).
extension World {
  /// How many machines are searched for a built image at each pull of an invented one.
  private static let mostSearchedBuilders: Int = 50

  /// Returns the request to answer in place of a pull of an invented image, once the user's own has taken its name.
  mutating func redirectingPullOfInventedImage(_ call: RegistryRequest, from host: HostID) -> RegistryRequest {
    guard call.image == nil, let tagged = self[host].engine.referenceWithoutInventedDigest(call.reference) else {
      return call
    }
    // A name with an owner may really be published, so only a push replaces it on other nodes.
    let hasOwner = tagged.familiarName.contains("/")
    if hasOwner, outside.isEmpty { return call }
    let isTaken = hosts.prefix(Self.mostSearchedBuilders).contains { builder in
      guard let built = self[builder].engine.builtImage(taggedAs: tagged) else { return false }
      return !hasOwner
        || self[builder].engine.tagsAndDigests(of: built.id).digests.contains {
          $0.hasPrefix(tagged.familiarName + "@")
        }
    }
    guard isTaken else { return call }
    let now = now
    var redirected = call
    withNodeThenFlushSocketOperations(host) { slot in
      slot.node.mutateEngineAndDeliverEvents(at: now) { engine, _ in redirected = engine.redirectPull(call, to: tagged)
      }
    }
    return redirected
  }

  /// Returns the image that an earlier build of swarmlab has invented in this lab, for a name that is now refused.
  func formerlyInventedImage(_ reference: ImageReference) -> Image? {
    guard plan.engine.library.value.refusesName(of: reference) else { return nil }
    return hosts.lazy.compactMap { self[$0].engine.inventedImage(named: reference) }.first
  }

  /// Returns the registry's refusal of a pull that nothing pushed can serve; nil if the image may be public.
  func refusalOfUnpushedImage(_ reference: ImageReference, for host: HostID) -> RegistryReply? {
    if isOwnRealImageOfMachine(reference) { return reference.domain == "docker.io" ? .noSuchRepository : .absent }
    let library = self[host].engine.config.library.value
    guard let tag = reference.tag, reference.digest == nil, !self[host].engine.fetchesFromRealDocker(reference),
      self[host].engine.config.real == nil || host == laptop,
      !self[host].engine.config.behavesAsInFormat1, !library.hasPersona(for: reference),
      !library.isKnownToBeInRegistry(reference)
    else { return nil }
    let tags = hosts.flatMap { self[$0].engine.tags(inRepositoryOf: reference) }
    let isPushed = outside.hasBuiltImage(inRepositoryOf: reference)
    guard isPushed || tags.contains(where: \.isOwn) else {
      guard library.inventsImage(for: reference), hosts.contains(where: { self[$0].engine.hasFailedToBuild(reference) })
      else { return nil }
      return reference.domain == "docker.io" ? .noSuchRepository : .absent
    }
    if library.isCatalogued(reference) || tags.contains(where: { !$0.isOwn }) {
      // The repository is public. A user who rebuilds one of its releases under the same tag does not remove that.
      let mayBeRelease = tag == "latest" || tag.contains(".") || tags.contains { $0.name == tag && !$0.isOwn }
      return !mayBeRelease && tags.contains { $0.name == tag } ? .absent : nil
    }
    if reference.domain == "docker.io" { return isPushed ? .absent : .noSuchRepository }
    // A build says nothing about the other tags in a team's own registry.
    return tags.contains { $0.name == tag } ? .absent : nil
  }
}
