import EngineTypes
import Shell
import SimBase

/// A lab that runs in another process, as the checks of a book see it: they ask, and change nothing.
public final class RunningLab: LabCluster {
  /// Asks the lab's control socket; a body makes it a POST.
  public typealias Control = (_ path: String, _ body: JSON?) throws -> JSON
  /// Connects with the Docker of a place.
  public typealias Connect = (LabPlace) throws(EngineUnreachable) -> any EngineClient

  private let ask: Control
  private let connect: Connect
  private let status: JSON
  private let beganWithNodes: Bool
  /// How long the checks have taken by their own count; the lab's clock is not theirs to move.
  public private(set) var now = Instant.zero

  /// The lab behind these two doors, in which somebody has worked through this book.
  public init(_ document: LabDocument, control: @escaping Control, connect: @escaping Connect) throws {
    (ask, self.connect) = (control, connect)
    status = try control("/status", nil)
    beganWithNodes = document.nodes != .bare([])
  }

  /// The lab's date when the checks began.
  public var zeroSeconds: Int64 {
    (Timestamp(rfc3339: status["date"].string ?? "")?.unixNanoseconds ?? 0) / 1_000_000_000
  }
  /// The machines that there are.
  public var nodeNames: [String] { nodes.compactMap { $0["name"].string } }
  /// None where the book makes its own machines.
  public var firstNodeNames: [String] { beganWithNodes ? nodeNames : [] }
  /// The programs beside the shell's own.
  public var programs: [String] { LabProgram.names }
  /// The seed of its history.
  public var seed: UInt64 { UInt64(status["seed"].string ?? "") ?? 0 }
  /// The hash of its history when the checks began.
  public var traceHash: String { status["trace"].string ?? "" }

  private var nodes: [JSON] { status["nodes"].array ?? [] }

  /// The files that a place starts with.
  public func files(of place: LabPlace) -> FileTree { firstFiles(of: place) }

  /// Runs a program to its end.
  public func run(_ call: LabCall) -> LabAnswer { LabProgram(call, on: self).run() }

  /// Puts load on a service; faults and the clock are left alone.
  public func control(_ words: [String], limit: Instant) -> LabAnswer {
    if words.first == "load" { return runOverTheNetwork(words, at: .laptop, limit: limit) }
    return .ended([LabOutput(.error, "swarmlab \(words.joined(separator: " ")): a check only looks\n")], status: 64)
  }

  /// Waits, while the lab goes on at its own pace.
  public func advance(by span: Duration) {
    (try? connect(.laptop))?.sleep(span)
    now += span
  }

  var isOverdue: Bool { false }

  func engine(of place: LabPlace) throws(EngineUnreachable) -> any EngineClient { try connect(place) }

  func engine(at address: IPv4Address) throws(EngineUnreachable) -> (any EngineClient)? {
    guard let name = nodes.first(where: { $0["address"].string == "\(address)" })?["name"].string else { return nil }
    return try connect(.node(name))
  }

  func runOverTheNetwork(_ words: [String], at place: LabPlace, limit: Instant) -> LabAnswer {
    do {
      let answer = try ask(
        "/run", ["words": .array(words.map(JSON.string)), "node": place == .laptop ? .null : .string(place.name)])
      return .ended(
        [LabOutput(.output, answer["output"].string ?? ""), LabOutput(.error, answer["errors"].string ?? "")],
        status: Int(answer["code"].int ?? 1))
    } catch {
      return .ended([LabOutput(.error, "swarmlab: \(error)\n")], status: 1)
    }
  }
}
