import InProcessBackend
import Testing

@testable import LabFiles

/// What each fault does to names, connections and the swarm's view, within the times measured on a real swarm.
///
/// Four nodes have a task of `web` each, on one overlay. The fault hits `worker3`.
@Suite struct FailureTableTests {
  /// An observation that a test can check.
  enum ExpectedObservation: Sendable {
    /// How many addresses `tasks.web` has on another node.
    case names(Int)
    /// How many addresses `tasks.web` has on the faulty node.
    case ownNames(Int)
    /// Whether the task there answers a container of another node.
    case payload(Bool)
    /// Whether the node's published port answers an external client.
    case entrance(Bool)
    /// The node's status as the managers report it.
    case node(String)

    var lines: String {
      let count = "nslookup tasks.web | grep -c 'Address: 10'"
      let verdict = "> /dev/null 2>&1 && echo true || echo false"
      return switch self {
      case .names(let number): "\(manager)docker exec near \(count)\n\(number)"
      case .ownNames(let number): "\(worker)docker exec far \(count)\n\(number)"
      case .payload(let answers): "\(manager)docker exec near wget -T 1 -O- $task \(verdict)\n\(answers)"
      case .entrance(let answers): "$ curl -m 1 http://worker3:8080/ \(verdict)\n\(answers)"
      case .node(let state): "\(manager)docker node inspect -f '{{.Status.State}}' worker3\n\(state)"
      }
    }
  }

  /// A fault, and what is seen after each further wait, in seconds.
  struct Row: Sendable, CustomTestStringConvertible {
    let fault: String
    let stages: [(wait: Int, sights: [ExpectedObservation])]
    var testDescription: String { fault }

    init(_ fault: String, _ stages: (wait: Int, sights: [ExpectedObservation])...) {
      (self.fault, self.stages) = (fault, stages)
    }
  }

  private static let manager = "[root@manager1 ~]# "
  private static let worker = "[root@worker3 ~]# "
  private static let chaos = "$ swarmlab chaos "

  static let rows: [Row] = [
    Row(
      "\(chaos)cut worker3", (1, [.names(4), .payload(false), .entrance(false)]),
      (4, [.names(3), .ownNames(4), .node("ready")]), (16, [.names(4), .node("down")]), (13, [.ownNames(1)])),
    Row(
      "\(chaos)power-cut worker3", (1, [.names(4), .payload(false)]), (5, [.names(3), .node("ready")]),
      (16, [.names(4), .node("down")])),
    Row(
      "\(chaos)kill worker3", (4, [.names(4)]), (3, [.names(3), .node("ready"), .payload(false)]),
      (15, [.names(4), .node("down")])),
    Row(
      "\(chaos)freeze worker3", (1, [.names(4), .payload(false)]), (5, [.names(3), .node("ready")]),
      (16, [.names(4), .node("down")])),
    Row(
      "\(chaos)block-port worker3 2377/tcp", (7, [.names(4), .node("ready")]),
      (16, [.names(5), .ownNames(5), .payload(true), .node("down")])),
    Row("\(chaos)block-port worker3 7946/tcp", (40, [.names(4), .ownNames(4), .payload(true), .node("ready")])),
    Row(
      "\(chaos)block-port worker3 7946/udp\n\(manager)docker service scale -d web=8 > /dev/null",
      (5, [.names(7), .ownNames(5), .payload(true)]), (26, [.names(8), .ownNames(8), .node("ready")])),
    Row(
      "\(chaos)block-port worker3 7946", (3, [.names(4), .payload(true)]),
      (5, [.names(3), .ownNames(4), .payload(false)]), (28, [.names(3), .ownNames(1), .node("ready")])),
    Row(
      "\(chaos)block-port worker3 4789/udp", (0, [.payload(false)]), (40, [.names(4), .ownNames(4), .node("ready")])),
    Row("\(chaos)block-port worker3 8080/tcp", (0, [.entrance(false), .payload(true)])),
    Row("\(chaos)block-port worker3 8080/udp", (0, [.entrance(true)])),
    Row(
      "$ docker-machine stop worker3 > /dev/null", (1, [.names(3), .node("ready"), .payload(false)]),
      (21, [.names(4), .node("down")])),
    Row(
      "\(manager)docker node update --availability drain worker3 > /dev/null", (0, [.names(4)]),
      (2, [.names(3), .payload(true)]), (2, [.payload(false), .names(4)])),
    Row(
      "\(worker)docker kill $(docker ps -qf name=web) > /dev/null", (1, [.names(3), .ownNames(3), .payload(false)]),
      (5, [.names(4)])),
    Row("\(worker)docker pause $(docker ps -qf name=web) > /dev/null", (30, [.names(4), .payload(false)])),
    Row("\(chaos)kill manager1", (30, [.ownNames(3), .entrance(true)])),
  ]

  private func play(_ lines: [String]) throws -> LabRunReport {
    let (manager, worker) = (Self.manager, Self.worker)
    let text = """
      # A fault
      nodes: {managers: 1, workers: 3}
      ```console
      \(manager)docker network create -d overlay --attachable app > /dev/null
      \(manager)docker service create -q --name web --replicas 4 --network app -p 8080:80 nginx > /dev/null
      \(manager)docker run -qd --name near --network app alpine sleep 1d > /dev/null
      \(worker)docker run -qd --name far --network app alpine sleep 1d > /dev/null
      \(manager)id=$(docker service ps -qf node=worker3 web)
      \(manager)task=$(docker inspect -f '{{index (index .NetworksAttachments 1).Addresses 0}}' $id | cut -d/ -f1)
      \(ExpectedObservation.payload(true).lines)
      \(lines.joined(separator: "\n"))
      ```
      """
    let document = try LabDocument(text)
    return LabRunner(document, file: "fault", on: try InProcessBackend(document, seed: 7)).runToEnd()
  }

  @Test("each fault has the same effects and timing as on a real swarm", arguments: rows) func breaks(row: Row) throws {
    let report = try play([row.fault] + row.stages.flatMap { ["$ sleep \($0.wait)"] + $0.sights.map(\.lines) })
    #expect(report.isPassed, "\(report.text)")
  }

  @Test("with gossip blocked, the first container on a network starts late and cannot resolve existing names")
  func joinsWithoutTable() throws {
    let (manager, worker) = (Self.manager, Self.worker)
    let report = try play([
      "\(manager)docker network create -d overlay --attachable late > /dev/null",
      "\(manager)docker run -d --name older --network late alpine sleep 1d > /dev/null",
      "\(Self.chaos)block-port worker3 7946/tcp",
      "\(worker)t=$(date +%s); docker run -d --name first --network late alpine sleep 1d > /dev/null",
      "\(worker)test $(($(date +%s) - t)) -ge 10",
      "\(manager)docker run -d --name newer --network late alpine sleep 1d > /dev/null; sleep 1",
      "\(worker)docker exec first sh -c 'ping -c1 older; ping -c1 newer > /dev/null'", "ping: bad address 'older'",
      "\(Self.chaos)heal all", "\(worker)docker exec first ping -c1 older > /dev/null",
    ])
    #expect(report.isPassed, "\(report.text)")
  }
}
