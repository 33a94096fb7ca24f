import DockerCLI
import EngineTypes
import SimBase
import Testing

@Suite struct ShellTests {
  @Test("ssh joins its arguments into one shell command, and returns standard output and standard error")
  func command() throws {
    let laptop = Laptop.with("myvm1")
    laptop.engine.program = { _ in ("out\n", "err\n", 0) }
    #expect(laptop.run(words: ["ssh", "myvm1", "docker node", "ls"]) == .init(output: "out\n", errors: "err\n"))
    let request = try #require(laptop.engine.execs.last?.request)
    #expect(request["Cmd"] == ["sh", "-c", "docker node ls"])
    #expect(request["WorkingDir"] == "/home/docker" && request["Tty"] == false)
  }

  @Test("a failed ssh command prints its exit status to standard error and exits with 1")
  func failure() {
    let laptop = Laptop.with("a")
    laptop.engine.program = { _ in ("", "no\n", 3) }
    #expect(laptop.run("ssh a false") == .init(errors: "no\nexit status 3\n", status: 1))
    _ = laptop.run("stop a")
    #expect(laptop.run("ssh a true").errors == "Error: Cannot run SSH command: Host \"a\" is not running\n")
  }

  @Test("ssh forwards non-interactive input to the command, and ignores ssh options")
  func input() throws {
    let laptop = Laptop.with("a")
    laptop.host.input = Array("hello".utf8)
    _ = laptop.run("--native-ssh ssh a -o Port=22 -4Av cat -n")
    #expect(laptop.engine.execs.last?.input == Array("hello".utf8))
    #expect(laptop.engine.execs.last?.request["Cmd"] == ["sh", "-c", "cat -n"])
    laptop.host.terminals = [.input, .output]
    laptop.host.input = Array("typed later".utf8)
    _ = laptop.run("ssh a docker ps")
    #expect(laptop.engine.execs.last?.input == [])
  }

  @Test("an interactive ssh session shows the boot2docker banner")
  func shell() throws {
    let laptop = Laptop.with("a")
    laptop.host.terminals = [.input, .output]
    laptop.host.terminalSize = (100, 40)
    laptop.host.input = Array("exit\n".utf8)
    laptop.engine.program = { _ in ("docker@a:~$ exit\r\n", "", 0) }
    #expect(
      laptop.run("ssh a").output == """
           ( '>')
          /) TC (\\   Core is distributed with ABSOLUTELY NO WARRANTY.
         (/-_--_-\\)           www.tinycorelinux.net

        docker@a:~$ exit\r

        """)
    let request = try #require(laptop.engine.execs.last?.request)
    #expect(request["Cmd"] == ["sh", "-l"] && request["Tty"] == true && request["ConsoleSize"] == [40, 100])
  }

  @Test("scp copies to, from and between machines, following scp's naming rules")
  func copy() throws {
    let laptop = Laptop.with("a", "b")
    laptop.host.files["/home/me/compose.yml"] = Array("x".utf8)
    #expect(laptop.run("scp compose.yml a:~") == .init())
    #expect(laptop.run("scp docker@a:compose.yml b:/tmp/other.yml") == .init())
    #expect(laptop.run("scp b:/tmp/other.yml .") == .init())
    #expect(laptop.host.files["/home/me/other.yml"] == Array("x".utf8))
    let files = laptop.engine.containers.map(\.value.files)
    #expect(files.contains { $0["/home/docker/compose.yml"] != nil } && files.contains { $0["/tmp/other.yml"] != nil })
  }

  @Test("scp copies directories only with the recursive flag, under the same name or a new one")
  func folders() throws {
    let laptop = Laptop.with("a")
    try laptop.host.writeFile("/home/me/site/css/a.css", contents: [1])
    #expect(laptop.run("scp site a:") == .init(errors: "scp: site: not a regular file\nexit status 1\n", status: 1))
    #expect(laptop.run("scp -r site a:") == .init())
    #expect(laptop.run("scp -r a:site a:/tmp/new") == .init())
    #expect(laptop.run("scp -r a:/tmp/new /home/me/back") == .init())
    #expect(laptop.host.files["/home/me/back/css/a.css"] == [1])
    #expect(laptop.run("scp -r site/. a:/tmp") == .init())
    #expect(laptop.engine.containers.first?.value.files["/tmp/css/a.css"] == [1])
  }

  @Test("scp reports a missing path")
  func missing() {
    let laptop = Laptop.with("a")
    #expect(laptop.run("scp nofile a:").errors == "scp: nofile: No such file or directory\nexit status 1\n")
    #expect(
      laptop.run("scp a:nofile .").errors == "scp: /home/docker/nofile: No such file or directory\nexit status 1\n")
    #expect(laptop.run("scp a:x").errors == "Improper number of arguments\n")
    #expect(
      laptop.run("scp x:a .").errors.hasPrefix("Error loading host: Error loading host: Docker machine \"x\" does not"))
    #expect(laptop.run("mount a:/x y").errors.includes("has no SSH server"))
  }
}
