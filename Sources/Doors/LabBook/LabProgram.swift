import DockerCLI
import EngineTypes
import Shell
import SimBase

/// A host whose programs are the built-in ones: it has the engines and the network that they speak to.
protocol LabCluster: LabHost {
  /// Whether the present program's time is up.
  var isOverdue: Bool { get }
  /// The Docker of a place.
  func engine(of place: LabPlace) throws(EngineUnreachable) -> any EngineClient
  /// The Docker of the machine that has an address; nil where none has it.
  func engine(at address: IPv4Address) throws(EngineUnreachable) -> (any EngineClient)?
  /// Runs a network command on the machine of a prompt: a node, or the laptop beside them.
  func runOverTheNetwork(_ words: [String], at place: LabPlace, limit: Instant) -> LabAnswer
}

extension LabCluster {
  /// What every place has before a command has run there.
  func firstFiles(of place: LabPlace) -> FileTree { place.firstFiles(at: now) }
}

/// A program of a lab that runs in process: what it prints is gathered, and passed on when it has ended.
final class LabProgram: PlaceProgram {
  static let names = LabPlace.programs

  private var output: [LabOutput] = []
  /// What a person has before him in the end.
  private var shown: [LabOutput] {
    command.asksForTerminal ? [LabOutput(.output, Screen.text(of: output.flatMap(\.bytes)))] : output
  }
  private let call: LabCall
  private let cluster: any LabCluster

  init(_ call: LabCall, on cluster: any LabCluster) { (self.call, self.cluster) = (call, cluster) }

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

  func engine(at address: IPv4Address) throws(EngineUnreachable) -> (any EngineClient)? {
    try cluster.engine(at: address)
  }
}
