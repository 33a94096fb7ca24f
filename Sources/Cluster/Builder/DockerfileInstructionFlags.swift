import EngineTypes
import SimBase
import Workloads

/// The parsed `--flags` of a Dockerfile instruction, including those that only BuildKit supports.
///
/// Source: moby/buildkit `frontend/dockerfile/instructions/bflag.go`, `parse.go`.
struct DockerfileInstructionFlags {
  /// All flags, in order.
  private(set) var all: [DockerfileInstruction.NameValuePair] = []
  private(set) var from: String?
  private(set) var owner: String?
  private(set) var platform: String?
  private(set) var health = HealthCheck()
  /// The first BuildKit-only flag that makes the classic builder fail; nil if there is none. Flags that the classic
  /// builder merely ignores, such as `--link`, do not count.
  private(set) var buildKitOnly: String?

  /// The type of a flag's value.
  private enum ValueKind {
    case text, list, flag
  }

  init(_ line: TokenizedInstruction) throws(DockerfileError) {
    // These instructions ignore their flags.
    if ["ARG", "STOPSIGNAL"].contains(line.name) { return }
    if line.name == "HEALTHCHECK", line.arguments.first?.uppercased() == "NONE" { return }
    let known = DockerfileInstructionFlags.known[line.name] ?? [:]
    var used: Set<String> = []
    for flag in line.flags {
      let written = String(flag.prefix { $0 != "=" })
      let name = String(written.dropFirst(2))
      let value = written.count == flag.count ? nil : String(flag.dropFirst(written.count + 1))
      guard let form = known[name] else {
        let hint = DockerfileError.spellingHint(for: name, among: known.keys)
        throw DockerfileError("unknown flag: \(written)\(hint)")
      }
      if !used.insert(name).inserted, form != .list {
        throw DockerfileError("duplicate flag specified: \(written)")
      }
      if value == nil && form != .flag || value == "" && form == .flag {
        throw DockerfileError("missing a value on flag: \(written)")
      }
      if form == .flag, let value, !["true", "false"].contains(value.lowercased()) {
        throw DockerfileError("expecting boolean value for flag \(written), not: \(value)")
      }
      all.append(DockerfileInstruction.NameValuePair(name: name, value: value ?? "true"))
      try addFlag(named: name, value: value ?? "true", of: line)
    }
  }

  private mutating func addFlag(named name: String, value: String, of line: TokenizedInstruction)
    throws(DockerfileError)
  {
    switch name {
    case "from": from = value
    case "chown": owner = value
    case "platform": platform = value
    case "interval": health.interval = try parseDuration(value, flagName: name)
    case "timeout": health.timeout = try parseDuration(value, flagName: name)
    case "start-period": health.startPeriod = try parseDuration(value, flagName: name)
    case "start-interval": health.startInterval = try parseDuration(value, flagName: name)
    case "retries":
      if value.isEmpty { return }
      guard let count = Int(value) else {
        throw DockerfileError("strconv.ParseInt: parsing \(value.goQuoted): invalid syntax")
      }
      if Int32(exactly: count) == nil {
        throw DockerfileError("strconv.ParseInt: parsing \(value.goQuoted): value out of range")
      }
      if count < 0 { throw DockerfileError("--retries cannot be negative (\(count))") }
      health.retries = count
    default: if line.name == "RUN" || name == "chmod" && !value.isEmpty { buildKitOnly = buildKitOnly ?? name }
    }
  }

  private func parseDuration(_ text: String, flagName name: String) throws(DockerfileError) -> Duration {
    if text.isEmpty { return .zero }
    guard let duration = Duration(go: text) else { throw DockerfileError(Duration.goParseErrorMessage(for: text)) }
    if duration != .zero, duration < .milliseconds(1) {
      throw DockerfileError("Interval \(name.goQuoted) cannot be less than 1ms")
    }
    return duration
  }

  private static let known: SortedMap<String, SortedMap<String, ValueKind>> = [
    "ADD": [
      "chown": .text, "chmod": .text, "link": .flag, "keep-git-dir": .flag, "checksum": .text, "unpack": .flag,
      "exclude": .list,
    ],
    "COPY": ["from": .text, "chown": .text, "chmod": .text, "link": .flag, "exclude": .list, "parents": .flag],
    "FROM": ["platform": .text],
    "RUN": ["device": .list, "mount": .list, "network": .text],
    "HEALTHCHECK": [
      "interval": .text, "timeout": .text, "start-period": .text, "start-interval": .text, "retries": .text,
    ],
  ]
}
