import Shell
import SimBase

/// What an engine was started with: its flags and its `daemon.json`.
///
/// `--label KEY=VALUE` gives the engine a label (`engine.labels.KEY` in constraints), `--node-generic-resource KIND=VALUE`
/// something to reserve: a number of them, or with several flags of one kind a set of names. `--lab-cpus N` and `--lab-memory BYTES`
/// are the lab's own, and size the machine.
///
/// Source: moby/moby `daemon/command/config.go`; moby/swarmkit `api/genericresource/parse.go`.
public struct DaemonFlags: Sendable, Equatable {
  /// Something that tasks may reserve, beside processors and memory.
  public enum Resource: Sendable, Equatable {
    /// So many of a kind.
    case discrete(kind: String, count: Int64)
    /// Things of a kind that have names.
    case named(kind: String, [String])

    /// The kind.
    public var kind: String {
      switch self {
      case .discrete(let kind, _), .named(let kind, _): kind
      }
    }
  }

  /// Why flags cannot be used; the words are Docker's.
  public struct Fault: Error, Sendable, Equatable, CustomStringConvertible {
    /// What is wrong.
    public var text: String
    public var description: String { text }

    package init(text: String) { self.text = text }
  }

  /// The words as given.
  public private(set) var words: [String] = []
  package private(set) var settings: DaemonSettings = DaemonSettings()
  /// What tasks may reserve, by kind.
  public private(set) var resources: [Resource] = []
  public private(set) var cpus: Int?
  public private(set) var memoryBytes: UInt64?
  /// What else it knows as a process of the user's machine; nil on a machine of a lab.
  public var hosted: HostedDaemon?

  /// No flags.
  public init() {}

  /// Reads flags; a leading `dockerd` is passed over. Of another command, such as a shell that starts the daemon, and with
  /// `isLenient`, only the flags that `dockerd` knows are read: labs of earlier builds may hold others.
  public init(_ words: [String], isLenient: Bool = false) throws(Fault) {
    let flags = words.drop { !$0.hasPrefix("-") && $0.includes("dockerd") }
    try self.init(DaemonSettings(Array(flags), isLenient: isLenient || flags.first?.hasPrefix("-") == false))
    self.words = words
  }

  package init(_ settings: DaemonSettings) throws(Fault) {
    self.settings = settings
    cpus = try size("lab-cpus", atMost: 1_024)
    memoryBytes = try size("lab-memory", atMost: 1 << 50).map { UInt64($0) }
    for label in labels where label.first == "=" || !label.contains("=") {
      throw Fault(text: "bad attribute format: \(label)")
    }
    var offers: Table<String, [String]> = [:]
    for value in settings.list("node-generic-resource") {
      let parts = value.split(separator: "=", omittingEmptySubsequences: false).map(String.init)
      guard parts.count == 2 else {
        throw Fault(text: "invalid node-generic-resource format `\(value)` expected `name=value`")
      }
      offers[parts[0], default: []].append(parts[1])
    }
    for (kind, values) in offers { resources.append(try DaemonFlags.resource(kind, values)) }
  }

  /// Labels, `key=value`, in the order given.
  public var labels: [String] { settings.list("label") }
  /// Whether containers are meant to outlive the daemon, which no member of a swarm may ask for.
  public var restoresLive: Bool { settings.has("live-restore") }
  /// The log driver of containers that name none.
  public var logDriver: String { settings["log-driver"] ?? "json-file" }

  /// The options of that driver.
  var logOptions: Table<String, String> {
    Table(settings.list("log-opt").map { (String($0.prefix { $0 != "=" }), String($0.drop { $0 != "=" }.dropFirst())) })
  }

  /// The same with what a machine's `daemon.json` adds.
  public func configured(by files: FileTree) throws(Fault) -> DaemonFlags {
    let path = settings["config-file"] ?? "/etc/docker/daemon.json"
    guard let bytes = try? files.read(path) else { return self }
    var (all, flags) = (settings, self)
    do throws(Fault) {
      try all.add(configuration: bytes)
      flags = try DaemonFlags(all)
    } catch { throw Fault(text: DaemonSettings.refusal(of: path, error.text)) }
    var host = HostConfig()
    (host.logDriver, host.logOptions) = (flags.logDriver, flags.logOptions)
    if let fault = host.logFault {
      throw Fault(text: "failed to start daemon: failed to set log opts: \(EngineError.invalidConfig(fault).message)")
    }
    flags.words = words
    return flags
  }

  /// These flags with those of the others that may change while a daemon runs.
  public func reloading(_ other: DaemonFlags) -> DaemonFlags {
    var flags = self
    flags.settings.reload(from: other.settings)
    return flags
  }

  private func size(_ name: String, atMost limit: Int) throws(Fault) -> Int? {
    guard let value = settings[name] else { return nil }
    guard let size = Int(value), (1...limit).contains(size) else {
      throw Fault(text: "invalid argument \"\(value)\" for \"--\(name)\" flag: write a whole number above 0")
    }
    return size
  }

  /// The words of a line of flags: blanks part them, quotes hold them together.
  public static func words(_ line: String) -> [String] {
    var words: [String] = []
    var word: String?
    var quote: Character?
    for character in line {
      if character == quote {
        quote = nil
      } else if quote == nil, character == "'" || character == "\"" {
        quote = character
        word = word ?? ""
      } else if quote == nil, character == " " || character == "\t" || character == "\n" {
        if let word { words.append(word) }
        word = nil
      } else {
        word = (word ?? "") + String(character)
      }
    }
    if let word { words.append(word) }
    return words
  }

  private static func resource(_ kind: String, _ values: [String]) throws(Fault) -> Resource {
    if values.count == 1, let count = Int64(values[0]) {
      if count < 0 { throw Fault(text: "could not parse GenericResource: cannot ask for negative resource \(kind)") }
      return .discrete(kind: kind, count: count)
    }
    if values.contains(where: { Int64($0) != nil }) {
      throw Fault(
        text: "could not parse GenericResource: mixed discrete and named resources in expression "
          + "'\(kind)=[\(values.joined(separator: " "))]'")
    }
    return .named(kind: kind, values)
  }
}
