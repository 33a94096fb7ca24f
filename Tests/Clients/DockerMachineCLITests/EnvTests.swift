import SimBase
import Testing

@Suite struct EnvTests {
  private static let folder = "/home/me/.docker/machine/machines/myvm1"

  @Test("env sets the four variables and repeats the command line")
  func bash() {
    let laptop = Laptop.with("myvm1")
    #expect(
      laptop.run("env myvm1")
        == .init(
          output: """
            export DOCKER_TLS_VERIFY="1"
            export DOCKER_HOST="tcp://192.168.99.100:2376"
            export DOCKER_CERT_PATH="\(Self.folder)"
            export DOCKER_MACHINE_NAME="myvm1"
            # Run this command to configure your shell:\u{20}
            # eval $(docker-machine env myvm1)

            """))
    #expect(
      laptop.run("env -u").output == """
        unset DOCKER_TLS_VERIFY
        unset DOCKER_HOST
        unset DOCKER_CERT_PATH
        unset DOCKER_MACHINE_NAME
        # Run this command to configure your shell:\u{20}
        # eval $(docker-machine env -u)

        """)
  }

  @Test(
    "env prints the right syntax for each shell",
    arguments: [
      ("fish", "set -gx DOCKER_TLS_VERIFY \"1\";\n", "set -e DOCKER_HOST;\n", "# eval (CMD)\n"),
      ("cmd", "SET DOCKER_TLS_VERIFY=1\n", "SET DOCKER_HOST=\n", "REM \t@FOR /f \"tokens=*\" %i IN ('CMD') DO @%i\n"),
      (
        "powershell", "$Env:DOCKER_TLS_VERIFY = \"1\"\n", "Remove-Item Env:\\\\DOCKER_HOST\n",
        "# & CMD | Invoke-Expression\n"
      ), ("tcsh", "setenv DOCKER_TLS_VERIFY \"1\";\n", "unsetenv DOCKER_HOST;\n", ": eval `CMD`\n"),
      (
        "emacs", "(setenv \"DOCKER_TLS_VERIFY\" \"1\")\n", "(setenv \"DOCKER_HOST\" nil)\n",
        ";; (with-temp-buffer (shell-command \"CMD\" (current-buffer)) (eval-buffer))\n"
      ), ("zsh", "export DOCKER_TLS_VERIFY=\"1\"\n", "unset DOCKER_HOST\n", "# eval $(CMD)\n"),
    ])
  func shells(_ shell: String, _ first: String, _ unset: String, _ hint: String) {
    let laptop = Laptop.with("myvm1")
    let set = laptop.run("env --shell \(shell) myvm1").output
    #expect(set.hasPrefix(first))
    #expect(set.hasSuffix(hint.replacing("CMD", with: "docker-machine env --shell \(shell) myvm1")))
    #expect(laptop.run("env --shell=\(shell) -u").output.includes(unset))
  }

  @Test("env prints an address reachable from the laptop, using the published port if there is one")
  func endpoint() {
    let laptop = Laptop()
    laptop.engine.endpoint = { _ in ("127.99.0.1", "23760") }
    _ = laptop.run("create myvm1")
    #expect(laptop.run("url myvm1").output == "tcp://127.99.0.1:23760\n")
    #expect(laptop.run("ip myvm1").output == "192.168.99.100\n")
    #expect(laptop.run("env myvm1").output.includes("export DOCKER_HOST=\"tcp://127.99.0.1:23760\"\n"))
    laptop.host.variables["DOCKER_HOST"] = "tcp://127.99.0.1:23760"
    #expect(laptop.run("active").output == "myvm1\n")
    laptop.engine.endpoint = { _ in ("0.0.0.0", "23760") }
    #expect(laptop.run("url myvm1").output == "tcp://127.0.0.1:23760\n")
  }

  @Test("config prints docker's own flags")
  func config() {
    let laptop = Laptop.with("myvm1")
    #expect(
      laptop.run("config myvm1").output == """
        --tlsverify
        --tlscacert="\(Self.folder)/ca.pem"
        --tlscert="\(Self.folder)/cert.pem"
        --tlskey="\(Self.folder)/key.pem"
        -H=tcp://192.168.99.100:2376

        """)
    _ = laptop.run("stop myvm1")
    #expect(laptop.run("config myvm1").errors == "Error running connection boilerplate: Host is not running\n")
    #expect(
      laptop.run("env myvm1") == .init(errors: "Error checking TLS connection: Host is not running\n", status: 1))
  }

  @Test("env recreates deleted certificates, and -s stores them in another directory")
  func storage() {
    let laptop = Laptop.with("myvm1")
    laptop.host.files = [:]
    _ = laptop.run("env myvm1")
    #expect(laptop.host.files[Self.folder + "/key.pem"] != nil)
    #expect(laptop.run("-s /tmp/m env myvm1").output.includes("DOCKER_CERT_PATH=\"/tmp/m/machines/myvm1\""))
    #expect(laptop.host.files["/tmp/m/machines/myvm1/key.pem"] != nil)
    laptop.host.variables["MACHINE_STORAGE_PATH"] = "/var/m"
    #expect(laptop.run("config myvm1").output.includes("/var/m/machines/myvm1/ca.pem"))
  }

  @Test("env fails with docker-machine's error messages")
  func refusals() {
    let laptop = Laptop.with("a")
    #expect(laptop.run("env -u a").errors == "Error: Expected no machine name when the -u flag is present\n")
    #expect(laptop.run("env a b").errors == "Error: Expected one machine name as an argument\n")
    #expect(
      laptop.run("env").errors == "Error: No machine name(s) specified and no \"default\" machine exists\n")
    #expect(
      laptop.run("env --swarm a").errors
        == "Error checking TLS connection: \"a\" is not a swarm master. The --swarm flag is intended for use with swarm"
        + " masters\n")
    laptop.host.variables["SHELL"] = nil
    #expect(laptop.run("env a").errors == "Error: Unknown shell\n")
  }

  @Test("--no-proxy adds the machine's address to the existing no_proxy value")
  func proxy() {
    let laptop = Laptop.with("a")
    #expect(laptop.run("env --no-proxy a").output.includes("export NO_PROXY=\"192.168.99.100\"\n"))
    laptop.host.variables["no_proxy"] = "localhost"
    #expect(laptop.run("env --no-proxy a").output.includes("export no_proxy=\"localhost,192.168.99.100\"\n"))
  }

  @Test("in a lab's shell, env -u points back to the lab's laptop, even when eval joins its output into one line")
  func wayBack() {
    let laptop = Laptop()
    laptop.host.variables["SWARMLAB_LAB"] = "lab"
    #expect(
      laptop.run("env -u").output.hasPrefix(
        "export DOCKER_HOST=\"unix:///lab.sock\";\nunset DOCKER_TLS_VERIFY\nunset DOCKER_CERT_PATH\nunset DOCKER_MACHINE_NAME\n#"
      ))
  }
}
