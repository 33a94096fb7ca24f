import SimBase
import SwarmModel
import Testing

@testable import SwarmManager

@Suite("Starts that are held back")
struct DelayedStartsTests {
  private let start = Instant.zero + .seconds(100)
  private let new = TaskID(raw: 2)

  private func old(_ state: TaskState = .running, on node: UInt128 = 7) -> SwarmTask {
    var task = SwarmTask()
    task.id = TaskID(raw: 1)
    task.nodeID = NodeID(raw: node)
    task.status.state = state
    return task
  }

  private func drain(_ starts: inout DelayedTaskStartQueue) -> [TaskID] {
    var due: [TaskID] = []
    while let next = starts.popDueTask() { due.append(next.replacement) }
    return due
  }

  @Test("a start with no delay and no old task to wait for is due immediately")
  func atOnce() {
    var starts = DelayedTaskStartQueue()
    starts.addDelayedStart(new, of: nil, after: .zero, waitingFor: nil, at: start)
    #expect(starts.nextDeadline == nil)
    #expect(starts.contains(new))
    #expect(drain(&starts) == [new])
    #expect(!starts.contains(new))
    starts.addDelayedStart(new, of: nil, after: .zero, waitingFor: old(.failed), at: start)
    #expect(drain(&starts) == [new])
  }

  @Test("a delayed start notices the old task's exit even if it happens during the delay")
  func endDuringDelay() {
    var starts = DelayedTaskStartQueue()
    starts.addDelayedStart(new, of: nil, after: .seconds(5), waitingFor: old(), at: start)
    starts.handleTaskChanged(old(.shutdown))
    #expect(!starts.hasDue)
    starts.handleDeadline(at: start + .seconds(5))
    #expect(drain(&starts) == [new])
  }

  @Test("the wait for the old task times out after a minute, but a longer restart delay still applies")
  func timeout() {
    var starts = DelayedTaskStartQueue()
    starts.addDelayedStart(new, of: nil, after: .seconds(5), waitingFor: old(), at: start)
    starts.handleDeadline(at: start + .seconds(5))
    #expect(starts.nextDeadline == start + .seconds(60))
    starts.handleDeadline(at: start + .seconds(60))
    #expect(drain(&starts) == [new])
    starts.addDelayedStart(new, of: nil, after: .seconds(90), waitingFor: old(), at: start)
    #expect(starts.nextDeadline == start + .seconds(90))
    starts.handleDeadline(at: start + .seconds(90))
    #expect(drain(&starts) == [new])
  }

  @Test("losing a node releases only the delayed starts that wait for its tasks")
  func lostNode() {
    var starts = DelayedTaskStartQueue()
    starts.addDelayedStart(new, of: nil, after: .zero, waitingFor: old(on: 7), at: start)
    starts.handleNodeLost(NodeID(raw: 8))
    #expect(!starts.hasDue)
    starts.handleNodeLost(NodeID(raw: 7))
    #expect(drain(&starts) == [new])
  }

  @Test("a second delayed start of the same task replaces the first, even if that was due")
  func replaced() {
    var starts = DelayedTaskStartQueue()
    starts.addDelayedStart(new, of: nil, after: .zero, waitingFor: nil, at: start)
    starts.addDelayedStart(new, of: nil, after: .seconds(5), waitingFor: old(), at: start)
    #expect(drain(&starts).isEmpty)
    starts.handleTaskChanged(old(.failed))
    starts.handleDeadline(at: start + .seconds(5))
    #expect(drain(&starts) == [new])
    #expect(starts.nextDeadline == nil)
  }

  @Test("several delayed starts can wait for one task, and a cancelled one never fires")
  func several() {
    var starts = DelayedTaskStartQueue()
    let others = [TaskID(raw: 3), TaskID(raw: 4)]
    for id in [new] + others { starts.addDelayedStart(id, of: nil, after: .zero, waitingFor: old(), at: start) }
    starts.cancelDelayedStart(of: others[0])
    starts.handleTaskChanged(old(.complete))
    #expect(drain(&starts) == [new, others[1]])
    starts.handleDeadline(at: start + .hours(1))
    #expect(!starts.hasDue)
  }
}

@Suite("The history of restarts")
struct RestartHistoryTests {
  private func task(version: UInt64 = 1, created: Int64 = 0, ended: Int64 = 0, window: Int64? = nil) -> SwarmTask {
    var policy = RestartPolicy()
    policy.window = window.map { .seconds($0) }
    var spec = ServiceSpec()
    spec.task.restart = policy
    var task = SwarmTask()
    task.serviceSpec = Shared(spec)
    task.specVersion = version
    task.meta.createdAt = .zero + .seconds(created)
    task.status.timestamp = .zero + .seconds(ended)
    return task
  }

  @Test("restart attempts are counted per spec version")
  func versions() {
    var history = RestartHistory()
    for _ in 0..<3 { history.recordRestart(replacement: task(), at: .zero) }
    let asked = [3, 4].map { history.allowsRestart(after: task(), limit: $0, window: nil) }
    #expect(asked == [false, true])
    func allowsOne(_ version: UInt64) -> Bool {
      history.allowsRestart(after: task(version: version), limit: 1, window: nil)
    }
    #expect(allowsOne(2))
    history.recordRestart(replacement: task(version: 2), at: .zero)
    #expect(!allowsOne(2))
    #expect(allowsOne(1), "a task of an older version never exceeds the limit")
  }

  @Test("a restart window counts the restarts between its start and the task's exit")
  func window() {
    var history = RestartHistory()
    for created in [10, 20, 30] as [Int64] {
      history.recordRestart(replacement: task(created: created, window: 15), at: .zero)
    }
    func allows(_ ended: Int64, _ limit: UInt64) -> Bool {
      history.allowsRestart(after: task(ended: ended, window: 15), limit: limit, window: .seconds(15))
    }
    #expect(!allows(15, 1) && allows(15, 2), "10")
    #expect(!allows(20, 1) && allows(20, 2), "10, not the restart at that very instant")
    #expect(!allows(25, 1) && allows(25, 2), "20; the beginning itself is outside")
    #expect(!allows(33, 2) && allows(33, 3), "20 and 30")
    #expect(allows(60, 1), "none is left")
  }
}
