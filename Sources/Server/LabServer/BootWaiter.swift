import EngineTypes
import LabStore
import OSSupport
import SimBase

/// Lets a lab whose machines have just started from their disks come to itself, before clients may come: engines serve again,
/// nodes are Ready, services have their tasks. Time passes unpaced.
///
/// What cannot be mended by waiting is left as it is: a locked manager, a swarm without a majority, a service that fails.
struct BootWaiter {
  let server: LabServer
  let plan: LabPlan
  let remark: (String) -> Void
  /// A lab that is slow to simulate opens after this much wall time, and goes on waking while it serves.
  private let wallLimit: Int64 = WallClock.system.monotonic() + 10_000_000_000

  /// How long nodes, and then tasks, may take; engines wait for their swarm for 20 s by themselves.
  private static let patience = Duration.seconds(30)
  private static let pause = Duration.milliseconds(250)

  /// Waits, in virtual time.
  func run() {
    // Machines that were added are containers of the laptop's, and have to start as such.
    if server.world.machines().count > plan.nodes.count {
      pass(BootWaiter.pause)
    }
    let up = plan.nodes.indices.filter(server.world.isUp)
    let answers = server.askAll(up.map { ($0, EngineRequest("GET", "/v1.51/info")) }, patience: BootWaiter.patience)
    var active: [Int] = []
    var manager: Int?
    for (node, answer) in zip(up, answers) {
      guard let answer, let swarm = (try? JSON.parse(answer.body))?["Swarm"] else { continue }
      if swarm["LocalNodeState"].string == "active" { active.append(node) }
      if manager == nil && swarm["ControlAvailable"].bool == true { manager = node }
    }
    guard let manager else { return }
    let names = Set(active.map { plan.nodes[$0].name })
    wait(on: manager, "/v1.51/nodes") { nodes in
      let ready = nodes.filter { $0["Status"]["State"].string == "ready" }
      return names.isSubset(of: ready.compactMap { $0["Description"]["Hostname"].string })
    }
    // Until its agents have said what became of their tasks, the swarm takes them for running.
    pass(.seconds(1))
    // Real containers take real time, and come when the lab is open.
    if plan.real != nil { return }
    var oversized: [String] = []
    wait(on: manager, "/v1.51/services?status=true") { services in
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

  private var isLate: Bool { WallClock.system.monotonic() > wallLimit }

  private func pass(_ duration: Duration) {
    server.runUnpaced(to: server.world.now() + duration) { isLate }
  }

  /// Asks for a list until it is as it should be, or patience ends.
  private func wait(on manager: Int, _ path: String, until isDone: ([JSON]) -> Bool) {
    let limit = server.world.now() + BootWaiter.patience
    while server.world.now() < limit, !isLate {
      guard let answer = server.ask(manager, EngineRequest("GET", path)), answer.status == 200 else { return }
      if isDone((try? JSON.parse(answer.body))?.array ?? []) { return }
      pass(BootWaiter.pause)
    }
  }
}
