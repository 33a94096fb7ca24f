import Engine
import EngineTypes
import SimBase
import Testing
import Workloads

@Suite struct ImageTests {
  private func refusal(_ body: () throws -> Void) -> EngineError? {
    do { try body() } catch { return error as? EngineError }
    return nil
  }

  @Test("a pull's duration depends on its size, and a second pull only checks the registry") func pulling() throws {
    var rig = Rig(costs: EngineLatencies())
    try rig.pull("nginx:alpine")
    let first = rig.now - Instant.zero
    #expect(first >= .milliseconds(150) && first < .milliseconds(600))
    let before = rig.now
    try rig.pull("nginx:alpine")
    #expect(rig.now - before < .milliseconds(50))
    #expect(rig.engine.images.count == 1)
    #expect(rig.actions == ["image pull", "image pull"])
  }

  @Test("layers already present are not fetched again") func sharedLayers() throws {
    var rig = Rig(costs: EngineLatencies())
    try rig.pull("alpine")
    let id = rig.engine.beginPull(try ImageReference("redis:alpine"), at: rig.now)
    rig.run(for: .milliseconds(60))
    let states = try #require(rig.engine.activePull(id)).progress(at: rig.now).map(\.state)
    #expect(states.first == .alreadyExists)
    #expect(states.count == 2)
    guard case .downloading(let bytes) = states[1] else {
      Issue.record("\(states[1])")
      return
    }
    #expect(bytes < 13_240_000)
    rig.run(for: .seconds(2))
    #expect(rig.engine.activePull(id) == nil)
    #expect(rig.notices.last?.1 == .pulled(id, nil))
  }

  @Test("image IDs and digests are the same on every engine, and differ between images") func identity() throws {
    var (one, two) = (Rig(seed: 1), Rig(seed: 2))
    try one.pull("nginx:1.26")
    try one.pull("nginx:1.27")
    try two.pull("nginx:1.27")
    let (a, b) = (try one.engine.findImage("nginx:1.26"), try one.engine.findImage("nginx:1.27"))
    #expect(a.id != b.id && a.digest != b.digest)
    #expect(try two.engine.findImage("nginx:1.27") == b)
    #expect(b.created < .zero)
    #expect(try one.engine.findImage(b.id.short).id == b.id)
    #expect(try one.engine.findImage("sha256:\(b.id)").id == b.id)
  }

  @Test("a reference with a digest names the image of that digest, without a tag") func byDigest() throws {
    var rig = Rig()
    let digest = try rig.engine.resolvePublicImage(ImageReference("nginx:alpine")).digest
    try rig.pull("nginx:alpine@" + digest)
    let image = try rig.engine.findImage("nginx:alpine@" + digest)
    #expect(rig.engine.tagsAndDigests(of: image.id).tags == [])
    #expect(rig.engine.tagsAndDigests(of: image.id).digests == ["nginx@" + digest])
    try rig.pull("nginx:alpine")
    #expect(rig.engine.images.count == 1)
    #expect(rig.engine.tagsAndDigests(of: image.id).tags == ["nginx:alpine"])
  }

  @Test("registry failures have Docker's error messages") func refusals() throws {
    var rig = Rig()
    #expect(
      refusal { try rig.pull("lab/nosuch") }?.message
        == "pull access denied for lab/nosuch, repository does not exist or may require 'docker login': "
        + "denied: requested access to the resource is denied")
    rig.notices = []
    #expect(
      refusal { try rig.pull("lab/crash:slow") }?.message
        == "manifest for lab/crash:slow not found: manifest unknown: manifest unknown")
    #expect(refusal { _ = try rig.engine.findImage("nope") }?.message == "No such image: nope:latest")
    #expect(refusal { _ = try rig.engine.findImage("Nope") }?.message.hasSuffix("must be lowercase") == true)
  }

  @Test("an image in use keeps its last tag; removing an unused one deletes its tag, digest and layers") func removal()
    throws
  {
    var rig = Rig()
    let id = try rig.create("busybox")
    let image = try rig.engine.findImage("busybox")
    let error = refusal { _ = try rig.engine.removeImage("busybox:latest", at: rig.now, into: &rig.out) }
    #expect(
      error?.message
        == "conflict: unable to remove repository reference \"busybox:latest\" (must force) - container \(id.short) "
        + "is using its referenced image \(image.id.short)")
    #expect(
      refusal { _ = try rig.engine.removeImage(image.id.short, at: rig.now, into: &rig.out) }?.message
        == "conflict: unable to delete \(image.id.short) (must be forced) - "
        + "image is being used by stopped container \(id.short)"
    )
    try rig.engine.tagImage("busybox", as: ImageReference("mine/bb:2"), at: rig.now, into: &rig.out)
    #expect(try rig.engine.removeImage("mine/bb:2", at: rig.now, into: &rig.out) == [.untagged("mine/bb:2")])
    try rig.engine.removeContainer(.id(id), at: rig.now, into: &rig.out)
    let removals = try rig.engine.removeImage("busybox", at: rig.now, into: &rig.out)
    #expect(removals.count == 4)
    #expect(
      removals.prefix(3) == [
        .untagged("busybox:latest"), .untagged("busybox@\(image.digest)"), .deleted("sha256:\(image.id)"),
      ])
    #expect(rig.engine.images.isEmpty)
  }
}
