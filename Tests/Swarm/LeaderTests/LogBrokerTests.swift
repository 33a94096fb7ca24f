import LeaderRig
import SimBase
import SwarmManager
import SwarmModel
import SwarmStore
import Testing

/// Source: moby/swarmkit `manager/logbroker/broker_test.go`.
@Suite struct LogBrokerTests {
  /// Tasks 1 and 2 of service 1 run on nodes 1 and 2, task 3 of it has no node yet.
  private static func swarm(listening: [Int] = [1, 2]) -> Rig<LogBroker> {
    var rig = Rig(LogBroker())
    rig.commit((1...3).map { .put(task($0, on: $0 == 3 ? nil : $0, state: $0 == 3 ? .pending : .running)) })
    rig.start()
    for node in listening {
      rig.component.registerListener(for: nodeID(node), callID: ManagerRPCID(100 + UInt64(node)))
    }
    return rig
  }

  private static func task(_ n: Int, on node: Int?, state: TaskState) -> SwarmTask {
    var task = SwarmTask()
    task.id = taskID(n)
    task.serviceID = serviceID(1)
    task.nodeID = node.map(nodeID)
    task.desiredState = .running
    task.status.state = state
    return task
  }

  private static func selector(tasks: [Int] = [], follow: Bool = false) -> LogSelector {
    var selector = LogSelector()
    if tasks.isEmpty { selector.services = [serviceID(1)] } else { selector.tasks = tasks.map(taskID) }
    selector.follow = follow
    return selector
  }

  private static func line(_ n: Int, _ text: String) -> TaskLogLine {
    TaskLogLine(task(n, on: n, state: .running), node: nodeID(n), at: .zero, isError: false, text: text)
  }

  /// Returns the messages sent to agents, as `node+subscription` and `node-subscription`.
  private static func told(_ rig: inout Rig<LogBroker>) -> [String] {
    rig.component.drainAgentReplies().map { ref, reply in
      switch reply {
      case .subscription(let subscription): "\(ref.number - 100)+\(subscription.id)"
      case .unsubscription(let id): "\(ref.number - 100)-\(id)"
      default: "\(reply)"
      }
    }
  }

  /// Returns the messages sent to clients: log lines unchanged, and the end of a stream as `end: …`.
  private static func heard(_ rig: inout Rig<LogBroker>) -> [String] {
    rig.component.drainClientReplies().flatMap { _, reply in
      switch reply {
      case .lines(let lines): lines.map(\.text)
      case .ended(let text): ["end: " + text]
      }
    }
  }

  private static let incomplete =
    "end: warning: incomplete log stream. some logs could not be retrieved for the following reasons: "

  @Test("logs are requested from the nodes of a service's running tasks, and the stream ends when the last finishes")
  func service() {
    var rig = Self.swarm()
    rig.component.subscribe(to: Self.selector(), callID: ManagerRPCID(7), in: rig.store)
    #expect(Self.told(&rig) == ["1+7", "2+7"])
    rig.component.publish([Self.line(1, "a")], isDone: true, subscriptionID: 7, from: nodeID(1))
    #expect(Self.heard(&rig) == ["a"])
    rig.component.publish([Self.line(2, "b")], isDone: false, subscriptionID: 7, from: nodeID(2))
    rig.component.publish([Self.line(2, "c")], isDone: true, subscriptionID: 7, from: nodeID(2))
    #expect(Self.heard(&rig) == ["b", "c", "end: "])
    rig.component.publish([Self.line(2, "late")], isDone: true, subscriptionID: 7, from: nodeID(2))
    #expect(Self.heard(&rig) == [], "the subscription is over")
  }

  @Test("a log request's error lists nodes that are not listening, then tasks without a node") func incomplete() {
    var rig = Self.swarm(listening: [2])
    rig.component.subscribe(to: Self.selector(tasks: [3, 1]), callID: ManagerRPCID(7), in: rig.store)
    let reasons = "node \(nodeID(1)) is not available, task \(taskID(3)) has not been scheduled"
    #expect(Self.heard(&rig) == [Self.incomplete + reasons])
    rig.component.subscribe(to: Self.selector(tasks: [9]), callID: ManagerRPCID(8), in: rig.store)
    #expect(Self.heard(&rig) == ["end: "], "a task that is not there is nobody's")
  }

  @Test("a node that disconnects before it has sent its logs is reported, and one that had finished is not")
  func disconnected() {
    var rig = Self.swarm()
    rig.component.subscribe(to: Self.selector(), callID: ManagerRPCID(7), in: rig.store)
    rig.component.publish([], isDone: true, subscriptionID: 7, from: nodeID(1))
    rig.component.handleDisconnect(of: ManagerRPCID(101))
    rig.component.handleDisconnect(of: ManagerRPCID(102))
    #expect(Self.heard(&rig) == [Self.incomplete + "node \(nodeID(2)) disconnected unexpectedly"])
  }

  @Test("following logs includes tasks scheduled later and nodes that connect later, and never ends") func follow() {
    var rig = Self.swarm(listening: [1])
    rig.component.subscribe(to: Self.selector(follow: true), callID: ManagerRPCID(7), in: rig.store)
    #expect(Self.told(&rig) == ["1+7"])
    rig.component.registerListener(for: nodeID(2), callID: ManagerRPCID(102))
    #expect(Self.told(&rig) == ["2+7"])
    rig.component.registerListener(for: nodeID(3), callID: ManagerRPCID(103))
    rig.commit([.put(Self.task(3, on: 3, state: .assigned))])
    #expect(Self.told(&rig) == ["3+7"])
    rig.commit([.put(Self.task(4, on: 3, state: .assigned))])
    #expect(Self.told(&rig) == [], "node 3 knows already")
    for node in 1...3 { rig.component.publish([], isDone: true, subscriptionID: 7, from: nodeID(node)) }
    rig.component.handleDisconnect(of: ManagerRPCID(101))
    #expect(Self.heard(&rig) == [])
  }

  @Test("a client disconnect cancels its log subscription on all nodes") func hangUp() {
    var rig = Self.swarm()
    rig.component.subscribe(to: Self.selector(follow: true), callID: ManagerRPCID(7), in: rig.store)
    _ = Self.told(&rig)
    rig.component.handleDisconnect(of: ManagerRPCID(7))
    #expect(Self.told(&rig) == ["1-7", "2-7"])
    rig.component.publish([Self.line(1, "late")], isDone: false, subscriptionID: 7, from: nodeID(1))
    #expect(Self.heard(&rig) == [])
  }
}
