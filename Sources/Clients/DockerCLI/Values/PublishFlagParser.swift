import EngineTypes
import SimBase

/// Parses `--publish` values: `8080:80`, `8000-8002:80-82/udp`, `target=80,published=8080,mode=host`.
///
/// Source: docker/cli `opts/swarmopts/port.go`; docker/go-connections `nat/nat.go`.
enum PublishFlagParser {
  static let kind = CLIOption.ValueKind.custom("port", .many) { (text, _) throws(FlagError) in _ = try parse(text) }

  /// Parses one `--publish` value into its port configurations.
  static func parse(_ text: String) throws(FlagError) -> [GoValue] {
    let isLong = text.firstIndex(of: "=").map { index in
      let before = text[..<index].last
      let after = text[text.index(after: index)...].first
      return isWordCharacter(before) && isWordCharacter(after)
    }
    return isLong == true ? [try parseLongSyntax(text)] : try parseShortSyntax(text)
  }

  static func makePortConfig(target: UInt64, published: UInt64, transport: String, mode: String) -> GoValue {
    var port = GoValue.zero(ofStruct: "swarm.PortConfig")
    port["Protocol"] = .string(transport)
    port["TargetPort"] = .uint(target)
    port["PublishedPort"] = .uint(published)
    port["PublishMode"] = .string(mode)
    return port
  }

  private static func isWordCharacter(_ character: Character?) -> Bool {
    character.map { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") } ?? false
  }

  private static func parseLongSyntax(_ text: String) throws(FlagError) -> GoValue {
    var (target, published): (UInt64, UInt64) = (0, 0)
    var transport = "tcp"
    var mode = "ingress"
    for field in try parseCSVFields(text) {
      guard let (key, value) = field.lowercased().splitOnce("="), !key.isEmpty else {
        throw FlagError("invalid field: \(field)")
      }
      switch key {
      case "protocol":
        guard ["tcp", "udp", "sctp"].contains(value) else { throw FlagError("invalid protocol value '\(value)'") }
        transport = value
      case "mode":
        guard ["ingress", "host"].contains(value) else {
          throw FlagError("invalid publish mode value (\(value)): must be either 'ingress' or 'host'")
        }
        mode = value
      case "target": target = try parsePortNumber(value, nameInError: "target")
      case "published": published = try parsePortNumber(value, nameInError: "published")
      default: throw FlagError("invalid field key: \(key)")
      }
    }
    if target == 0 { throw FlagError("missing mandatory field 'target'") }
    return makePortConfig(target: target, published: published, transport: transport, mode: mode)
  }

  private static func parsePortNumber(_ text: String, nameInError name: String) throws(FlagError) -> UInt64 {
    do throws(FlagError) {
      return try parseGoUint(text, bits: 16)
    } catch {
      let reason =
        error.reason.splitOnce(":").map { _ in error.reason.hasSuffix("out of range") } == true
        ? "value out of range" : "invalid syntax"
      throw FlagError("invalid \(name) port (\(text)): value must be an integer: \(reason)")
    }
  }

  /// Parses `[ip:][published[-range]:]target[-range][/protocol]`.
  private static func parseShortSyntax(_ text: String) throws(FlagError) -> [GoValue] {
    let mapping = try PortMapping(text)
    if !mapping.address.isEmpty { throw FlagError("hostip is not supported") }
    return mapping.pairs.map { target, published in
      makePortConfig(
        target: UInt64(target), published: UInt64(published), transport: mapping.transport, mode: "ingress")
    }
  }
}

/// A port mapping in the short syntax of `run -p` and `--publish`.
package struct PortMapping {
  package var address = ""
  package var transport: String
  package var targets: ClosedRange<Int>
  /// The published ports, or nil if the engine picks them.
  package var published: ClosedRange<Int>?

  package init(_ text: String) throws(FlagError) {
    var host = ""
    var container = text
    let parts = text.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
    if parts.count == 2 { (host, container) = (parts[0], parts[1]) }
    if parts.count > 2 {
      host = parts[parts.count - 2]
      container = parts[parts.count - 1]
      address = parts.dropLast(2).joined(separator: ":")
      if address.hasPrefix("["), address.hasSuffix("]") { address = String(address.dropFirst().dropLast()) }
      if !address.isEmpty, DualStackIPAddress(address) == nil { throw FlagError("invalid IP address: \(address)") }
    }
    let (port, suffix) = container.splitOnce("/").map { ($0.before, $0.after) } ?? (container, "tcp")
    transport = suffix.isEmpty ? "tcp" : suffix.lowercased()
    if port.isEmpty { throw FlagError("no port specified: \(text)<empty>") }
    guard let targets = Self.parsePortRange(port) else { throw FlagError("invalid containerPort: \(port)") }
    if targets.count > InputLimits.publishedPorts {
      throw FlagError("too many published ports: a lab's limit is \(InputLimits.publishedPorts)")
    }
    self.targets = targets
    if !host.isEmpty {
      guard let range = Self.parsePortRange(host) else { throw FlagError("invalid hostPort: \(host)") }
      published = range
      if range.count != targets.count, targets.count > 1 {
        throw FlagError("invalid ranges specified for container and host Ports: \(port) and \(host)")
      }
    }
    guard ["tcp", "udp", "sctp"].contains(transport) else { throw FlagError("invalid proto: \(suffix)") }
  }

  /// Each container port with the port on which it is published. A published port of 0 lets the engine choose.
  package var pairs: [(target: Int, published: Int)] {
    guard let published else { return targets.map { ($0, 0) } }
    if targets.count == 1 { return published.map { (targets.lowerBound, $0) } }
    return zip(targets, published).map { ($0, $1) }
  }

  private static func parsePortRange(_ text: String) -> ClosedRange<Int>? {
    let (low, high) = text.splitOnce("-").map { ($0.before, $0.after) } ?? (text, text)
    guard let low = UInt16(low), let high = UInt16(high), low <= high else { return nil }
    return Int(low)...Int(high)
  }
}
