import EngineTypes
import SimBase
import Testing

@Suite struct ListTests {
  @Test("ls matches the real docker-machine's output, including trailing spaces")
  func table() {
    let laptop = Laptop.with("myvm1", "myvm2")
    _ = laptop.run("stop myvm2")
    laptop.host.variables["DOCKER_HOST"] = "tcp://192.168.99.100:2376"
    #expect(
      laptop.run("ls").output == """
        NAME    ACTIVE   DRIVER       STATE     URL                         SWARM   DOCKER    ERRORS
        myvm1   *        virtualbox   Running   tcp://192.168.99.100:2376           v28.5.2  \u{20}
        myvm2   -        virtualbox   Stopped                                       Unknown  \u{20}

        """)
    #expect(laptop.run("active").output == "myvm1\n")
    laptop.host.variables["DOCKER_HOST"] = nil
    #expect(laptop.run("active") == .init(errors: "No active host found\n", status: 1))
  }

  @Test("ls prints only the header when there are no machines")
  func empty() {
    #expect(Laptop().run("ls").output == "NAME   ACTIVE   DRIVER   STATE   URL   SWARM   DOCKER   ERRORS\n")
  }

  @Test("a lab's pre-existing machines are listed with the driver swarmlab")
  func lab() throws {
    let laptop = Laptop.with("myvm1")
    let body = try #require(laptop.engine.containers.first?.value.body)
    let fields = (body.fields ?? []).filter { $0.key != "Labels" && $0.key != "NetworkingConfig" }
    laptop.engine.containers["w"] = .init(name: "worker1", body: .object(fields), status: "running")
    #expect(laptop.run("ls --format {{.Name}}:{{.DriverName}}").output == "myvm1:virtualbox\nworker1:swarmlab\n")
  }

  @Test("machines are listed in case-insensitive natural order of their names")
  func order() {
    #expect(Laptop.with("vm10", "VM9", "a").run("ls -q").output == "a\nVM9\nvm10\n")
  }

  @Test(
    "a machine is listed if it matches at least one value of each filter key",
    arguments: [
      ("name=vm1", "vm1"), ("name=^vm --filter name=x", "vm1 vm2"), ("state=stopped", "vm2"),
      ("driver=VirtualBox --filter label=disk=ssd", "vm3"), ("swarm=m", ""),
    ])
  func filters(_ filter: String, _ names: String) {
    let laptop = Laptop.with("vm1", "vm2")
    _ = laptop.run("create --engine-label disk=ssd vm3")
    _ = laptop.run("stop vm2")
    let wanted = filter.hasPrefix("name=^") ? names + " vm3" : names
    #expect(laptop.run("ls -q --filter \(filter)").output.split(separator: "\n").joined(separator: " ") == wanted)
  }

  @Test("bad filters and formats are rejected with docker-machine's error messages")
  func refusals() {
    let laptop = Laptop.with("a")
    #expect(laptop.run("ls --filter x=y").errors == "Unsupported filter key 'x'\n")
    #expect(laptop.run("ls --filter x").errors == "Unsupported filter syntax\n")
    #expect(
      laptop.run("ls --format {{.Nope}}").errors
        == "template: :1:2: executing \"\" at <.Nope>: can't evaluate field Nope in type commands.HostListItem\n")
  }

  @Test("a custom table format has headers")
  func formats() {
    let laptop = Laptop.with("a")
    #expect(
      laptop.run(words: ["ls", "-f", "table {{.Name}}\\t{{.ResponseTime}}\\t{{.URL}}"]).output
        == "NAME   RESPONSE   URL\na      0s         tcp://192.168.99.100:2376\n")
    #expect(laptop.run("ls -f {{.SwarmOptions.Strategy}}{{.EngineOptions.Labels}}").output == "spread[]\n")
  }
}
