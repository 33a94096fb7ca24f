import Compose
import EngineTransport
import EngineTypes
import LabStore
import OSSupport
import SimBase

/// The services of a Compose file that are not nodes, such as a registry. They run on the Docker engine of the
/// simulated client machine, and nodes reach them by name.
struct ComposeNonNodeServices {
  let file: String
  let services: [String]

  /// Starts the services as `docker compose up` does, and connects them to the nodes' network.
  func startServices(forLab folder: LabFolder) throws {
    if services.isEmpty { return }
    let host = try folder.clientMachineDockerHost()
    let isWholeFile = try folder.readConfiguration().nodes.isEmpty
    let arguments =
      ["-p", folder.name.lowercased(), "-f", file, "up", "-d"] + (isWholeFile ? [] : ["--no-deps"] + services)
    let status = ComposeCommandLine.run(
      arguments, as: .plugin, in: BuiltInDockerCLIRunner.makeTerminalHost(dockerHost: host))
    if status != 0 {
      throw LabError.refused("\(services.joined(separator: ", ")) could not be started. The nodes are running.")
    }
    if isWholeFile { return }
    let laptop = try BlockingEngineClient(host: host)
    let filters = #"{"label":{"com.docker.compose.project=\#(folder.name.lowercased())":true}}"#
    let path = "/v1.51/containers/json?all=1&filters=" + PercentEncoding.encode(filters)
    let containers = (try? laptop.send(EngineRequest("GET", path))).flatMap { try? JSON.parse($0.body) }?.array ?? []
    for container in containers where container["NetworkSettings"]["Networks"]["lab"].isNull {
      let service = container["Labels"]["com.docker.compose.service"]
      let body: JSON = ["Container": container["Id"], "EndpointConfig": ["Aliases": .array([service])]]
      let headers = [HTTPHeader("Content-Type", "application/json")]
      let answer = try? laptop.send(
        EngineRequest("POST", "/v1.51/networks/lab/connect", headers: headers, body: Array(body.text.utf8)))
      if let answer, answer.status < 300 { continue }
      let reason = answer.flatMap { try? JSON.parse($0.body) }?["message"].string ?? "the lab does not answer"
      CommandLineIO.writeError("\(service.string ?? "a service") runs, but is not on the nodes' network: \(reason)")
    }
  }
}
