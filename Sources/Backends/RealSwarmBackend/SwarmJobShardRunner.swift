import ClusterControl
import DockerCLI
import EngineTransport
import EngineTypes
import OSSupport
import SimBase
import YAML

/// Runs the shards of an experiment as a replicated job on a real swarm.
///
/// The job receives its input as a Docker secret, because the input contains the user's files. The job's output is read
/// from its tasks' logs. The swarm restarts a task that fails. If results are lost because a node fails, the caller
/// runs another job to repeat that work.
package final class SwarmJobShardRunner {
  package static let inputPath: String = "/run/secrets/experiment"
  /// The maximum size of the job's input, in bytes. The input is passed as a secret, and Docker refuses larger secrets.
  private static let inputLimit: Int = 500 * 1_024 - 1

  private let backend: RealSwarmBackend
  private let engine: RemoteEngine
  private let context: String

  package init(context: String) throws(LabError) {
    let file: RealSwarmConfigFile
    do { file = try RealSwarmConfigFile("nodes: {swarm: {context: \(JSON.string(context).text)}}", path: "--on") } catch
    {
      throw .undecided("--on: " + (error.message.split(separator: ": ", maxSplits: 1).last ?? ""))
    }
    self.context = context
    backend = RealSwarmBackend(file, seed: 0)
    do {
      engine = try RemoteEngine(file.nodes[0], backend.scheduler)
      try engine.connect()
    } catch { throw .undecided("--on \(context): the engine cannot be reached: \(error.clause).") }
    if !engine.wasManager {
      throw .undecided("--on \(context): that engine is not a swarm manager; name a manager's context.")
    }
  }

  /// The number of ready, active swarm nodes, each of which can run a shard of the experiment.
  package var nodeCount: Int {
    (try? engine.sendJSONRequest(method: "GET", path: "/nodes"))?.array?.count {
      $0["Status"]["State"] == "ready" && $0["Spec"]["Availability"] == "active"
    } ?? 1
  }

  /// Runs `command` as a swarm job with `shards` tasks. Each task finds its slot number in `SWARMLAB_SLOT`. The log of
  /// each completed task is passed to `output`.
  ///
  /// Returns the last task error, if any. The job and its secret are removed afterwards.
  package func run(
    image: String, command: [String], input: [UInt8], shards: Int, output: (String) -> Void
  ) throws(LabError) -> String? {
    if input.count > Self.inputLimit {
      throw .undecided(
        "--on \(context): the experiment's files come to \(input.count / 1_024) KiB, and a secret holds 500. Run it here."
      )
    }
    InterruptHandler.catchTerminationSignals()
    let name = "swarmlab-experiment-" + String(UInt32.random(in: 0...UInt32.max), radix: 16)
    do throws(EngineUnreachableError) {
      let secret = try engine.sendJSONRequest(
        method: "POST", path: "/secrets/create", body: ["Name": .string(name), "Data": .string(Base64.encode(input))])[
          "ID"]
      defer { deleteObject(atPath: "/secrets/" + name) }
      let file: JSON = ["Name": "experiment", "UID": "0", "GID": "0", "Mode": 0o444]
      let container: JSON = [
        "Image": .string(image), "Command": .stringArray(command), "Env": ["SWARMLAB_SLOT={{.Task.Slot}}"],
        "Secrets": [["SecretID": secret, "SecretName": .string(name), "File": file]],
      ]
      let restart: JSON = ["Condition": "on-failure", "MaxAttempts": 2, "Delay": 1_000_000_000]
      let count = JSON.int(Int64(shards))
      let spec: JSON = [
        "Name": .string(name), "Mode": ["ReplicatedJob": ["MaxConcurrent": count, "TotalCompletions": count]],
        "TaskTemplate": ["ContainerSpec": container, "RestartPolicy": restart, "LogDriver": ["Name": "json-file"]],
      ]
      let login = engine.neededLogin(forImage: image, from: DockerClientSettings())
      try engine.sendJSONRequest(method: "POST", path: "/services/create", body: spec, headers: login)
      defer { deleteObject(atPath: "/services/" + name) }
      return try collectTaskLogs(ofJob: name, shards: shards, output: output)
    } catch { throw backend.failure ?? .undecided("--on \(context): \(error.reason)") }
  }

  private func collectTaskLogs(ofJob name: String, shards: Int, output: (String) -> Void) throws(EngineUnreachableError)
    -> String?
  {
    var read = Set<String>()
    var lastError = String?.none
    var lastActivity = backend.now
    while read.count < shards, backend.now - lastActivity < .seconds(20) {
      backend.scheduler.wait(atMost: .milliseconds(500))
      if backend.failure != nil { throw EngineUnreachableError(reason: "interrupted") }
      for task in try engine.sendJSONRequest(
        method: "GET", path: "/tasks?filters=%7B%22service%22:%5B%22\(name)%22%5D%7D"
      ).array
        ?? []
      {
        let id = task["ID"].string ?? ""
        let state = task["Status"]["State"].string ?? ""
        lastError = task["Status"]["Err"].string ?? lastError
        // A task on a node that went down stays "running", but its desired state is "shutdown".
        if ["preparing", "starting", "running"].contains(state), task["DesiredState"] != "shutdown" {
          lastActivity = backend.now
        }
        guard state == "complete", read.insert(id).inserted else { continue }
        let logs = try? engine.send(EngineRequest("GET", "/tasks/\(id)/logs?stdout=1"), limit: .seconds(60))
        var frames = LogFrameDecoder(isFramed: true)
        let pieces = frames.decode(logs?.status == 200 ? logs?.body ?? [] : [])
        output(String(decoding: pieces.flatMap(\.0), as: UTF8.self))
      }
    }
    return lastError
  }

  private func deleteObject(atPath path: String) {
    do { try engine.sendJSONRequest(method: "DELETE", path: path) } catch {
      CurrentProcess.log("\(path) could not be removed from \(context): \(error.reason)")
    }
  }
}
