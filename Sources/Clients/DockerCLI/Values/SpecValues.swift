import EngineTypes
import SimBase

// Parsers for the smaller flag syntaxes of `service create`, `service update` and `run`.

/// A parsed `--network` value: a name, or `name=N,alias=A,driver-opt=k=v`.
///
/// Source: docker/cli `opts/network.go`.
struct NetworkFlagValue {
  var name: String
  var aliases: [String] = []
  var driverOptions = SortedMap<String, String>()

  static let kind = CLIOption.ValueKind.custom("network", .many) { (text, _) throws(FlagError) in
    _ = try NetworkFlagValue(text)
  }

  init(_ text: String) throws(FlagError) {
    name = text
    let isLong = text.firstIndex(of: "=").map { index in
      text[..<index].last?.isWhitespace == false && text[text.index(after: index)...].first?.isWhitespace == false
    }
    guard isLong == true else { return }
    name = ""
    for field in try parseCSVFields(text) {
      guard let (key, value) = field.lowercased().splitOnce("=").map({ ($0.before.trimmed(), $0.after.trimmed()) })
      else {
        throw FlagError("invalid field \(field)")
      }
      switch key {
      case "name": name = value
      case "alias": aliases.append(value)
      case "driver-opt":
        guard let (key, value) = value.splitOnce("="), !key.isEmpty else {
          throw FlagError("invalid key value pair format in driver options")
        }
        driverOptions[key.trimmed()] = value.trimmed()
      case "ip", "ip6", "mac-address", "link-local-ip", "gw-priority": break
      default: throw FlagError("invalid field key \(key)")
      }
    }
    if name.isEmpty { throw FlagError("network name/id is not specified") }
  }
}

/// A parsed `--secret` or `--config` value: a name, or `source=N,target=T,uid=U,gid=G,mode=0440`.
///
/// Source: docker/cli `opts/swarmopts/secret.go`, `config.go`.
struct SecretOrConfigFlagValue {
  var source = ""
  var target = ""
  var uid = "0"
  var gid = "0"
  var mode: UInt64 = 0o444

  /// Creates a reference with Docker's default owner and mode.
  init(source: String) { self.source = source }

  static let secret = CLIOption.ValueKind.custom("secret", .many) { (text, _) throws(FlagError) in
    _ = try SecretOrConfigFlagValue(text, kind: "secret")
  }
  static let config = CLIOption.ValueKind.custom("config", .many) { (text, _) throws(FlagError) in
    _ = try SecretOrConfigFlagValue(text, kind: "config")
  }

  init(_ text: String, kind: String) throws(FlagError) {
    let fields = try parseCSVFields(text)
    if fields.count == 1, !fields[0].contains("=") {
      source = fields[0]
      target = fields[0]
      return
    }
    for field in fields {
      guard let (key, value) = field.splitOnce("=") else {
        throw FlagError("invalid field '\(field)' must be a key=value pair")
      }
      switch key.lowercased() {
      case "source", "src": source = value
      case "target": target = value
      case "uid": uid = value
      case "gid": gid = value
      case "mode":
        let isOctal = value.hasPrefix("0") && value.count > 1
        let digits = value.hasPrefix("0o") ? String(value.dropFirst(2)) : value
        guard let number = isOctal ? UInt64(digits, radix: 8) : UInt64(value) else {
          throw FlagError("invalid mode specified: strconv.ParseUint: parsing \(value.goQuoted): invalid syntax")
        }
        mode = number
      default: throw FlagError("invalid field in \(kind) request: \(key.lowercased())")
      }
    }
    if source.isEmpty { throw FlagError("source is required") }
    if target.isEmpty { target = source }
  }
}

extension CLIOption.ValueKind {
  /// The flag value type for a placement preference, as in `--placement-pref spread=node.labels.zone`.
  static let placementPreference = CLIOption.ValueKind.custom("pref", .many) { (text, _) throws(FlagError) in
    guard let (strategy, _) = text.splitOnce("=") else {
      throw FlagError("placement preference must be of the format \"<strategy>=<arg>\"")
    }
    if strategy != "spread" {
      throw FlagError("unsupported placement preference \(strategy) (only spread is supported)")
    }
  }

  /// The flag value type for a number of CPUs, such as `0.5` or `1/2`.
  static let cpus = CLIOption.ValueKind.custom("decimal", .once) { (text, _) throws(FlagError) in
    _ = try parseCPUCount(text)
  }

  /// The flag value type for a ulimit, written as `name=soft:hard`.
  static let ulimit = CLIOption.ValueKind.custom("ulimit", .many) { (text, _) throws(FlagError) in
    _ = try parseUlimit(text)
  }

  /// The flag value type for a command line given as a single string.
  static let commandLine = CLIOption.ValueKind.custom("command", .once) { (text, _) throws(FlagError) in
    _ = try splitShellWords(text)
  }

  /// The flag value type for the location of a Windows credential spec.
  static let credentialSpec = CLIOption.ValueKind.custom("credential-spec", .once) { (text, _) throws(FlagError) in
    if text.isEmpty || ["config://", "file://", "registry://"].contains(where: text.hasPrefix) { return }
    throw FlagError(
      #"invalid credential spec: value must be prefixed with "config://", "file://", or "registry://""#)
  }

  /// The flag value type for labels, written as `key` or `key=value`.
  static let labels = CLIOption.ValueKind.custom("list", .many) { (text, _) throws(FlagError) in
    let key = (text.splitOnce("=")?.before ?? text).drop { $0.isWhitespace }
    if key.isEmpty { throw FlagError("invalid label '\(text)': empty name") }
    if key.contains(where: \.isWhitespace) { throw FlagError("label '\(key)' contains whitespaces") }
  }

  /// The flag value type for environment variables: `key=value`, or just `key` to use the CLI's own value.
  static let variables = CLIOption.ValueKind.custom("list", .many) { (text, _) throws(FlagError) in
    if (text.splitOnce("=")?.before ?? text).isEmpty { throw FlagError("invalid environment variable: \(text)") }
  }

  /// The flag value type for `host:address` pairs.
  static let hosts = CLIOption.ValueKind.custom("list", .many) { (text, _) throws(FlagError) in
    guard let (name, address) = parseHostMapping(text), !name.isEmpty else {
      throw FlagError("bad format for add-host: \(text.goQuoted)")
    }
    if address != "host-gateway", DualStackIPAddress(address) == nil {
      throw FlagError("invalid IP address in add-host: \(address.goQuoted)")
    }
  }

  /// The flag value type for the IP addresses of name servers.
  static let addresses = CLIOption.ValueKind.custom("list", .many) { (text, _) throws(FlagError) in
    if DualStackIPAddress(text.trimmed()) == nil { throw FlagError("IP address is not correctly formatted: \(text)") }
  }

  /// The flag value type for an amount of a generic resource that nodes advertise, such as `gpu=2`.
  static let genericResources = CLIOption.ValueKind.custom("list", .many) { (text, _) throws(FlagError) in
    guard let (kind, amount) = text.splitOnce("="), !kind.isEmpty, !amount.isEmpty else {
      throw FlagError("invalid generic-resource format `\(text)` expected `name=value`")
    }
  }

  /// The flag value type for DNS search domains. A single dot means no search domain.
  ///
  /// Source: docker/cli `opts/opts.go` (`ValidateDNSSearch`, `validateDomain`).
  static let searchDomains = CLIOption.ValueKind.custom("list", .many) { (text, _) throws(FlagError) in
    if text.trimmed() == "." { return }
    let name = text.trimmed()
    let labels = (name.hasSuffix(".") ? name.dropLast() : name[...]).split(
      separator: ".", omittingEmptySubsequences: false)
    func isAlphanumeric(_ byte: UInt8?) -> Bool {
      guard let byte else { return false }
      return (48...57).contains(byte) || (65...90).contains(byte) || (97...122).contains(byte)
    }
    let isValid = labels.allSatisfy { label in
      isAlphanumeric(label.utf8.first) && isAlphanumeric(label.utf8.last)
        && label.utf8.allSatisfy { isAlphanumeric($0) || $0 == UInt8(ascii: "-") }
    }
    let hasLetter = name.utf8.contains { isAlphanumeric($0) && !(48...57).contains($0) }
    if !isValid || !hasLetter || name.utf8.count >= 255 { throw FlagError("\(text) is not a valid domain") }
  }
}

/// Parses `host:address` or `host=address`. The address may contain colons or be enclosed in brackets.
func parseHostMapping(_ text: String) -> (name: String, address: String)? {
  guard let index = text.firstIndex(where: { $0 == "=" || $0 == ":" }) else { return nil }
  var address = String(text[text.index(after: index)...])
  if address.hasPrefix("["), address.hasSuffix("]") { address = String(address.dropFirst().dropLast()) }
  return (String(text[..<index]), address)
}

/// Parses a number of CPUs into nano-CPUs.
func parseCPUCount(_ text: String) throws(FlagError) -> Int64 {
  let unreadable = FlagError("failed to parse \(text) as a rational number")
  let sign: Int64 = text.hasPrefix("-") ? -1 : 1
  let size = sign < 0 ? String(text.dropFirst()) : text
  /// The largest CPU count whose nano-CPUs fit in an `Int64`.
  let maxCPUCount: UInt64 = 9_000_000_000
  if let (top, bottom) = size.splitOnce("/") {
    guard let top = Int64(top), let bottom = Int64(bottom), bottom > 0, top.magnitude < maxCPUCount else {
      throw unreadable
    }
    if top * 1_000_000_000 % bottom != 0 { throw FlagError("value is too precise") }
    return sign * top * 1_000_000_000 / bottom
  }
  let (whole, fraction) = size.splitOnce(".") ?? (size, "")
  let digits = fraction.utf8.reversed().drop { $0 == UInt8(ascii: "0") }.reversed()
  let isNumber = (whole + fraction).utf8.allSatisfy { (48...57).contains($0) } && !(whole + fraction).isEmpty
  guard isNumber, let number = Int64(whole.isEmpty ? "0" : whole), number < maxCPUCount else { throw unreadable }
  if digits.count > 9 { throw FlagError("value is too precise") }
  let padded = String(decoding: Array(digits), as: UTF8.self).padded(to: 9).replacing(" ", with: "0")
  return sign * (number * 1_000_000_000 + (Int64(padded) ?? 0))
}

/// Parses `name=soft[:hard]` into a `units.Ulimit`.
///
/// Source: docker/go-units `ulimit.go`.
func parseUlimit(_ text: String) throws(FlagError) -> GoValue {
  guard let (name, value) = text.splitOnce("=") else { throw FlagError("invalid ulimit argument: \(text)") }
  let known = [
    "core", "cpu", "data", "fsize", "locks", "memlock", "msgqueue", "nice", "nofile", "nproc", "rss", "rtprio",
    "rttime", "sigpending", "stack",
  ]
  if !known.contains(name) { throw FlagError("invalid ulimit type: \(name)") }
  let parts = value.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
  if parts.count > 2 || value.isEmpty {
    throw FlagError("too many limit value arguments - \(value), can only have up to two, `soft[:hard]`")
  }
  let soft = try parseGoInt(parts[0])
  let hard = parts.count > 1 ? try parseGoInt(parts[1]) : soft
  if hard != -1, soft > hard {
    throw FlagError("ulimit soft limit must be less than or equal to hard limit: \(soft) > \(hard)")
  }
  var limit = GoValue.zero(ofStruct: "units.Ulimit")
  limit["Name"] = .string(name)
  limit["Soft"] = .int(soft)
  limit["Hard"] = .int(hard)
  return .pointer(.structure(engineStructs["units.Ulimit"]), limit)
}
