import Capture
import DockerCLI
import EngineTypes
import OSSupport

/// Answers as the manager of a small swarm, with `CANARY` wherever a credential could be.
final class FakeManager {
  var answers: [String: JSON]
  var forbiddenPaths: Set<String> = []
  /// Changes the answers before each request.
  var beforeRequest: (String, inout [String: JSON]) -> Void = { _, _ in }

  init() throws {
    let fields = try JSON.parse(Self.swarm).fields ?? []
    answers = Dictionary(uniqueKeysWithValues: fields.map { ($0.key, $0.value) })
  }

  func capture(includingConfigs: Bool = false) throws(LabError) -> CapturedSwarm {
    let reader = SwarmReader(source: "unix:///m.sock") { [self] path in
      beforeRequest(path, &answers)
      if forbiddenPaths.contains(path) { return EngineResponse(status: 403, body: Array("<h1>No</h1>".utf8)) }
      let answer = answers[path] ?? ["message": "not found"]
      return EngineResponse(status: answer["message"].isNull ? 200 : 500, body: Array(answer.text.utf8))
    }
    return try reader.read(includingConfigs: includingConfigs)
  }

  private static let swarm: String = """
    {"/info": {"Name": "one", "HttpProxy": "http://u:CANARY@proxy", "Swarm": {"NodeID": "n1", "LocalNodeState": "active",
      "ControlAvailable": true, "Cluster": {"JoinTokens": {"Worker": "CANARY"}, "Spec": {"Labels": {"a": "CANARY"},
        "CAConfig": {"SigningCAKey": "CANARY", "ExternalCAs": [{"URL": "https://ca/CANARY"}]},
        "TaskDefaults": {"LogDriver": {"Name": "splunk", "Options": {"splunk-token": "CANARY"}}}}}}},
     "/nodes": [{"ID": "n1", "Spec": {"Role": "manager", "Labels": {"zone": "a", "team": "red", "note": "CANARY"}},
      "Description": {"Hostname": "one", "Engine": {"Labels": {"token": "CANARY"}}},
      "Status": {"State": "ready", "Message": "CANARY"}}],
     "/services": [{"ID": "s1", "PreviousSpec": {"Name": "CANARY"}, "UpdateStatus": {"Message": "CANARY"},
      "Spec": {"Name": "db", "Labels": {"hook": "https://chat/CANARY"}, "Future": "CANARY", "TaskTemplate": {
        "Placement": {"Constraints": ["node.labels.Team == red"]},
        "Networks": [{"Target": "w1", "DriverOpts": {"a": "CANARY"}}, {"Target": "w2"}],
        "LogDriver": {"Name": "loki", "Options": {"splunk-url": "https://u:CANARY@logs"}},
        "ContainerSpec": {"Image": "redis:7", "Command": ["CANARY"], "Args": ["-pCANARY"], "Env": ["A=CANARY"],
          "Labels": {"a": "CANARY"}, "Healthcheck": {"Test": ["CMD-SHELL", "redis-cli -a CANARY ping"]},
          "Mounts": [{"Source": "key=CANARY", "VolumeOptions": {"Labels": {"a": "CANARY"}, "DriverConfig": {
            "Options": {"type": "cifs", "o": "addr=nas,password=CANARY", "device": "//u:CANARY@nas"}}}}]}}}}],
     "/tasks": [{"ID": "t1", "ServiceID": "s1", "Slot": 1, "NodeID": "n1", "DesiredState": "running",
      "Spec": {"ContainerSpec": {"Env": ["OLD=CANARY"]}}, "Status": {"State": "running", "Err": "CANARY"}},
      {"ID": "t0", "ServiceID": "removed", "NodeID": "n1", "DesiredState": "running"}],
     "/networks": [{"Id": "w1", "Name": "back", "Scope": "swarm", "Labels": {"a": "CANARY"}, "Options": {"a": "CANARY"},
      "IPAM": {"Options": {"a": "CANARY"}}}, {"Id": "w0", "Name": "bridge", "Scope": "local"}],
     "/networks/w2": {"Id": "w2", "Name": "host", "Scope": "swarm"},
     "/secrets": [{"ID": "x1", "Spec": {"Name": "x", "Data": "CANARY", "Labels": {"a": "CANARY"},
      "Driver": {"Name": "vault", "Options": {"a": "CANARY"}}}}],
     "/configs": [{"ID": "c1", "Spec": {"Name": "c", "Data": "Q0FOQVJZ", "Labels": {"a": "CANARY"}}}],
     "/images/redis:7/json": {"Config": {"Env": ["A=CANARY"], "Cmd": ["CANARY"], "Labels": {"a": "CANARY"},
      "ExposedPorts": {"6379/tcp": {}}, "Healthcheck": {"Test": ["CMD", "CANARY"]}}}}
    """
}

/// Returns the message of the error that `body` throws, or an empty string.
func errorMessage(of body: () throws -> Any) -> String {
  do { _ = try body() } catch { return "\(error)" }
  return ""
}
