import EngineTypes
import SimBase
import SimKernel
import Simulation
import Testing

/// Tests the containers that engines create for a service's tasks.
@Suite struct TaskContainerTests {
  private static func service(_ bench: inout EngineAPIFixture, _ name: String, _ container: JSON, ports: JSON = [])
    throws
  {
    let spec: JSON = [
      "Name": .string(name), "TaskTemplate": ["ContainerSpec": container], "EndpointSpec": ["Ports": ports],
    ]
    try bench.post("/services/create", spec, expecting: 201)
    bench.lab.advance(by: .seconds(10))
  }

  @Test("a host-mode published port is exposed by the task's container") func ports() throws {
    var bench = try EngineAPIFixture.swarm()
    let ports: JSON = [
      ["Protocol": "udp", "TargetPort": 53, "PublishedPort": 53, "PublishMode": "host"],
      ["Protocol": "tcp", "TargetPort": 81, "PublishedPort": 81, "PublishMode": "ingress"],
    ]
    try Self.service(&bench, "dns", ["Image": "busybox", "Command": ["sleep", "1000"]], ports: ports)
    let id = try #require(try bench.get("/containers/json")[0]["Id"].string)
    #expect(try bench.get("/containers/\(id)/json")["Config"]["ExposedPorts"] == ["53/udp": [:]])
  }

  @Test("a task with a Windows credential spec is rejected with the reason") func credentials() throws {
    var bench = try EngineAPIFixture.swarm()
    let container: JSON = ["Image": "busybox", "Privileges": ["CredentialSpec": ["File": "x"]]]
    try Self.service(&bench, "win", container)
    let status = try bench.get("/tasks")[0]["Status"]
    #expect(status["State"] == "rejected")
    #expect(status["Err"] == "invalid --security-opt 2: \"credentialspec=file://x\"")
  }

  @Test("a config template sees an environment variable's expanded value, not its template") func templates() throws {
    var bench = try EngineAPIFixture.swarm()
    let config: JSON = [
      "Name": "c", "Data": .string(Base64.encode(Array("T={{env \"T\"}}".utf8))), "Templating": ["Name": "golang"],
    ]
    let id = try #require(try bench.post("/configs/create", config, expecting: 201)["ID"].string)
    let container: JSON = [
      "Image": "busybox", "Command": ["sh", "-c", "cat /c; echo; sleep 1000"], "Env": ["T={{.Service.Name}}"],
      "Configs": [
        ["ConfigID": .string(id), "ConfigName": "c", "File": ["Name": "/c", "UID": "0", "GID": "0", "Mode": 292]]
      ],
    ]
    try Self.service(&bench, "web", container)
    let box = try #require(try bench.get("/containers/json")[0]["Id"].string)
    #expect(frames(try bench.ask("GET", "/containers/\(box)/logs?stdout=1").body) == ["1 T=web\n"])
  }
}
