import EngineTypes
import SimBase
import SimKernel
import Simulation
import Testing

@testable import EngineAPI

/// What a real 28.5.2 engine refuses, and what it takes from clients of earlier versions of its API.
@Suite struct RefusalTests {
  private static let refusedHosts: [(host: JSON, answer: String)] = [
    (["CpusetCpus": "x"], "400 Invalid value x for cpuset cpus: invalid format: x"),
    (["CpusetCpus": "2-1"], "400 Invalid value 2-1 for cpuset cpus: invalid format: 2-1"),
    (["CpusetMems": "1"], "400 Requested memory nodes are not available - requested 1, available: 0"),
    (["CpuShares": -1], "400 invalid CPU shares (-1): value must be a positive integer"),
    (["CpuRealtimePeriod": 1_000], "400 kernel does not support CPU real-time scheduler"),
    (["MemorySwap": 20_971_520], "400 You should always set the Memory limit when using Memoryswap limit, see usage"),
    (["SecurityOpt": ["foo=bar"]], "500 invalid --security-opt 2: \"foo=bar\""),
    (["SecurityOpt": ["foo"]], "500 invalid --security-opt 1: \"foo\""),
    (["SecurityOpt": ["no-new-privileges=x"]], "500 invalid --security-opt 2: \"no-new-privileges=x\""),
    (["IpcMode": "container:nosuch"], "400 No such container: nosuch"),
    (["PidMode": "container:nosuch"], "400 No such container: nosuch"),
    (["Binds": ["/a:/b:baz"]], "400 invalid mode: baz"),
    (["LogConfig": ["Config": ["mode": "foo"]]], "400 logger: logging mode not supported: foo"),
    (["StorageOpt": ["foo": "1"]], "500 Unknown option foo"),
    (
      ["StorageOpt": ["size": "1G"]],
      "500 --storage-opt is supported only for overlay over xfs with 'pquota' mount option"
    ),
    (
      ["VolumeDriver": "nosuch", "Binds": ["v:/d"]],
      "404 create v: error looking up volume plugin nosuch: plugin \"nosuch\" not found"
    ),
    (
      ["Mounts": [["Type": "bind", "Source": "/nosuch", "Target": "/a"]]],
      "400 invalid mount config for type \"bind\": bind source path does not exist: /nosuch"
    ),
    (
      ["Mounts": [["Type": "volume", "Target": "/a", "ReadOnly": true]]],
      "400 invalid mount config for type \"volume\": must not set ReadOnly mode when using anonymous volumes"
    ),
    (
      ["Sysctls": ["net.ipv4.conf.eth0.forwarding": "1"]],
      "500 interface specific sysctl setting \"net.ipv4.conf.eth0.forwarding\" must be supplied using driver option "
        + "'com.docker.network.endpoint.sysctls'"
    ),
  ]

  @Test("invalid container settings are rejected at creation") func containers() throws {
    var bench = EngineAPIFixture.plain()
    try bench.pull("busybox")
    for (host, answer) in Self.refusedHosts {
      let refusal = try bench.refusal("POST", "/containers/create", ["Image": "busybox", "HostConfig": host])
      #expect(refusal == answer)
    }
    #expect(try bench.get("/containers/json?all=1").array?.isEmpty == true)
    let fine: JSON = [
      "SecurityOpt": ["label:disable", "seccomp=unconfined", "no-new-privileges"], "CpusetCpus": "0,0-1",
      "LogConfig": ["Config": ["mode": "non-blocking", "max-buffer-size": "4m"]],
      "Mounts": [["Type": "bind", "Source": "/new", "Target": "/a", "BindOptions": ["CreateMountpoint": true]]],
    ]
    try bench.post("/containers/create", ["Image": "busybox", "HostConfig": fine], expecting: 201)
  }

  @Test("updated resource limits must be consistent with the container's existing limits") func updates() throws {
    var bench = EngineAPIFixture.plain()
    try bench.pull("busybox")
    let free = try bench.run("free", ["Image": "busybox", "Cmd": ["sleep", "100"]])
    let swap =
      "Memory limit should be smaller than already set memoryswap limit, update the memoryswap at the same time"
    #expect(
      try bench.refusal("POST", "/containers/free/update", ["Memory": 20_971_520])
        == "409 Cannot update container \(free): \(swap)")
    try bench.post("/containers/free/update", ["Memory": 20_971_520, "MemorySwap": 41_943_040])
    try bench.post("/containers/free/update", ["Memory": 31_457_280])
    #expect(try bench.get("/containers/free/json")["HostConfig"]["MemorySwap"] == 41_943_040)
    for limit: JSON in [10, -1] { try bench.post("/containers/free/update", ["PidsLimit": limit]) }
    #expect(try bench.get("/containers/free/json")["HostConfig"]["PidsLimit"].isNull)
    try bench.post("/containers/free/update", ["NanoCpus": 500_000_000])
    #expect(
      try bench.refusal("POST", "/containers/free/update", ["CpuQuota": 5_000])
        == "409 Cannot update container \(free): Conflicting options: CPU Quota cannot be updated as NanoCPUs has already "
        + "been set")
  }

  @Test("a bridge network's options are validated at creation") func networks() throws {
    var bench = EngineAPIFixture.plain()
    func refusal(_ options: JSON, _ more: [JSON.Field] = []) throws -> String {
      let body = JSON.object([JSON.Field("Name", "n"), JSON.Field("Options", options)] + more)
      return try bench.refusal("POST", "/networks/create", body)
    }
    let mtu = "com.docker.network.driver.mtu"
    #expect(
      try refusal([mtu: "x"])
        == "400 failed to parse \(mtu) value: x (strconv.Atoi: parsing \"x\": invalid syntax)")
    let icc = "com.docker.network.bridge.enable_icc"
    #expect(
      try refusal([icc: "maybe"])
        == "400 failed to parse \(icc) value: maybe (strconv.ParseBool: parsing \"maybe\": invalid syntax)")
    #expect(try refusal([:], [JSON.Field("IPAM", ["Driver": "foo"])]) == "404 plugin \"foo\" not found")
    let taken = try refusal(["com.docker.network.bridge.name": "docker0"])
    #expect(taken.hasPrefix("403 cannot create network ") && taken.hasSuffix(": networks have same bridge name"))
    try bench.post("/networks/create", ["Name": "n", "Options": [mtu: "1400", icc: "false"]], expecting: 201)
  }

  @Test("a request is interpreted according to its API version") func versions() throws {
    var bench = EngineAPIFixture.plain()
    try bench.pull("busybox")
    func create(_ version: String, _ more: JSON) throws -> JSON {
      let body = JSON.object([JSON.Field("Image", "busybox")] + (more.fields ?? []))
      let answer = try bench.lab.send(
        EngineRequest(
          "POST", "/v\(version)/containers/create", headers: [HTTPHeader("Content-Type", "application/json")],
          body: Array(body.text.utf8)), to: HostID(0))
      return try JSON.parse(answer.body)
    }
    func made(_ version: String, _ more: JSON) throws -> JSON {
      let id = try #require(try create(version, more)["Id"].string)
      return try bench.get("/containers/\(id)/json")
    }
    #expect(try made("1.39", [:])["HostConfig"]["IpcMode"] == "shareable")
    #expect(try made("1.40", [:])["HostConfig"]["IpcMode"] == "private")
    let two: JSON = ["NetworkingConfig": ["EndpointsConfig": ["b": [:], "a": [:]]]]
    #expect(
      try create("1.43", two)["message"] == "Container cannot be created with multiple network endpoints: a, b")
    let (one, other) = ("02:42:ac:11:00:05", "02:42:ac:11:00:06")
    let addresses: JSON = [
      "MacAddress": .string(one),
      "NetworkingConfig": ["EndpointsConfig": ["bridge": ["MacAddress": .string(other)]]],
    ]
    #expect(
      try create("1.44", addresses)["message"].string
        == "the container-wide MAC address must match the endpoint-specific MAC address for the main network, or be left "
        + "empty")
    #expect(try made("1.43", addresses)["NetworkSettings"]["Networks"]["bridge"]["MacAddress"].string != other)
    #expect(try create("1.51", ["MacAddress": .string(one)])["Warnings"].array?.count == 1)
    let mount: JSON = [
      "HostConfig": ["Mounts": [["Type": "tmpfs", "Target": "/a", "VolumeOptions": ["NoCopy": true]]]]
    ]
    #expect(try made("1.41", mount)["Id"].string != nil)
    #expect(try create("1.42", mount)["message"] == "VolumeOptions must not be specified on mount type \"tmpfs\"")
    let setting: JSON = ["HostConfig": ["Sysctls": ["net.ipv4.conf.eth0.forwarding": "1"]]]
    #expect(
      try create("1.47", setting)["Warnings"][0].string
        == "Migrated sysctl \"net.ipv4.conf.eth0.forwarding\" to DriverOpts{\"com.docker.network.endpoint.sysctls\":"
        + "\"net.ipv4.conf.IFNAME.forwarding=1\"}.")
  }

  @Test("filters and signals are validated in Docker's order") func actions() throws {
    var bench = EngineAPIFixture.plain()
    #expect(
      try bench.refusal("GET", "/plugins?filters=%7B%22enabled%22:%5B%22a%22%5D%7D")
        == "400 invalid filter 'enabled=[a]'")
    #expect(
      try bench.refusal("POST", "/containers/c/kill?signal=FOO")
        == "400 cannot kill container: c: invalid signal: FOO")
    let prune = "prune?filters=%7B%22until%22:%5B%22x%22%5D%7D"
    #expect(try bench.refusal("POST", "/images/\(prune)").hasPrefix("500 "))
    #expect(try bench.refusal("POST", "/containers/\(prune)").hasPrefix("400 "))
  }
}
