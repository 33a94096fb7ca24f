import DockerCLI
import EngineTypes
import SimBase

/// A machine as docker-machine knows it: a node of the lab, or an engine elsewhere that has only been written down.
struct Machine: Sendable {
  /// Source: docker/machine v0.16.2 `libmachine/state/state.go`.
  enum State: String, Sendable {
    case none = ""
    case running = "Running"
    case paused = "Paused"
    case stopped = "Stopped"
    case stopping = "Stopping"
    case starting = "Starting"
  }

  /// Labels of a container that docker-machine made.
  enum Label {
    static let driver = "swarmlab.machine.driver"
    /// The flags that it was created with, as JSON.
    static let flags = "swarmlab.machine.flags"
  }

  /// The network of the host engine that joins the machines.
  static let network = "lab"

  var name: String
  /// The driver that it was created with; `swarmlab` where the lab had the machine before.
  var driver: String
  var state: State
  /// Its address among the machines; empty while it has none.
  var address = ""
  /// The address that it comes back to while it is stopped.
  var keptAddress = ""
  /// Where its engine can be reached from here; empty while it cannot.
  var url = ""
  /// Its container; nil where it is no node of the lab.
  var container: String?
  /// What `create` was told.
  var flags = MachineFlags()

  var isRunning: Bool { state == .running }

  /// Whether a machine may be called so: letters, digits, dots and dashes, the first one a letter or a digit.
  ///
  /// Source: docker/machine v0.16.2 `libmachine/host/host.go` (`ValidateHostName`).
  static func isName(_ text: String) -> Bool {
    guard let first = text.first, first != ".", first != "-" else { return false }
    return text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "." || $0 == "-") }
  }
}

extension Machine {
  /// The machine that a container is; nil where it is something else.
  init?(container document: JSON) {
    let config = document["Config"]
    let endpoint = document["NetworkSettings"]["Networks"][Machine.network]
    guard !endpoint.isNull, Machine.isEngine(config["Image"].string ?? ""), let id = document["Id"].string,
      let name = document["Name"].string
    else { return nil }
    self.name = name.hasPrefix("/") ? String(name.dropFirst()) : name
    container = id
    driver = config["Labels"][Label.driver].string ?? "swarmlab"
    let standing = Machine.states[document["State"]["Status"].string ?? ""] ?? .none
    state = standing
    let written = (try? JSON.parse(Array((config["Labels"][Label.flags].string ?? "").utf8))) ?? .null
    flags = MachineFlags(
      given: Table((written.fields ?? []).map { ($0.key, ($0.value.array ?? []).compactMap(\.string)) }))
    keptAddress = endpoint["IPAMConfig"]["IPv4Address"].string ?? ""
    guard standing == .running else { return }
    address = endpoint["IPAddress"].string ?? ""
    url = Machine.url(address, document["NetworkSettings"]["Ports"]["2376/tcp"][0])
  }

  /// What a container's status is to a machine.
  private static let states: [String: State] = [
    "running": .running, "paused": .paused, "restarting": .starting, "removing": .stopping, "created": .stopped,
    "exited": .stopped, "dead": .stopped,
  ]

  /// The one place that decides how a machine's engine is reached from here: by its published port, if it has one,
  /// because the machines' own network may exist in the simulation only.
  private static func url(_ address: String, _ binding: JSON) -> String {
    guard let port = binding["HostPort"].string, !port.isEmpty else {
      return address.isEmpty ? "" : "tcp://\(address):2376"
    }
    let host = binding["HostIp"].string ?? ""
    return "tcp://\(["", "0.0.0.0", "::"].contains(host) ? "127.0.0.1" : host):\(port)"
  }

  /// `docker:dind` and its versions, such as `docker:28.5-dind`.
  private static func isEngine(_ image: String) -> Bool {
    var name = image[...]
    for prefix in ["docker.io/", "library/"] where name.hasPrefix(prefix) { name = name.dropFirst(prefix.count) }
    let tag = name.dropFirst(7).prefix { $0 != "@" }
    return name.hasPrefix("docker:") && tag.split(separator: "-").contains("dind")
  }
}
