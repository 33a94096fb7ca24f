import DockerCLI
import EngineTypes
import Shell
import SimBase

/// A program of a lab that runs in process: what it prints is gathered, and passed on when it has ended.
final class LabProgram: PlaceProgram {
  private var output: [LabOutput] = []
  /// What a person has before him in the end.
  private var shown: [LabOutput] {
    command.asksForTerminal ? [LabOutput(.output, Screen.text(of: output.flatMap(\.bytes)))] : output
  }
  private let call: LabCall
  private let cluster: SimulatedLab

  init(_ call: LabCall, on cluster: SimulatedLab) { (self.call, self.cluster) = (call, cluster) }

  var place: LabPlace { call.place }
  var command: ExternalCommand { call.command }
  var files: LabFiles { call.files }

  /// Runs it to its end, or until its time is up.
  func run() -> LabAnswer {
    if isNetworkTool { return cluster.runOverTheNetwork(command.arguments, at: place, limit: call.limit) }
    guard let status = runCommandLine() else { return .notFound }
    if cluster.isOverdue { return .unanswered(output) }
    return .ended(shown, status: Int(status))
  }

  func write(_ bytes: [UInt8], to stream: CLIStream) {
    output.append(LabOutput(stream == .error ? .error : .output, bytes))
  }

  func readInput() -> [UInt8]? { call.input() }
  /// Who types `docker exec -it` has a terminal, and only then is one missed. What is printed is a transcript.
  func isTerminal(_ stream: CLIStream) -> Bool { stream == .input && command.asksForTerminal }
  var terminalSize: (columns: Int, rows: Int)? { nil }
  var isInterrupted: Bool { cluster.isOverdue }
  var now: Instant { cluster.now }
  var firstNodeNames: [String] { cluster.firstNodeNames }

  func engine(of place: LabPlace) throws(EngineUnreachable) -> any EngineClient { try cluster.engine(of: place) }

  func engine(at address: IPv4Address) -> (any EngineClient)? { cluster.engine(at: address) }
}
