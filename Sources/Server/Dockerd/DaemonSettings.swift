import Engine
import EngineTypes
import OSSupport
import SimBase

/// What a `dockerd` is told by its command line and its configuration file. The refusals are Docker's.
///
/// Source: moby/moby `cmd/dockerd/daemon.go` (`loadDaemonCliConfig`), `daemon/config/config.go`; spf13/pflag.
struct DaemonSettings {
  /// The values of the options that are set, by name.
  private var values = Table<String, [String]>()

  /// All values of an option.
  func list(_ name: String) -> [String] { values[name] ?? [] }
  /// Whether a flag is on.
  func has(_ name: String) -> Bool { self[name] == "true" }
  /// The value of an option; the last one counts, and an empty one is none.
  subscript(name: String) -> String? {
    get { values[name]?.last.flatMap { $0.isEmpty ? nil : $0 } }
    set { values[name] = newValue.map { [$0] } }
  }

  /// The folder of the daemon's disk, once the settings are complete.
  var dataRoot: String { self["data-root"] ?? "" }
  /// The options that are set and do nothing here.
  var passedOver: [String] { DaemonOption.all.filter { $0.help == nil && values.contains($0.name) }.map(\.name) }

  // MARK: Reading

  /// Reads a command line.
  init(_ words: [String]) throws(LabError) {
    var rest = words[...]
    while let word = rest.popFirst() {
      let (option, attached) = try DaemonSettings.option(in: word)
      guard let value = attached ?? (option.kind == .flag ? "true" : rest.popFirst()) else {
        throw .malformed("flag needs an argument: \(word)")
      }
      try add(value, to: option)
    }
  }

  private static func option(in word: String) throws(LabError) -> (DaemonOption, value: String?) {
    guard word.first == "-", let letter = word.dropFirst().first else {
      throw .malformed("\"dockerd\" accepts no argument(s).")
    }
    let tail = word.dropFirst(2)
    if letter == "-" {
      let parts = tail.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      guard let option = DaemonOption.named(parts[0]) else { throw .malformed("unknown flag: --\(parts[0])") }
      return (option, parts.dropFirst().first)
    }
    guard let option = DaemonOption.letters[letter].flatMap(DaemonOption.named) else {
      throw .malformed("unknown shorthand flag: '\(letter)' in \(word)")
    }
    return (option, tail.isEmpty ? nil : String(tail.dropFirst(tail.first == "=" ? 1 : 0)))
  }

  private mutating func add(_ value: String, to option: DaemonOption) throws(LabError) {
    func refusal(by parser: String) -> LabError {
      .malformed(
        "invalid argument \(value.goQuoted) for \"--\(option.name)\" flag: strconv.\(parser): parsing \(value.goQuoted): "
          + "invalid syntax")
    }
    if option.name == "shutdown-timeout" && Int32(value) == nil { throw refusal(by: "ParseInt") }
    if option.kind != .flag { return values[option.name, default: []].append(value) }
    let isOn = ["1", "t", "true"].contains(value.lowercased())
    if !isOn && !["0", "f", "false"].contains(value.lowercased()) { throw refusal(by: "ParseBool") }
    self[option.name] = "\(isOn)"
  }

  /// Takes in a `daemon.json`.
  private mutating func add(configuration bytes: [UInt8]) throws(LabError) {
    let bytes = Array(SavedText(bytes).text.utf8)
    if bytes.allSatisfy({ $0 <= 0x20 }) { return }
    guard let fields = (try? JSON.parse(bytes))?.fields else { throw .refused("it does not hold a JSON object") }
    for field in fields where !field.value.isNull {
      guard let option = DaemonOption.configured(by: field.key) else {
        throw .refused("the following directives don't match any configuration option: \(field.key)")
      }
      let texts = (field.value.array ?? [field.value]).map { $0.string ?? $0.text }
      if let given = values[option.name] {
        let shown = [given, texts].map { $0.joined(separator: " ") }.map { field.value.array == nil ? $0 : "[\($0)]" }
        throw .refused(
          "the following directives are specified both as a flag and in the configuration file: "
            + "\(field.key): (from flag: \(shown[0]), from file: \(shown[1]))")
      }
      for text in texts { try add(text, to: option) }
    }
  }

  // MARK: Completing

  /// The settings with all that another process could not know: the configuration file, the environment, the defaults, and
  /// paths that begin at the root and not in `folder`. Whoever is not root gets the defaults of rootless Docker.
  func completed(in folder: String, isRoot: Bool, environment: (String) -> String?) throws(LabError) -> DaemonSettings {
    func located(_ path: String) -> String { Files.absolute(path.hasPrefix("/") ? path : folder + "/" + path) }
    var all = self
    if let file = self["config-file"] {
      do { try all.add(configuration: Files.read(located(file))) } catch {
        throw .refused("unable to configure the Docker daemon with file \(file): \(error)")
      }
    }
    let home = environment("HOME") ?? folder
    let data = isRoot ? "/var/lib" : environment("XDG_DATA_HOME") ?? home + "/.local/share"
    let certificates = environment("DOCKER_CERT_PATH") ?? home + "/.docker"
    let paths = [
      "data-root": data + "/docker", "pidfile": nil, "tlscacert": certificates + "/ca.pem",
      "tlscert": certificates + "/cert.pem", "tlskey": certificates + "/key.pem",
    ]
    for (name, usual) in paths { all[name] = (all[name] ?? usual).map(located) }
    let sockets = isRoot ? "/var/run" : environment("XDG_RUNTIME_DIR") ?? all.dataRoot
    all.values["host"] = (all.values["host"] ?? ["unix://"]).map { host in
      if !host.hasPrefix("unix://") { return host }
      return "unix://" + located(host == "unix://" ? sockets + "/docker.sock" : String(host.dropFirst(7)))
    }
    all["hostname"] = environment("SWARMLAB_HOSTNAME")
    all["plugin-folder"] = environment("SWARMLAB_PLUGINS").map(located)
    all["offline-images"] = "\(environment("DOCKER_SERVICE_PREFER_OFFLINE_IMAGE") == "1")"
    // As Docker does: `--tls` alone verifies, too.
    if all.has("tls") && all["tlsverify"] == nil { all["tlsverify"] = "true" }
    if all.has("tls") && !all.has("tlsverify") {
      throw .refused("this daemon has no TLS without client certificates: leave out --tlsverify=false, or --tls.")
    }
    _ = (try all.flags(engineID: ""), try all.addresses())
    return all
  }

  /// Where the Engine API is to be served.
  func addresses() throws(LabError) -> [DaemonAddress] {
    try list("host").map { host throws(LabError) in try DaemonAddress(host, isSecure: has("tlsverify")) }
  }

  /// What the engine knows of all this.
  func flags(engineID: String) throws(LabError) -> DaemonFlags {
    var hosted = HostedDaemon()
    (hosted.id, hosted.dataRoot, hosted.interfaces) = (engineID, dataRoot, ThisMachine.interfaces)
    (hosted.restoresLive, hosted.usesInit) = (has("live-restore"), has("init"))
    (hosted.isExperimental, hosted.isDebugging) = (has("experimental"), has("debug"))
    hosted.prefersOfflineImages = has("offline-images")
    if let address = self["swarm-default-advertise-addr"] { hosted.defaultAdvertiseAddress = address }
    let words = ["label", "node-generic-resource", "insecure-registry"].flatMap { name in
      list(name).map { "--\(name)=\($0)" }
    }
    var flags: DaemonFlags
    do { flags = try DaemonFlags(words) } catch { throw .refused(error.text) }
    flags.hosted = hosted
    return flags
  }

  /// Takes over what may change while a daemon runs.
  mutating func reload(from other: DaemonSettings) {
    for name in ["debug", "insecure-registry", "label", "shutdown-timeout"] { values[name] = other.values[name] }
  }

  // MARK: On their way to the world

  /// All of them as JSON.
  var json: [UInt8] {
    Array(JSON.object(values.map { JSON.Field($0.key, .array($0.value.map(JSON.string))) }).text.utf8)
  }

  /// Reads what `json` wrote.
  init(json: [UInt8]) {
    for field in (try? JSON.parse(json))?.fields ?? [] { values[field.key] = field.value.array?.compactMap(\.string) }
  }
}
