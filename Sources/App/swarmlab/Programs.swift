import ArgumentParser
import ClusterControl
import Compose
import DockerCLI
import DockerMachineCLI
import Dockerd
import EngineTypes
import LabClient
import LabStore
import OSSupport

/// The other programs that this binary emulates when it is invoked under their names, such as through a symbolic link.
enum ProgramAlias: String, CaseIterable {
  case docker
  case dockerd
  case dockerCompose = "docker-compose"
  case dockerMachine = "docker-machine"

  /// Finds the program for the path in `argv[0]`; nil for `swarmlab` itself.
  init?(calledAs path: String?) {
    guard let name = path?.split(separator: "/").last else { return nil }
    self.init(rawValue: String(name))
  }

  /// Runs the program with these arguments, and returns its exit status.
  func run(_ words: [String], calledAs name: String) throws -> ExitCode {
    switch self {
    case .docker: BuiltInDocker.run(words, at: try BuiltInDockerCommand.resolveDockerHost(of: nil, for: words))
    case .dockerd: ExitCode(DaemonProcess.run(words))
    case .dockerCompose:
      ExitCode(
        ComposeCommandLine.run(
          words, as: .standalone,
          in: BuiltInDocker.makeTerminalHost(at: try BuiltInDockerCommand.resolveDockerHost(of: nil, for: words))))
    case .dockerMachine: try BuiltInDockerMachine.run(words, calledAs: name)
    }
  }
}

/// Runs the built-in docker-machine in the user's terminal. It manages the machines of the lab that `swarmlab shell`
/// selected, or else of the default lab.
enum BuiltInDockerMachine {
  static func run(_ words: [String], calledAs name: String) throws -> ExitCode {
    let lab = try LabNameOption.parse([])
    let creates = words.contains("create") && !words.contains { ["help", "--help", "-h"].contains($0) }
    let folder = try creates ? lab.findOrCreateRunningLab() : lab.existingLabFolder()
    Interrupt.watch()
    let control = try ControlClient(folder)
    let status = MachineCommandLine.run(
      words, calledAs: name, engine: try folder.laptopHost(),
      endpoint: { machine in
        let answer = try? control.post("/tls", .object([JSON.Field("node", .string(machine))]))
        return answer?["tls"].string.map { "tcp://" + $0 }
      }, in: TerminalHost(variables: [:]))
    return ExitCode(status)
  }
}
