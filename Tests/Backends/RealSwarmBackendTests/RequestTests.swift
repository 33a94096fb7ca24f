import EngineTypes
import Testing

@testable import RealSwarmBackend

@Suite struct RequestTests {
  private func post(_ target: String, _ body: String) -> EngineRequest {
    EngineRequest("POST", target, headers: [HTTPHeader("Content-Type", "application/json")], body: Array(body.utf8))
  }

  @Test(
    "a request for access to the engine's host is detected in every form that the engine accepts",
    arguments: [
      #"{"HostConfig":{"Privileged":true}}"#, #"{"hostconfig":{"BINDS":["/:/host"]}}"#,
      #"{"HostConfig":{"Bindſ":["/:/h"]}}"#,
      #"{"HostConfig":{"Privileged":true},"HostConfig":{}}"#, #"{"HostConfig":{"PidMode":"host"}}"#,
      #"{"TaskTemplate":{"ContainerSpec":{"Mounts":[{"Type":"bind","Source":"/etc"}]}}}"#,
      #"{"TaskTemplate":{"ContainerSpec":{"CapabilityAdd":["CAP_SYS_ADMIN"]}}}"#,
      #"{"DriverOpts":{"o":"bind","device":"/"}}"#,
    ])
  func hostAccess(body: String) {
    #expect(ParsedEngineRequest(post("/v1.51/containers/create", body)).hostAccess != nil)
  }

  @Test("named volumes and labels do not count as access to the host")
  func harmless() {
    let call = ParsedEngineRequest(
      post("/containers/create", #"{"Labels":{"source":"a/b"},"HostConfig":{"Binds":["data:/d"],"CapAdd":null}}"#))
    #expect(call.hostAccess == nil)
    #expect(call.mountSources == ["data"])
  }

  @Test("addresses are replaced whole and in one pass, and host names only where they refer to a node")
  func translation() throws {
    let map = HostNameTranslator(
      hostnames: ["manager": "ip-7"], addresses: ["10.0.0.1": "10.0.0.2", "10.0.0.2": "10.0.0.1"])
    let node: JSON = [
      "Spec": ["Role": "manager", "Constraints": ["node.hostname == manager", "node.role==manager"]],
      "Description": ["Hostname": "manager", "Engine": [:]], "Peers": "10.0.0.1:2377 10.0.0.2 10.0.0.11",
    ]
    let real = map.translateNamesAndAddresses(node)
    #expect(real["Spec"] == ["Role": "manager", "Constraints": ["node.hostname == ip-7", "node.role==manager"]])
    #expect(real["Description"]["Hostname"] == "ip-7")
    #expect(real["Peers"] == "10.0.0.2:2377 10.0.0.1 10.0.0.11")
    #expect(map.inverse.translateNamesAndAddresses(real) == node)
    #expect(map.translateNamesAndAddresses(EngineRequest("GET", "/v1.51/nodes/manager")).target == "/v1.51/nodes/ip-7")
  }
}
