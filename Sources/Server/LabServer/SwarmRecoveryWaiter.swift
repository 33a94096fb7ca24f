import EngineTypes
import LabStore
import OSSupport
import SimBase

/// Runs a newly booted lab at full speed until its swarm has recovered: engines respond, nodes are Ready and services
/// have their tasks. Clients are served only afterwards.
///
/// It stops waiting if a manager is locked, the quorum is lost or a service is failing, because waiting cannot fix
/// those problems.
struct SwarmRecoveryWaiter {
  let server: LabServer
  let plan: LabConfiguration
  let remark: (String) -> Void
  /// The wall-clock deadline for waiting. If the lab has not finished booting by then, it starts serving clients anyway
  /// and finishes booting in the meantime.
  private let wallLimit: Int64 = SystemTimeSource.system.monotonic() + 10_000_000_000

  /// How long to wait for the nodes to become ready. The same limit then applies to waiting for the tasks. Each engine
  /// itself waits up to 20 s for its swarm.
  private static let timeout = Duration.seconds(30)
  private static let pollInterval = Duration.milliseconds(250)

  /// Advances virtual time until the swarm has recovered or a timeout expires.
  func run() {
    // Added machines are containers on the laptop's Docker, and need time to start.
    if server.world.machines().count > plan.nodes.count {
      advanceVirtualTime(SwarmRecoveryWaiter.pollInterval)
    }
    let up = plan.nodes.indices.filter(server.world.isEngineRunning)
    let answers = server.sendRequests(
      up.map { ($0, EngineRequest("GET", "/v1.51/info")) }, timeout: SwarmRecoveryWaiter.timeout)
    var active: [Int] = []
    var manager: Int?
    for (node, answer) in zip(up, answers) {
      guard let answer, let swarm = (try? JSON.parse(answer.body))?["Swarm"] else { continue }
      if swarm["LocalNodeState"].string == "active" { active.append(node) }
      if manager == nil && swarm["ControlAvailable"].bool == true { manager = node }
    }
    guard let manager else { return }
    let names = Set(active.map { plan.nodes[$0].name })
    pollEndpoint(on: manager, path: "/v1.51/nodes") { nodes in
      let ready = nodes.filter { $0["Status"]["State"].string == "ready" }
      return names.isSubset(of: ready.compactMap { $0["Description"]["Hostname"].string })
    }
    // Until the agents report their tasks' status, the managers still consider the tasks running.
    advanceVirtualTime(.seconds(1))
    // Real containers start in real time, after the lab has opened.
    guard plan.canSkipTime else { return }
    var oversized: [String] = []
    pollEndpoint(on: manager, path: "/v1.51/services?status=true") { services in
      let waiting = services.filter {
        $0["ServiceStatus"]["RunningTasks"].int != $0["ServiceStatus"]["DesiredTasks"].int
      }
      oversized = waiting.filter { $0["ServiceStatus"]["DesiredTasks"].int ?? .max > InputLimits.tasks }
        .compactMap { $0["Spec"]["Name"].string }
      return waiting.count == oversized.count
    }
    for name in oversized {
      remark("service \(name) is beyond the limit of \(InputLimits.tasks) tasks, and gets no new ones: scale it down.")
    }
  }

  private var isLate: Bool { SystemTimeSource.system.monotonic() > wallLimit }

  private func advanceVirtualTime(_ duration: Duration) {
    server.runAtFullSpeed(to: server.world.now() + duration) { isLate }
  }

  /// Polls a list endpoint until `isDone` returns true or the timeout expires.
  private func pollEndpoint(on manager: Int, path: String, until isDone: ([JSON]) -> Bool) {
    let limit = server.world.now() + SwarmRecoveryWaiter.timeout
    while server.world.now() < limit, !isLate {
      guard let answer = server.sendRequest(toNode: manager, EngineRequest("GET", path)), answer.status == 200 else {
        return
      }
      if isDone((try? JSON.parse(answer.body))?.array ?? []) { return }
      advanceVirtualTime(SwarmRecoveryWaiter.pollInterval)
    }
  }
}
