import SimBase
import Testing

@Suite struct ControlTests {
  @Test("start, stop, restart and kill print the same output as the real docker-machine")
  func power() {
    let laptop = Laptop.with("a")
    let moved = "machines may have new IP addresses. You may need to re-run the `docker-machine env` command.\n"
    let driver = "(a) Check network to re-create if needed...\n(a) Waiting for an IP...\n"
    let waiting = "Waiting for SSH to be available...\nDetecting the provisioner...\n"
    let started = "Starting \"a\"...\n\(driver)Machine \"a\" was started.\n\(waiting)"
    #expect(laptop.run("stop a") == .init(output: "Stopping \"a\"...\nMachine \"a\" was stopped.\n"))
    #expect(
      laptop.run("stop a")
        == .init(output: "Stopping \"a\"...\n", errors: "Machine \"a\" is already stopped.\n", status: 1))
    #expect(laptop.run("start a") == .init(output: "\(started)Started \(moved)"))
    #expect(laptop.run("start a").errors == "Machine \"a\" is already running.\n")
    #expect(laptop.run("restart a") == .init(output: "Restarting \"a\"...\n\(driver)\(waiting)Restarted \(moved)"))
    #expect(laptop.run("kill a") == .init(output: "Killing \"a\"...\nMachine \"a\" was killed.\n"))
    #expect(laptop.run("restart a").output == "Restarting \"a\"...\n\(started)\(waiting)Restarted \(moved)")
    #expect(laptop.run("status a").output == "Running\n")
  }

  @Test("a command on several machines changes all of them, or none if one is unknown")
  func several() {
    let laptop = Laptop.with("a", "b")
    #expect(
      laptop.run("stop a x b y").errors == """
        Docker machine "x" does not exist. Use "docker-machine ls" to list machines. Use "docker-machine create" to add a new one.
        Docker machine "y" does not exist. Use "docker-machine ls" to list machines. Use "docker-machine create" to add a new one.

        """)
    #expect(laptop.run("status a").output == "Running\n")
    #expect(laptop.run("rm -y ../machines/a").errors.includes("Docker machine \"../machines/a\" does not exist."))
    #expect(laptop.run("stop a b").status == 0)
    #expect(laptop.run("ls -q --filter state=Stopped").output == "a\nb\n")
  }

  @Test("a command without a machine name uses the machine called default")
  func standard() {
    #expect(Laptop.with("default").run("ip").output == "192.168.99.100\n")
    let answer = Laptop.with("a").run("ip")
    #expect(answer.errors == "Error: No machine name(s) specified and no \"default\" machine exists\n")
  }

  @Test("rm asks for confirmation, then removes the container and the machine's files")
  func remove() {
    let laptop = Laptop.with("a", "b")
    let question = """
      About to remove a
      WARNING: This action will delete both local reference and remote instance.
      Are you sure? (y/n): 
      """
    laptop.host.input = Array("n\n".utf8)
    #expect(laptop.run("rm a") == .init(output: question))
    #expect(laptop.run("rm a").output == question, "no answer is a no")
    laptop.host.input = Array("yes\n".utf8)
    #expect(laptop.run("rm a") == .init(output: question + "Successfully removed a\n"))
    #expect(laptop.run("ls -q").output == "b\n")
    #expect(!laptop.host.fileExists("/home/me/.docker/machine/machines/a"))
    let unknown =
      "Error removing host \"x\": Docker machine \"x\" does not exist. Use \"docker-machine ls\" to list machines."
      + " Use \"docker-machine create\" to add a new one.\n"
    #expect(laptop.run("rm -y x").errors == unknown && laptop.run("rm -y x").status == 1)
    let forced = laptop.run("rm x b -f")
    #expect(forced.errors == unknown + "Can't remove \"x\"\n" && forced.status == 0)
    #expect(laptop.run("ls -q").output == "")
  }

  @Test("provision, regenerate-certs and upgrade print the real docker-machine's steps")
  func provision() {
    let laptop = Laptop.with("a")
    let waiting = "Waiting for SSH to be available...\nDetecting the provisioner...\n"
    let lines = """
      \(waiting)Copying certs to the local machine directory...
      Copying certs to the remote machine...
      Setting Docker configuration on the remote daemon...

      """
    #expect(laptop.run("provision a") == .init(output: lines))
    let local = "Regenerating TLS certificates\nRegenerating local certificates\n"
    #expect(laptop.run("regenerate-certs -f --client-certs a") == .init(output: local + lines))
    laptop.host.input = Array("y\n".utf8)
    #expect(
      laptop.run("regenerate-certs a").output
        == "Regenerate TLS machine certs?  Warning: this is irreversible. (y/n): Regenerating TLS certificates\n\(lines)"
    )
    let root = "/home/me/.docker/machine"
    #expect(
      laptop.run("upgrade a")
        == .init(
          output: """
            \(waiting)Upgrading docker...
            Stopping machine to do the upgrade...
            Upgrading machine "a"...
            Copying \(root)/cache/boot2docker.iso to \(root)/machines/a/boot2docker.iso...
            Starting machine back up...
            (a) Check network to re-create if needed...
            (a) Waiting for an IP...
            Restarting docker...

            """))
  }

  @Test("inspect prints the machine's configuration, and supports format templates")
  func inspect() {
    let laptop = Laptop.with("a")
    #expect(laptop.run("inspect a").output.hasPrefix("{\n    \"ConfigVersion\": 3,\n    \"Driver\": {\n"))
    #expect(laptop.run("inspect -f {{.Driver.IPAddress}} a").output == "192.168.99.100\n")
    #expect(laptop.run(words: ["inspect", "-f", "{{json .HostOptions.EngineOptions.Labels}}", "a"]).output == "[]\n")
    #expect(laptop.run("version a").output == "28.5.2\n")
    #expect(laptop.run("ip a") == .init(output: "192.168.99.100\n"))
    _ = laptop.run("stop a")
    #expect(laptop.run("ip a").errors == "Error getting IP address: Host is not running\n")
    #expect(laptop.run("url a").errors == "Host is not running\n")
  }
}
