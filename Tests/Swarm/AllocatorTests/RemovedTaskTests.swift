import LeaderRig
import SimBase
import SwarmManager
import SwarmModel
import SwarmStore
import Testing

@Suite struct RemovedTaskTests {
  @Test("the allocator keeps nothing of a removed task", arguments: [[], [1]]) func forgets(networks: [Int]) {
    let web = service(1, on: networks)
    var rig = Rig.fresh([.put(ingress()), .put(network(1)), .put(web)])
    var fieldCounts: Set<Int> = []
    for number in 1...5 {
      rig.also([.put(task(number, of: web))])
      #expect(rig.task(number)?.status.state == .pending)
      rig.also([.removeTask(taskID(number))])
      var fields = ""
      dump(rig.component, to: &fields)
      fieldCounts.insert(fields.split(separator: "\n").count)
    }
    #expect(fieldCounts.count == 1)
  }
}
