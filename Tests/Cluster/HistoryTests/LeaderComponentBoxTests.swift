import SimBase
import SwarmModel
import Testing

@testable import SwarmManager
@testable import SwarmNode

@Suite struct LeaderComponentBoxTests {
  @Test("idle leader components stop being idle when one is mutated") func mutationEndsIdleness() {
    var box = LeaderComponentBox(LeaderComponents(leader: NodeID(raw: 1), updating: .lifelike))
    box.markIdle()
    _ = box.findEarliestDeadline()
    #expect(box.isIdle)
    box.value.control.taskLimit = 1
    #expect(!box.isIdle)
  }
}
