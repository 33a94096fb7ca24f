import Engine
import SimBase
import SimKernel
import Simulation
import SwarmNode
import World

/// Simulates the clients of the services in a randomized fault test. The clients send requests while faults are
/// injected, and must get responses once the faults are healed.
extension FaultStorm {
  /// Sends a random request to a node's published port, or from a container to a service name. The invariant checker
  /// judges the result.
  mutating func sendRandomRequestToService(using rng: inout SeededRNG) {
    for visit in clientRequests where lab.hasResponseEnded(visit) { lab.closeRequest(visit) }
    clientRequests.removeAll(where: lab.hasResponseEnded)
    let up = lab.world.hosts.filter { lab.world[$0].isUp }
    guard let host = rng.pick(up) else { return }
    if rng.randomBool(numerator: 1, denominator: 2) {
      clientRequests.append(
        lab.startCommand(FaultStorm.makeCurlCommandLine(ip: lab.world[host].ip, port: 8080), at: .outside))
      return
    }
    let containers = lab.world[host].engine.containers.filter { $0.task != nil && $0.state.isRunning }
    guard let container = rng.pick(containers), let name = rng.pick(["api", "tasks.api", "web"]) else { return }
    clientRequests.append(
      lab.startCommand(["curl", "-s", "-m", "5", "http://\(name)/"], at: .container(host, container.id)))
  }

  /// Sends a test request to published port 8080 on each running node, and returns a message for each failure. Skips a
  /// node if any task behind that port is not listening yet.
  mutating func probePublishedPortReturningFailures() -> [String] {
    var lost: [String] = []
    for host in lab.world.hosts where lab.world[host].isUp && lab.areAllBackendsListening(publishedPort: 8080, at: host)
    {
      let report = lab.runCommand(FaultStorm.makeCurlCommandLine(ip: lab.world[host].ip, port: 8080), at: .outside)
      if report.status != 0 {
        lost.append("\(lab.world[host].hostname):8080 is not answered: curl ends with \(report.status ?? -1)")
      }
    }
    return lost
  }

  private static func makeCurlCommandLine(ip: String, port: Int) -> [String] {
    ["curl", "-s", "-m", "5", "-o", "/dev/null", "http://\(ip):\(port)/"]
  }
}
