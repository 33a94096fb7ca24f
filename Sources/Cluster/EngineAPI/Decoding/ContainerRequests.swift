import EngineTypes
import SimBase
import SwarmModel

/// The query parameters of `GET /containers/json`.
public struct ContainerListOptions: Sendable, Equatable {
  /// Whether to include stopped containers.
  public var all: Bool
  /// Whether to report each container's size.
  public var withSize: Bool
  /// The number of newest containers to list, including stopped ones; 0 for no limit.
  public var limit: Int
  /// The container filters. Their names and the `status` and `health` values have been validated.
  public var filters: FilterArguments

  private static let states = ["created", "running", "paused", "restarting", "removing", "exited", "dead"]
  private static let healths = ["none", "starting", "healthy", "unhealthy"]

  init(_ query: URLQuery) throws(APIError) {
    all = query.boolValue("all")
    withSize = query.boolValue("size")
    switch GoNumberParser.parseInt(query["limit"]) {
    case .success(let number): limit = Int(number)
    case .failure(let failure):
      guard query["limit"].isEmpty else {
        throw APIError(.system, failure.goErrorMessage(functionName: "Atoi", input: query["limit"]))
      }
      limit = 0
    }
    filters = try FilterArguments(query["filters"])
    try filters.validateNames(
      "ancestor", "before", "exited", "expose", "health", "id", "isolation", "label", "name", "network", "publish",
      "since", "status", "volume", "is-task")
    for word in filters["status"] where !ContainerListOptions.states.contains(word) {
      throw ContainerListOptions.invalidFilterValueError(
        word, filterName: "status", valueDescription: "state", validValues: ContainerListOptions.states)
    }
    for word in filters["health"] where !ContainerListOptions.healths.contains(word) {
      throw ContainerListOptions.invalidFilterValueError(
        word, filterName: "health", valueDescription: "health", validValues: ContainerListOptions.healths)
    }
  }

  private static func invalidFilterValueError(
    _ value: String, filterName key: String, valueDescription noun: String, validValues: [String]
  )
    -> APIError
  {
    APIError(
      .invalidParameter,
      "invalid filter '\(key)=\(value)': invalid value for \(noun) (\(value)): must be one of "
        + validValues.joined(separator: ", "))
  }
}

/// The query parameters of a logs request.
public struct LogOptions: Sendable, Equatable {
  /// Whether to include standard output.
  public var stdout: Bool
  /// Whether to include standard error.
  public var stderr: Bool
  /// Whether to keep streaming new lines.
  public var follow: Bool
  /// Whether to prefix each line with a timestamp.
  public var timestamps: Bool
  /// Whether to prefix each line with its log attributes.
  public var details: Bool
  /// The earliest time of a line to include; nil for no limit.
  public var since: Instant?
  /// The latest time of a line to include; nil for no limit.
  public var until: Instant?
  /// The `tail` parameter as the client sent it: `all`, empty, or the number of last lines to show.
  public var tail: String

  init(_ query: URLQuery) throws(APIError) {
    self.init(ignoringTimesIn: query)
    since = try TimeParameterParser.parseInstant(query["since"])
    until = try TimeParameterParser.parseInstant(query["until"])
  }

  /// Parses the log options from a query, except `since` and `until`. Those two are parsed separately, because parsing
  /// them can fail.
  init(ignoringTimesIn query: URLQuery) {
    stdout = query.boolValue("stdout")
    stderr = query.boolValue("stderr")
    follow = query.boolValue("follow")
    timestamps = query.boolValue("timestamps")
    details = query.boolValue("details")
    tail = query["tail"]
  }

  /// How many lines to show from the end of the log; nil for all lines. For container logs, an invalid `tail` value
  /// also means all lines.
  public var lineLimit: Int? {
    guard let number = Int(tail), number >= 0 else { return nil }
    return number
  }

  /// Throws if `tail` is invalid. Only service logs use this check; container logs treat an invalid value as `all`.
  public func validateTailParameter() throws(APIError) {
    if tail.isEmpty || tail == "all" { return }
    guard let number = Int(tail) else {
      throw APIError(.system, "tail value must be a positive integer or \"all\"")
    }
    if number < 0 { throw APIError(.system, "negative tail values not supported") }
  }
}

/// Parses time parameters such as `since` and `until`. Their values are seconds of simulated time, because the HTTP
/// server has already converted the client's dates.
enum TimeParameterParser {
  /// Parses a time parameter; nil if it is empty or `0`.
  static func parseInstant(_ text: String) throws(APIError) -> Instant? {
    if text.isEmpty || text == "0" { return nil }
    let parts = text.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
    guard let whole = Int64(parts[0]), whole.magnitude < 9_000_000_000 else {
      throw APIError(.system, GoNumberParser.ParseError.syntax.goErrorMessage(functionName: "ParseInt", input: text))
    }
    let digits = parts.count > 1 ? String(parts[1].prefix(9)) : ""
    let fraction = Int64(digits + String(repeating: "0", count: 9 - digits.count)) ?? 0
    return Instant(nanoseconds: whole * 1_000_000_000 + (whole < 0 ? -fraction : fraction))
  }
}

/// The container state that `docker wait` waits for. Source: moby/moby `api/types/container/waitresponse.go`.
public enum WaitCondition: String, Sendable {
  /// The wait ends when the container is not running, which may be immediately.
  case notRunning = "not-running"
  /// The wait ends when the container next exits.
  case nextExit = "next-exit"
  /// The wait ends when the container is removed.
  case removed

  init(_ query: URLQuery) throws(APIError) {
    let word = query["condition"]
    guard let condition = WaitCondition(rawValue: word.isEmpty ? "not-running" : word) else {
      throw APIError(.invalidParameter, "invalid condition: \(word.goQuoted)")
    }
    self = condition
  }
}

/// The query parameters of an attach request: which of a container's streams the client attaches to.
public struct AttachOptions: Sendable, Equatable {
  /// Whether to attach to standard input.
  public var stdin: Bool
  /// Whether to attach to standard output.
  public var stdout: Bool
  /// Whether to attach to standard error.
  public var stderr: Bool
  /// Whether to stream new output.
  public var stream: Bool
  /// Whether to replay earlier output.
  public var logs: Bool
  /// The key sequence that detaches the client; empty for `ctrl-p,ctrl-q`.
  public var detachKeys: String
  /// Whether the client asked for an upgraded connection.
  public var upgrades: Bool

  init(_ query: URLQuery, _ request: EngineRequest) {
    stdin = query.boolValue("stdin")
    stdout = query.boolValue("stdout")
    stderr = query.boolValue("stderr")
    stream = query.boolValue("stream")
    logs = query.boolValue("logs")
    detachKeys = query["detachKeys"]
    upgrades = request.header("Upgrade") != nil
  }
}

/// The configuration of a `docker exec` process.
public struct ExecConfig: Sendable, Equatable {
  /// The user and group that the process runs as; empty to use the container's.
  public var user: String
  /// Whether the process runs privileged.
  public var isPrivileged: Bool
  /// Whether to allocate a terminal.
  public var tty: Bool
  /// The terminal's height and width; nil if absent.
  public var consoleSize: [Int]?
  /// Whether to attach to standard input.
  public var attachesStdin: Bool
  /// Whether to attach to standard output.
  public var attachesStdout: Bool
  /// Whether to attach to standard error.
  public var attachesStderr: Bool
  /// The key sequence that detaches the client; empty for `ctrl-p,ctrl-q`.
  public var detachKeys: String
  /// Environment variables, each as `NAME=value`.
  public var env: [String]
  /// The working directory; empty for the container's.
  public var workingDir: String
  /// The program to run, followed by its arguments.
  public var command: [String]

  init(_ json: JSON) throws(JSONDecodingError) {
    let fields = try JSONObjectDecoder(json, goType: "container.ExecOptions")
    user = try fields.decodeString("User")
    isPrivileged = try fields.decodeBool("Privileged")
    tty = try fields.decodeBool("Tty")
    consoleSize = fields.rawJSON(forKey: "ConsoleSize").array?.compactMap { $0.int.map(Int.init) }
    attachesStdin = try fields.decodeBool("AttachStdin")
    attachesStdout = try fields.decodeBool("AttachStdout")
    attachesStderr = try fields.decodeBool("AttachStderr")
    detachKeys = try fields.decodeString("DetachKeys")
    env = try fields.decodeStrings("Env")
    workingDir = try fields.decodeString("WorkingDir")
    command = try fields.decodeStrings("Cmd")
    if command.isEmpty { throw .malformed("No exec command specified") }
  }
}
