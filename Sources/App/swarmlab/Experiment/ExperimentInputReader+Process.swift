import Applications
import ClusterControl
import DockerCLI
import EngineTransport
import OSSupport

extension ExperimentInputReader {
  /// Returns a reader of this machine's files and this process's environment.
  static func ofThisMachine(_ host: any CLIHost = CurrentProcessCLIHost(variables: [:])) -> ExperimentInputReader {
    ExperimentInputReader(host) { Files.isRegularFile($0) ? Files.size(of: $0) : nil }
  }
}
