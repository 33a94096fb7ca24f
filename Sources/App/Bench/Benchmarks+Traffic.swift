import EngineTypes
import SimBase
import SimKernel
import Simulation
import SwarmNode
import World

/// Benchmarks of network traffic through a lab.
extension Benchmarks {
  static var traffic: [BenchmarkTable.Benchmark] {
    [
      makePublishedPortBenchmark("lab rate", "a published nginx of 4 replicas under `wrk -t1 -c50 -d10s`"),
      makePublishedPortBenchmark(
        "real rate", "a real nginx behind haproxy as a TCP proxy, a thread each, under the same"),
      makePublishedPortBenchmark("lab memory", "memory (PSS) of the whole lab after that, its logs included"),
      makePublishedPortBenchmark("real memory", "memory (PSS) of the real nginx and haproxy after that"),
      makeContainerStartBenchmark("lab", "`docker run -d` of a real container through a lab, its plug included"),
      makeContainerStartBenchmark("plain", "the same on that engine itself, on its bridge"),
    ]
  }

  private static func makeContainerStartBenchmark(_ way: String, _ what: String) -> BenchmarkTable.Benchmark {
    .init(key: "start-" + way, what: what, unit: .seconds) {
      try readMeasurement(of: "real.py", way)
    }
  }

  private static func makePublishedPortBenchmark(_ words: String, _ what: String) -> BenchmarkTable.Benchmark {
    .init(
      key: words.replacing(" ", with: "-"), what: what,
      unit: words.hasSuffix("rate") ? .perSecond : .bytes
    ) { try readMeasurement(of: "published.py", words) }
  }

  /// Measures the seconds taken by 2,000 requests, each on a new connection.
  static func measureMeshRequests(workers: Int) throws -> Double {
    var lab = try Simulation.makeSwarm(managers: 1, workers: workers, seed: 1, checker: nil)
    let service: JSON = [
      "Name": "web", "TaskTemplate": ["ContainerSpec": ["Image": "nginx"]],
      "Mode": ["Replicated": ["Replicas": .int(Int64(workers + 1))]],
      "EndpointSpec": ["Ports": [["TargetPort": 80, "PublishedPort": 8080]]],
    ]
    _ = try lab.sendJSONRequest("POST", "/services/create", service, at: HostID(0))
    lab.advance(by: .seconds(30))
    let url = "http://\(lab.world[HostID(0)].ip):8080/"
    let took = try BenchmarkClock.time { lab.runCommand(["load", url, "--rate", "2000", "--for", "1s"], at: .outside) }
    precondition(took.result.text().includes("2000 requests, 0 lost"), took.result.text())
    return took.wall
  }
}
