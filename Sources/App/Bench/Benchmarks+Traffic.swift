import EngineTypes
import SimBase
import SimKernel
import Simulation
import SwarmNode
import World

/// Benchmarks of network traffic through a lab.
extension Benchmarks {
  static var traffic: [BenchmarkRunner.Benchmark] {
    [
      makePublishedPortBenchmark(
        scriptArguments: "lab rate", summary: "a published nginx of 4 replicas under `wrk -t1 -c50 -d10s`"),
      makePublishedPortBenchmark(
        scriptArguments: "real rate",
        summary: "a real nginx behind haproxy as a TCP proxy, a thread each, under the same"),
      makePublishedPortBenchmark(
        scriptArguments: "lab memory", summary: "memory (PSS) of the whole lab after that, its logs included"),
      makePublishedPortBenchmark(
        scriptArguments: "real memory", summary: "memory (PSS) of the real nginx and haproxy after that"),
      makeContainerStartBenchmark(
        variant: "lab", summary: "`docker run -d` of a real container through a lab, its plug included"),
      makeContainerStartBenchmark(variant: "plain", summary: "the same on that engine itself, on its bridge"),
    ]
  }

  private static func makeContainerStartBenchmark(variant: String, summary: String) -> BenchmarkRunner.Benchmark {
    .init(key: "start-" + variant, summary: summary, unit: .seconds) {
      try readMeasurement(fromScript: "real.py", arguments: variant)
    }
  }

  private static func makePublishedPortBenchmark(scriptArguments: String, summary: String) -> BenchmarkRunner.Benchmark
  {
    .init(
      key: scriptArguments.replacing(" ", with: "-"), summary: summary,
      unit: scriptArguments.hasSuffix("rate") ? .perSecond : .bytes
    ) { try readMeasurement(fromScript: "published.py", arguments: scriptArguments) }
  }

  /// Measures the seconds taken by 2,000 requests, each on a new connection.
  static func measureRoutingMeshSeconds(workers: Int) throws -> Double {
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
