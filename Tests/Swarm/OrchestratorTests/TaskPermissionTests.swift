import SimBase
import SwarmModel
import SwarmStore
import Testing

/// Checks the table of permitted task changes against an independently written table.
@Suite struct TaskPermissionTests {
  /// A row per writer: the moves that it may make, from → to. N PE AS AC PR RE ST RU are the states on the way, in order; C S F
  /// J O the ends (complete, shutdown, failed, rejected, orphaned).
  static let expected: [(TaskWritingComponent, [TaskState: [TaskState]])] = {
    let onTheWay: [TaskState] = [.new, .pending, .assigned, .accepted, .preparing, .ready, .starting, .running]
    let ends: [TaskState] = [.complete, .shutdown, .failed, .rejected, .orphaned]
    var agent: [TaskState: [TaskState]] = [:]
    for (place, state) in onTheWay.enumerated() where place >= 2 { agent[state] = onTheWay[(place + 1)...] + ends }
    func all(to end: TaskState) -> [TaskState: [TaskState]] {
      Dictionary(uniqueKeysWithValues: onTheWay.map { ($0, [end]) })
    }
    // Up to Docker 28, the enforcer also rejects a task that has ended.
    var enforcer = all(to: .rejected)
    for end in [TaskState.complete, .shutdown, .failed] { enforcer[end] = [.rejected] }
    return [
      (.orchestrator, [:]), (.allocator, [.new: [.pending]]), (.scheduler, [.pending: [.assigned, .shutdown]]),
      (.dispatcher, agent), (.enforcer, enforcer), (.reaper, [:]), (.controlAPI, all(to: .orphaned)),
    ]
  }()

  @Test("each component may make only its permitted task state transitions") func moves() {
    #expect(Self.expected.map(\.0) == TaskWritingComponent.allCases)
    for (writer, row) in Self.expected {
      for from in TaskState.allCases {
        for to in TaskState.allCases where to != from {
          let may = row[from]?.contains(to) ?? false
          #expect(writer.permissions.allowsTransition(from: from, to: to) == may, "\(writer): \(from) to \(to)")
        }
      }
    }
  }

  static func store(_ change: (inout SwarmTask) -> Void = { _ in }) -> (Store, SwarmTask) {
    var task = SwarmTask()
    task.id = TaskID(raw: 1)
    task.desiredState = .running
    task.status.state = .running
    task.nodeID = NodeID(raw: 2)
    change(&task)
    var node = Node()
    node.id = NodeID(raw: 2)
    return (Store(contents: [.putNode(Shared(node)), .putTask(Shared(task))]), task)
  }

  /// Returns the writers that are not permitted to make the change.
  static func refused(
    _ start: (inout SwarmTask) -> Void = { _ in }, _ change: (inout SwarmTask) -> Void
  ) -> [TaskWritingComponent] {
    TaskWritingComponent.allCases.filter { writer in
      let (store, old) = self.store(start)
      var tx = Transaction(store, version: 2, at: .zero)
      tx.update(old.id, by: writer, change)
      let isRefused = !tx.refused.isEmpty
      // A refused write is not made, and names its writer.
      if isRefused && (!tx.changes.isEmpty || tx.refused[0].writer != writer) { Issue.record("\(writer) wrote") }
      if isRefused && tx.store.tasks[old.id]?.value != old { Issue.record("\(writer) changed the task") }
      return isRefused
    }
  }

  @Test("only the orchestrator sets desired state, the allocator addresses and the scheduler nodes; none is reverted")
  func fields() {
    func others(than writer: TaskWritingComponent) -> [TaskWritingComponent] {
      TaskWritingComponent.allCases.filter { $0 != writer }
    }
    #expect(Self.refused { $0.desiredState = .shutdown } == others(than: .orchestrator))
    #expect(Self.refused { $0.networks = [NetworkAttachment()] } == others(than: .allocator))
    #expect(Self.refused { $0.endpoint = ServiceEndpoint() } == others(than: .allocator))
    #expect(Self.refused { $0.assignedGenericResources = [GenericResource()] } == others(than: .scheduler))
    #expect(Self.refused({ $0.nodeID = nil }) { $0.nodeID = NodeID(raw: 2) } == others(than: .scheduler))
    #expect(Self.refused { $0.nodeID = NodeID(raw: 3) } == TaskWritingComponent.allCases)
    #expect(Self.refused { $0.desiredState = .ready } == TaskWritingComponent.allCases)
    #expect(Self.refused { $0.status.state = .assigned } == TaskWritingComponent.allCases)
    #expect(Self.refused { $0.slot = 2 } == TaskWritingComponent.allCases)
    #expect(Self.refused { $0.status.message = "said" }.isEmpty)
  }

  @Test("the scheduler may shut down only a pending task that is no longer desired") func shutdown() {
    let waits: (inout SwarmTask) -> Void = { ($0.status.state, $0.nodeID) = (.pending, nil) }
    #expect(Self.refused(waits) { $0.status.state = .shutdown } == TaskWritingComponent.allCases)
    let unwanted: (inout SwarmTask) -> Void = {
      ($0.status.state, $0.nodeID, $0.desiredState) = (.pending, nil, .shutdown)
    }
    #expect(!Self.refused(unwanted) { $0.status.state = .shutdown }.contains(.scheduler))
  }

  @Test("orchestrators and attachments create tasks in state NEW, and the reaper deletes ended tasks")
  func makingAndDeleting() {
    func makers(_ state: TaskState) -> [TaskWritingComponent] {
      TaskWritingComponent.allCases.filter { writer in
        var task = SwarmTask()
        (task.id, task.status.state) = (TaskID(raw: 9), state)
        var tx = Transaction(Store(), version: 1, at: .zero)
        tx.put(task, by: writer)
        return tx.refused.isEmpty
      }
    }
    #expect(makers(.new) == [.orchestrator, .controlAPI])
    #expect(makers(.running).isEmpty)
    func deleters(_ start: (inout SwarmTask) -> Void) -> [TaskWritingComponent] {
      TaskWritingComponent.allCases.filter { writer in
        let (store, task) = Self.store(start)
        var tx = Transaction(store, version: 2, at: .zero)
        tx.remove(task.id, by: writer)
        return tx.refused.isEmpty && tx.store.tasks[task.id] == nil
      }
    }
    #expect(deleters { _ in } == [.controlAPI])
    #expect(deleters { $0.desiredState = .remove } == [.orchestrator, .reaper, .controlAPI])
    #expect(deleters { $0.status.state = .failed } == [.reaper, .controlAPI])
    #expect(deleters { $0.nodeID = NodeID(raw: 3) } == [.orchestrator, .controlAPI])
    #expect(deleters { ($0.status.state, $0.nodeID, $0.desiredState) = (.pending, nil, .shutdown) }.count == 3)
  }
}
