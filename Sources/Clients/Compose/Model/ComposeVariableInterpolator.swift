import DockerCLI
import EngineTypes
import SimBase

/// Substitutes variables in every value of a Compose file, and casts strings to the type that the field expects.
///
/// Source: compose-spec/compose-go `interpolation/interpolation.go`, `loader/interpolate.go`.
struct ComposeVariableInterpolator {
  let environment: ComposeProjectVariables
  let notices: WarningPrinter

  /// Returns the value with its variables substituted.
  func interpolate(_ value: JSON, at path: ComposeKeyPath = ComposeKeyPath()) throws(CLIError) -> JSON {
    switch value {
    case .string(let text): return try castToFieldType(try substituteVariables(in: text, at: path), at: path)
    case .array:
      return try value.mapElements { (element) throws(CLIError) in try interpolate(element, at: path.appending("[]")) }
    case .object:
      return try value.mapValues { (key, held) throws(CLIError) in try interpolate(held, at: path.appending(key)) }
    default: return value
    }
  }

  private func substituteVariables(in text: String, at path: ComposeKeyPath) throws(CLIError) -> String {
    if !text.contains("$") { return text }
    do throws(InterpolationError) {
      let template = try VariableSubstitutor(text) { environment[$0] }
      for name in template.unset {
        notices.warn("The \(name.goQuoted) variable is not set. Defaulting to a blank string.")
      }
      return template.value
    } catch {
      guard case .malformed = error else { throw CLIError("error while interpolating \(path): \(error.message)") }
      throw CLIError("invalid interpolation format for \(path).\nYou may need to escape any $ with another $.\n\(text)")
    }
  }

  private static let integerPaths = [
    "cpu_count", "cpu_period", "cpu_quota", "cpu_rt_period", "cpu_rt_runtime", "cpu_shares", "deploy.replicas",
    "deploy.update_config.parallelism", "deploy.rollback_config.parallelism", "deploy.restart_policy.max_attempts",
    "deploy.placement.max_replicas_per_node", "healthcheck.retries", "oom_score_adj", "pids_limit", "ports.[].target",
    "scale", "ulimits.*", "ulimits.*.hard", "ulimits.*.soft",
  ].map { "services.*." + $0 }
  private static let floatPaths = [
    "cpu_percent", "cpus", "deploy.update_config.max_failure_ratio", "deploy.rollback_config.max_failure_ratio",
  ].map { "services.*." + $0 }
  private static let booleanPaths =
    [
      "init", "healthcheck.disable", "oom_kill_disable", "privileged", "read_only", "stdin_open", "tty",
      "volumes.[].read_only", "volumes.[].volume.nocopy",
    ].map { "services.*." + $0 } + [
      "networks.*.external", "networks.*.internal", "networks.*.attachable", "networks.*.enable_ipv4",
      "networks.*.enable_ipv6", "volumes.*.external", "secrets.*.external", "configs.*.external",
    ]

  private func castToFieldType(_ text: String, at path: ComposeKeyPath) throws(CLIError) -> JSON {
    func makeCastError(_ reason: String) -> CLIError {
      CLIError("error while interpolating \(path): failed to cast to expected type: \(reason)")
    }
    if path.parts.count < 3 { return .string(text) }
    if Self.integerPaths.contains(where: path.matches) {
      guard let number = Int64(text) else {
        throw makeCastError("strconv.Atoi: parsing \(text.goQuoted): invalid syntax")
      }
      return .int(number)
    }
    if Self.floatPaths.contains(where: path.matches) {
      guard let number = Double(text) else {
        throw makeCastError("strconv.ParseFloat: parsing \(text.goQuoted): invalid syntax")
      }
      return Int64(exactly: number).map { .int($0) } ?? .double(number)
    }
    guard Self.booleanPaths.contains(where: path.matches) else { return .string(text) }
    let isTrue = ["true", "y", "yes", "on"].contains(text.lowercased())
    if !isTrue, !["false", "n", "no", "off"].contains(text.lowercased()) {
      throw makeCastError("invalid boolean: \(text)")
    }
    if !["true", "false"].contains(text.lowercased()) {
      notices.warn("\(text.goQuoted) for boolean is not supported by YAML 1.2, please use `\(isTrue)`")
    }
    return .bool(isTrue)
  }
}
