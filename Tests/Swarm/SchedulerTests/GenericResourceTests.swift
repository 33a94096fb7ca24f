import LeaderRig
import SimBase
import SwarmModel
import SwarmStore
import Testing

@testable import SwarmManager

private func named(_ kind: String, _ names: String...) -> [GenericResource] {
  names.map { .named(kind: kind, value: $0) }
}
private func discrete(_ kind: String, _ value: Int64) -> GenericResource { .discrete(kind: kind, value: value) }

/// Source: moby/swarmkit `api/genericresource/resource_management_test.go`, `validate_test.go`.
@Suite struct GenericResourceTests {
  @Test("a generic resource request is met up to the available amount or name count, and never for a missing kind")
  func suffices() {
    let free = [discrete("apple", 5)] + named("gpu", "one", "two")
    #expect([4, 5, 6].map { free.hasEnoughResources(for: discrete("apple", $0)) } == [true, true, false])
    #expect([2, 3].map { free.hasEnoughResources(for: discrete("gpu", $0)) } == [true, false])
    #expect(!free.hasEnoughResources(for: discrete("pear", 0)))
    #expect(!free.hasEnoughResources(for: .named(kind: "gpu", value: "one")))
  }

  @Test("a claim subtracts discrete amounts and takes the first free names; an exhausted kind is removed") func claims()
  {
    var free = [discrete("apple", 3)] + named("gpu", "red", "blue", "green")
    #expect(
      free.claimResources([discrete("apple", 1), discrete("gpu", 2)]) == [discrete("apple", 1)]
        + named("gpu", "red", "blue"))
    #expect(free == [discrete("apple", 2)] + named("gpu", "green"))
    #expect(free.claimResources([discrete("apple", 2)]) == [discrete("apple", 2)])
    #expect(free == named("gpu", "green"))
  }

  @Test("a generic resource claim with one missing kind takes nothing") func claimsNothing() {
    var free = [discrete("apple", 3)]
    #expect(free.claimResources([discrete("apple", 1), discrete("pear", 1)]).isEmpty)
    #expect(free == [discrete("apple", 3)])
  }

  @Test("released generic resources are available again: amounts are added and names appended") func reclaims() {
    let all = [discrete("apple", 3)] + named("gpu", "red", "blue")
    var free = all
    let held = free.claimResources([discrete("apple", 3), discrete("gpu", 1)])
    free.addBackReleasedResources(held, advertisedByNode: all)
    #expect(free == named("gpu", "blue") + [discrete("apple", 3)] + named("gpu", "red"))
  }

  @Test("a generic resource that the node no longer has is not restored on release") func reclaimsLess() {
    var free = [discrete("apple", 4)]
    free.addBackReleasedResources([discrete("apple", 2)], advertisedByNode: [discrete("apple", 5)])
    #expect(free == [discrete("apple", 5)])
    free = named("gpu", "red")
    free.addBackReleasedResources(named("gpu", "blue"), advertisedByNode: named("gpu", "red", "green"))
    #expect(free == named("gpu", "red"))
    free = [discrete("apple", 1)]
    free.addBackReleasedResources([], advertisedByNode: [])
    #expect(free.isEmpty)
  }

  @Test("a generic resource that changes between named and discrete is reset") func reclaimsOtherType() {
    var free = named("gpu", "red", "blue")
    free.addBackReleasedResources(named("gpu", "green"), advertisedByNode: [discrete("gpu", 4)])
    #expect(free == [discrete("gpu", 4)])
    free = [discrete("gpu", 4)]
    free.addBackReleasedResources([], advertisedByNode: named("gpu", "red", "blue"))
    #expect(free == named("gpu", "red", "blue"))
  }

  @Test("a task keeps its named generic resources, and releases them when it ends") func tasks() {
    let web = service(1) {
      $0.task.resources = ResourceRequirements()
      $0.task.resources?.reservations = Resources()
      $0.task.resources?.reservations?.generic = [discrete("gpu", 2)]
    }
    let gpus = node(1, cpus: 0, memory: 0, generic: named("gpu", "a", "b", "c", "d", "e"))
    var rig = Rig([.put(gpus), .put(web)] + (1...3).map { .put(task($0, of: web)) })
    #expect(rig.task(1)?.assignedGenericResources == named("gpu", "a", "b"))
    #expect(rig.task(2)?.assignedGenericResources == named("gpu", "c", "d"))
    #expect(rig.error(3) == "no suitable node (insufficient resources on 1 node)")
    rig.also([rig.moved(1, to: .failed)])
    #expect(rig.task(3)?.assignedGenericResources == named("gpu", "e", "a"))
  }
}
