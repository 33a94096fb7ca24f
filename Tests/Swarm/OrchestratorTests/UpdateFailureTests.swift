import SimBase
import SwarmModel
import SwarmStore
import Testing

@Suite("Updates that fail")
struct UpdateFailureTests {
  private func started(
    _ replicas: UInt64 = 4, _ change: (inout UpdateConfig) -> Void
  ) -> (Rig, ServiceID) {
    var rig = Rig()
    _ = rig.addNodes(3)
    let web = rig.addService(.replicated(replicas: replicas)) {
      $0.setUpdate(change)
      $0.setRestart { $0.delay = .zero }
    }
    rig.run(for: .seconds(2))
    return (rig, web)
  }

  private func images(_ rig: Rig, _ id: ServiceID) -> [String] {
    rig.running(id).compactMap { $0.spec.container?.image }
  }

  @Test("the first failure pauses an update; its message names the task; nothing changes until the next change")
  func pause() throws {
    var (rig, web) = started { $0.delay = .seconds(1) }
    rig.update(web) { $0.setImage("crashes") }
    rig.run(for: .seconds(10))
    let status = try #require(rig.service(web).updateStatus)
    let first = try #require(
      rig.taskEvents.first { $0.new?.status.state == .failed && $0.old?.status.state == .running }?.new)
    #expect(status.state == .paused)
    #expect(status.message == "update paused due to failure or early termination of task \(first.id)")
    #expect(status.completedAt == nil)
    #expect(images(rig, web).filter { $0 == "runs" }.count >= 2)
    rig.lead()
    rig.run(for: .seconds(10))
    #expect(rig.service(web).updateStatus == status)
    rig.update(web) { $0.setImage("v3") }
    rig.run(for: .seconds(20))
    #expect(images(rig, web) == Array(repeating: "v3", count: 4))
    #expect(rig.service(web).updateStatus?.state == .completed)
  }

  @Test("the failure action continue lets an update proceed despite failures")
  func resume() {
    var (rig, web) = started { $0.failureAction = .continue }
    rig.update(web) { $0.setImage("crashes") }
    rig.run(for: .seconds(20))
    #expect(rig.service(web).updateStatus?.state == .completed)
    #expect(rig.wanted(web).allSatisfy { $0.spec.container?.image == "crashes" })
  }

  @Test("rollback brings the previous spec back, by the rollback's own settings, and says so")
  func rollback() throws {
    var (rig, web) = started {
      $0.failureAction = .rollback
      $0.delay = .seconds(1)
    }
    let before = rig.service(web)
    rig.update(web) {
      $0.setImage("crashes")
      $0.annotations.labels["new"] = "yes"
    }
    rig.settle()
    let startedAt = rig.service(web).updateStatus?.startedAt
    rig.run(for: .seconds(2))
    let status = try #require(rig.service(web).updateStatus)
    #expect(status.state == .rollbackStarted)
    #expect(status.message.hasPrefix("update rolled back due to failure or early termination of task "))
    #expect(rig.service(web).spec.value == before.spec.value)
    #expect(rig.service(web).specVersion == before.specVersion)
    #expect(rig.service(web).previousSpec == nil)
    rig.run(for: .seconds(20))
    #expect(rig.service(web).updateStatus?.state == .rollbackCompleted)
    #expect(rig.service(web).updateStatus?.message == "rollback completed")
    #expect(rig.service(web).updateStatus?.startedAt == startedAt)
    #expect(images(rig, web) == Array(repeating: "runs", count: 4))
  }

  @Test("a rollback without a previous spec leaves the service unchanged and updating forever")
  func noPrevious() {
    var (rig, web) = started { $0.failureAction = .rollback }
    rig.update(web) { $0.setImage("crashes") }
    rig.write { tx in
      guard var service = tx.store.services[web]?.value else { return }
      service.previousSpec = nil
      tx.put(service)
    }
    rig.run(for: .minutes(5))
    #expect(rig.service(web).updateStatus?.state == .updating)
    #expect(rig.service(web).spec.value.task.container?.image == "crashes")
  }

  @Test("an update tolerates failures up to its maximum failure ratio, and no more")
  func ratio() {
    for (ratio, expected) in [(0.25, UpdateState.completed), (0.24, .paused)] as [(Float, UpdateState)] {
      var (rig, web) = started(4) {
        $0.maxFailureRatio = ratio
        $0.delay = .seconds(3)
        $0.monitor = .seconds(2)
      }
      rig.update(web) { $0.setImage("v2") }
      rig.run(for: .seconds(1))
      guard let new = rig.running(web).first(where: { $0.spec.container?.image == "v2" }) else {
        Issue.record("the first slot was not updated")
        continue
      }
      rig.report(new.id, .failed)
      rig.run(for: .seconds(60))
      #expect(rig.service(web).updateStatus?.state == expected, "\(ratio)")
    }
  }

  @Test("a task that exits after its monitoring period does not fail the update; within it, even a clean exit does")
  func monitoring() {
    for (wait, expected) in [(3, UpdateState.completed), (1, .paused)] {
      var (rig, web) = started(2) { $0.monitor = .seconds(2) }
      rig.platform.behaviours["v2"] = Behaviour(run: .seconds(Int64(wait)))
      rig.update(web) { $0.setImage("v2") }
      rig.run(for: .seconds(60))
      #expect(rig.service(web).updateStatus?.state == expected, "ends after \(wait) s")
    }
  }

  @Test("a task failure during the final monitoring period counts against the update")
  func lateFailure() {
    var (rig, web) = started(1) { _ in }
    rig.platform.behaviours["v2"] = Behaviour(run: .seconds(4), end: .failed)
    rig.update(web) { $0.setImage("v2") }
    rig.run(for: .seconds(3))
    #expect(rig.service(web).updateStatus?.state == .updating)
    rig.run(for: .seconds(10))
    #expect(rig.service(web).updateStatus?.state == .paused)
  }

  @Test("a failure during an update's last delay is judged when monitoring begins, using the longer of the two periods")
  func failureInLastDelay() {
    for delay in [2, 10] as [Int64] {
      var (rig, web) = started(1) { $0.delay = .seconds(delay) }
      rig.platform.behaviours["v2"] = Behaviour(run: .seconds(1), end: .failed)
      rig.update(web) { $0.setImage("v2") }
      rig.run(for: .seconds(delay))
      #expect(rig.service(web).updateStatus?.state == .updating)
      rig.run(for: .seconds(1))
      #expect(rig.service(web).updateStatus?.state == .paused, "delay \(delay) s")
    }
  }

  @Test("a rollback restarts a finished slot that its restart policy would have left alone")
  func rollbackRevives() throws {
    var (rig, web) = started(2) {
      $0.failureAction = .rollback
      $0.delay = .seconds(3)
    }
    rig.update(web) { $0.setRestart { $0.condition = .none } }
    rig.run(for: .seconds(30))
    rig.update(web) { $0.setImage("crashes") }
    rig.settle()
    let second = try #require(rig.running(web).first(where: { $0.slot == 2 }))
    rig.report(second.id, .complete)
    rig.settle()
    #expect(rig.wanted(web).map(\.slot) == [1])
    rig.run(for: .seconds(30))
    #expect(rig.service(web).updateStatus?.state == .rollbackCompleted)
    #expect(rig.running(web).map(\.slot) == [1, 2])
  }

  @Test("a task that the restart supervisor replaced does not count as an update failure")
  func othersDoNotCount() throws {
    var (rig, web) = started(3) { $0.delay = .seconds(10) }
    rig.update(web) { $0.setImage("v2") }
    rig.run(for: .seconds(1))
    let old = try #require(rig.running(web).last)
    #expect(old.spec.container?.image == "runs")
    rig.report(old.id, .failed)
    rig.run(for: .seconds(90))
    #expect(rig.service(web).updateStatus?.state == .completed)
  }

  @Test("when a parallel update pauses, slots in progress finish and no new ones start")
  func pauseFinishesSlots() throws {
    var (rig, web) = started(9) { $0.parallelism = 3 }
    rig.platform.behaviours["v2"] = Behaviour(start: .seconds(2))
    rig.update(web) { $0.setImage("v2") }
    rig.run(for: .seconds(1))
    let new = try #require(rig.wanted(web).first(where: { $0.spec.container?.image == "v2" }))
    rig.report(new.id, .failed)
    rig.run(for: .seconds(60))
    #expect(rig.service(web).updateStatus?.state == .paused)
    #expect(images(rig, web).filter { $0 == "v2" }.count == 3)
  }

  @Test("a manual rollback goes back by the rollback's settings and can be rolled back in turn")
  func manualRollback() {
    var (rig, web) = started { _ in }
    rig.update(web) {
      $0.setImage("v2")
      $0.mode = .replicated(replicas: 2)
      var config = UpdateConfig()
      config.parallelism = 0
      $0.rollback = config
    }
    rig.run(for: .seconds(20))
    #expect(images(rig, web) == ["v2", "v2"])
    rig.rollBack(web)
    rig.run(for: .seconds(20))
    #expect(images(rig, web) == Array(repeating: "runs", count: 4))
    #expect(rig.service(web).updateStatus?.state == .rollbackCompleted)
    rig.rollBack(web)
    rig.run(for: .seconds(20))
    #expect(images(rig, web) == ["v2", "v2"])
  }

  /// Measured: on a real swarm, rollbacks with start-first sometimes end this way.
  @Test("a slot that gains a second up-to-date task during a rollback triggers a new update when the rollback ends")
  func secondCleanTask() {
    var (rig, web) = started(2) {
      $0.failureAction = .rollback
      $0.order = .startFirst
    }
    rig.update(web) { $0.rollback = $0.update }
    rig.run(for: .seconds(20))
    rig.platform.behaviours["v2"] = Behaviour(start: .milliseconds(300), run: .milliseconds(150), end: .failed)
    rig.platform.behaviours["runs"] = Behaviour(start: .seconds(1))
    rig.update(web) { $0.setImage("v2") }
    var states: [UpdateState] = []
    for _ in 0..<400 {
      rig.run(for: .milliseconds(50))
      if let state = rig.service(web).updateStatus?.state, states.last != state { states.append(state) }
    }
    #expect(states == [.updating, .rollbackStarted, .rollbackCompleted, .completed])
    #expect(images(rig, web) == ["runs", "runs"])
  }

  @Test("a failed rollback is paused with the rollback's state and the update's message")
  func rollbackPaused() {
    var (rig, web) = started(2) { _ in }
    rig.update(web) { $0.setImage("v2") }
    rig.run(for: .seconds(20))
    rig.platform.behaviours["runs"] = Behaviour(run: .seconds(1), end: .failed)
    rig.rollBack(web)
    rig.run(for: .seconds(20))
    #expect(rig.service(web).updateStatus?.state == .rollbackPaused)
    #expect(rig.service(web).updateStatus?.message.hasPrefix("update paused due to failure") == true)
  }

  @Test("a failed rollback whose failure action is rollback is paused, then reported as complete")
  func rollbackOfRollback() {
    var (rig, web) = started(2) { _ in }
    rig.update(web) { $0.setImage("v2") }
    rig.run(for: .seconds(20))
    // What the rollback goes back to must carry the setting, so the spec before is changed in place.
    rig.write { tx in
      guard var service = tx.store.services[web]?.value, var spec = service.previousSpec?.value else { return }
      var config = UpdateConfig()
      config.failureAction = .rollback
      config.delay = .seconds(2)
      spec.rollback = config
      service.previousSpec = Shared(spec)
      tx.put(service)
    }
    rig.platform.behaviours["runs"] = Behaviour(run: .milliseconds(700), end: .failed)
    rig.rollBack(web)
    rig.run(for: .seconds(3))
    #expect(rig.service(web).updateStatus?.state == .rollbackPaused)
    #expect(rig.service(web).updateStatus?.message.hasPrefix("rollback paused due to failure") == true)
    var messages: Set<String> = []
    for _ in 0..<200 {
      rig.run(for: .milliseconds(50))
      if rig.service(web).updateStatus?.state == .completed {
        messages.insert(rig.service(web).updateStatus?.message ?? "")
      }
    }
    #expect(messages == ["update completed"])
  }
}
