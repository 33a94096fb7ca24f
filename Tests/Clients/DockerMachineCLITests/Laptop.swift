import DockerMachineCLI

/// A simulated laptop with a lab, on which tests run docker-machine commands.
final class Laptop {
  struct Answer: Equatable {
    var output = ""
    var errors = ""
    var status: Int32 = 0
  }

  let engine = MiniEngine()
  let host: MemoryHost

  init() { host = MemoryHost(engine) }

  /// Runs docker-machine with space-separated arguments.
  func run(_ line: String) -> Answer { run(words: line.split(separator: " ").map(String.init)) }

  func run(
    words: [String], calledAs program: String = "docker-machine", engine: String = "unix:///lab.sock"
  ) -> Answer {
    (host.output, host.errors) = ("", "")
    let status = MachineCommandLine.run(words, calledAs: program, engine: engine, in: host)
    return Answer(output: host.output, errors: host.errors, status: status)
  }

  /// A laptop on which machines have been made.
  static func with(_ names: String...) -> Laptop {
    let laptop = Laptop()
    for name in names { _ = laptop.run("create \(name)") }
    return laptop
  }
}
