import SimBase
import Testing

@Suite struct HelpTests {
  @Test("a command's help has the real docker-machine's layout, including tabs")
  func command() {
    let help = """
      Usage: docker-machine ls [OPTIONS] [arg...]

      List machines

      Options:
      \u{20}\u{20}\u{20}
         --quiet, -q\t\t\t\t\tEnable quiet mode
         --filter [--filter option --filter option]\tFilter output based on conditions provided
         --timeout, -t "10"\t\t\t\tTimeout in seconds, default to 10s
         --format, -f \t\t\t\tPretty-print machines using a Go template

      """
    let laptop = Laptop()
    #expect(laptop.run("ls --help") == .init(output: help))
    #expect(laptop.run("help ls") == .init(output: help))
    #expect(
      laptop.run("ls --bogus")
        == .init(output: "Incorrect Usage.\n\n" + help, errors: "flag provided but not defined: -bogus\n"))
    #expect(
      laptop.run("help ip").output == """
        Usage: docker-machine ip [arg...]

        Get the IP address of a machine

        Description:
           Argument(s) are one or more machine names.

        """)
  }

  @Test("the help lists every command, and is printed when there are no arguments")
  func all() {
    let laptop = Laptop()
    let help = laptop.run("").output
    #expect(
      help.hasPrefix("Usage: docker-machine [OPTIONS] COMMAND [arg...]\n\nCreate and manage machines running Docker."))
    #expect(help.includes("\n  regenerate-certs\tRegenerate TLS Certificates for a machine\n"))
    #expect(help.includes("\n  --storage-path, -s \"/home/me/.docker/machine\"\tConfigures storage path"))
    #expect(help.hasSuffix("\n  \nRun 'docker-machine COMMAND --help' for more information on a command.\n"))
    #expect(laptop.run("--help").output == help && laptop.run("help").output == help)
  }

  @Test("the version is printed on request, and unknown commands are rejected")
  func words() {
    let laptop = Laptop()
    for line in ["version", "-v", "--version"] {
      #expect(laptop.run(line).output == "docker-machine version 0.16.2, build bd45ab13\n")
    }
    let answer = laptop.run(words: ["foo"], calledAs: "/usr/bin/docker-machine")
    #expect(
      answer.errors == "docker-machine: 'foo' is not a docker-machine command. See '/usr/bin/docker-machine --help'.\n")
    #expect(answer.status == 1)
  }

  @Test("an unreachable lab gives docker's own connection error")
  func unreachable() {
    let answer = Laptop().run(words: ["ls"], engine: "unix:///gone.sock")
    #expect(answer.errors.hasPrefix("Cannot connect to the Docker daemon at unix:///gone.sock.") && answer.status == 1)
  }
}
