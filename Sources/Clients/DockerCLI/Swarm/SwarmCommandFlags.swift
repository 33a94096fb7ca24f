import EngineTypes
import SimBase

/// Declares the flags that `swarm init`, `update` and `ca` share, and applies them to the cluster's spec.
///
/// Source: docker/cli `cli/command/swarm/opts.go`.
enum SwarmCommandFlags {
  static let certExpiry = CLIOption(
    "cert-expiry", nil, .duration, default: "2160h0m0s", "Validity period for node certificates (ns|us|ms|s|m|h)")
  static let externalCA = CLIOption(
    "external-ca", nil,
    .custom("external-ca", .many) { (text, host) throws(FlagError) in _ = try parseExternalCA(text, host: host) },
    "Specifications of one or more certificate signing endpoints")

  static let spec: [CLIOption] = [
    CLIOption("task-history-limit", nil, .int, default: "5", "Task history retention limit"),
    certExpiry,
    CLIOption("dispatcher-heartbeat", nil, .duration, default: "5s", "Dispatcher heartbeat period (ns|us|ms|s|m|h)"),
    externalCA,
    CLIOption("max-snapshots", nil, .uint, "Number of additional Raft snapshots to retain"),
    CLIOption("snapshot-interval", nil, .uint, default: "10000", "Number of log entries between Raft snapshots"),
  ]

  static let listenAddress = CLIOption(
    "listen-addr", nil, .custom("node-addr", .once) { (text, _) throws(FlagError) in _ = try parseBindAddress(text) },
    default: "0.0.0.0:2377", "Listen address (format: \"<ip|interface>[:port]\")")
  static let advertiseAddress = CLIOption(
    "advertise-addr", nil, "Advertised address (format: \"<ip|interface>[:port]\")")
  static let dataPathAddress = CLIOption(
    "data-path-addr", nil, "Address or interface to use for data path traffic (format: \"<ip|interface>\")")
  static let availability = CLIOption(
    "availability", nil, default: "active", "Availability of the node (\"active\", \"pause\", \"drain\")")

  /// Applies the swarm flags to a `swarm.Spec`. If an `--external-ca` value has no `cacert` option, `rootCertificate`
  /// is used as that CA's certificate.
  static func applyFlags(
    _ flags: ParsedFlags, to spec: inout GoValue, rootCertificate root: String = "", in host: any CLIHost
  ) {
    if flags.isSet("task-history-limit") {
      spec["Orchestration"]["TaskHistoryRetentionLimit"] = .int(flags.intValue("task-history-limit"))
    }
    if flags.isSet("dispatcher-heartbeat") {
      spec["Dispatcher"]["HeartbeatPeriod"] = .duration(flags.durationValue("dispatcher-heartbeat"))
    }
    applyCAFlags(flags, to: &spec, rootCertificate: root, in: host)
    if flags.isSet("snapshot-interval") {
      spec["Raft"]["SnapshotInterval"] = .uint(flags.uintValue("snapshot-interval"))
    }
    if flags.isSet("max-snapshots") { spec["Raft"]["KeepOldSnapshots"] = .uint(flags.uintValue("max-snapshots")) }
  }

  /// Applies `--cert-expiry` and `--external-ca`, which `swarm ca` also has.
  static func applyCAFlags(
    _ flags: ParsedFlags, to spec: inout GoValue, rootCertificate root: String, in host: any CLIHost
  ) {
    if flags.isSet("cert-expiry") { spec["CAConfig"]["NodeCertExpiry"] = .duration(flags.durationValue("cert-expiry")) }
    if flags.isSet("external-ca") {
      let type = GoType.pointer(.structure(engineStructs["swarm.ExternalCA"]))
      let authorities = flags.allValues("external-ca").compactMap {
        try? parseExternalCA($0, rootCertificate: root, host: host)
      }
      spec["CAConfig"]["ExternalCAs"] = .slice(type, authorities)
    }
  }

  /// Returns the validated, lower-cased `--availability`, or an empty string if it is not set.
  static func parseAvailability(_ flags: ParsedFlags) throws(CLIError) -> String {
    guard let given = flags.valueIfGiven("availability") else { return "" }
    let word = given.lowercased()
    if ["active", "pause", "drain"].contains(word) { return word }
    throw CLIError("invalid availability \(given.goQuoted), only active, pause and drain are supported")
  }

  /// Returns `--listen-addr` as `host:port`, defaulting to all interfaces and port 2377.
  static func parseListenAddress(_ flags: ParsedFlags) -> String {
    (try? parseBindAddress(flags.stringValue("listen-addr"))) ?? "0.0.0.0:2377"
  }

  /// Parses a listen address into `host:port`, defaulting to `0.0.0.0` and port 2377.
  ///
  /// Source: docker/cli `opts/hosts.go` (`ParseTCPAddr`).
  private static func parseBindAddress(_ text: String) throws(FlagError) -> String {
    let address = text.hasPrefix("tcp://") ? String(text.dropFirst(6)) : text
    if address.isEmpty { return "0.0.0.0:2377" }
    if address.includes("://") { throw FlagError("invalid proto, expected tcp: \(text)") }
    if address.hasPrefix("[") { return address.hasSuffix("]") ? address + ":2377" : address }
    let parts = address.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
    if parts.count > 2 { throw FlagError("invalid bind address format: \(text)") }
    let port = parts.count == 2 && !parts[1].isEmpty ? parts[1] : "2377"
    if port.contains(where: { !("0"..."9").contains($0) }) {
      throw FlagError("parse \(("tcp://" + address).goQuoted): invalid port \((":" + port).goQuoted) after host")
    }
    return "\(parts[0].isEmpty ? "0.0.0.0" : parts[0]):\(port)"
  }

  private static func parseExternalCA(
    _ text: String, rootCertificate root: String = "", host: any CLIHost
  ) throws(FlagError) -> GoValue {
    var authority = GoValue.zero(ofStruct: "swarm.ExternalCA")
    authority["CACert"] = .string(root)
    var options = SortedMap<String, String>()
    var hasProtocol = false
    var hasURL = false
    for field in try parseCSVFields(text) {
      guard let (key, value) = field.splitOnce("=") else {
        throw FlagError("invalid field '\(field)' must be a key=value pair")
      }
      switch key.trimmed().lowercased() {
      case "protocol":
        hasProtocol = true
        guard value.lowercased() == "cfssl" else { throw FlagError("unrecognized external CA protocol \(value)") }
        authority["Protocol"] = .string("cfssl")
      case "url":
        hasURL = true
        authority["URL"] = .string(value)
      case "cacert":
        do throws(HostFileError) {
          authority["CACert"] = .string(
            String(decoding: try host.readFile(host.absolutePath(value), as: .text), as: UTF8.self))
        } catch {
          throw FlagError("unable to read CA cert for external CA: open \(value): \(error.reason)")
        }
      default: options[key] = value
      }
    }
    if !hasProtocol { throw FlagError("the external-ca option needs a protocol= parameter") }
    if !hasURL { throw FlagError("the external-ca option needs a url= parameter") }
    authority["Options"] = .goStringMap(options)
    return .pointer(.structure(engineStructs["swarm.ExternalCA"]), authority)
  }
}
