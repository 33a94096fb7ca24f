import Engine
import EngineTypes
import SimBase
import SwarmNode
import Workloads

// Checks of container settings that a real engine makes, in addition to those of the simulated engine.

extension JSONObjectDecoder {
  /// Rejects resource limits that Linux does not support, and invalid cpuset lists.
  ///
  /// Source: moby/moby `runconfig/hostconfig_unix.go`, `daemon/daemon_unix.go` (`verifyPlatformContainerResources`),
  /// `pkg/sysinfo/sysinfo_linux.go` (`parseUintList`).
  func validateResourceLimits() throws(JSONDecodingError) {
    for (key, name) in [("IOMaximumBandwidth", "bandwidth"), ("IOMaximumIOps", "IOPs")] where try decodeUInt(key) != 0 {
      throw .malformed("invalid option: QoS maximum \(name) configuration is not supported on linux")
    }
    let period = try decodeInt("CpuRealtimePeriod")
    let runtime = try decodeInt("CpuRealtimeRuntime")
    if period != 0 || runtime != 0 { throw .malformed("kernel does not support CPU real-time scheduler") }
    let shares = try decodeInt("CpuShares")
    if shares < 0 { throw .malformed("invalid CPU shares (\(shares)): value must be a positive integer") }
    for (key, name) in [("CpusetCpus", "cpus"), ("CpusetMems", "mems")] {
      let text = try decodeString(key)
      guard let last = JSONObjectDecoder.highestCPUIndex(inCPUSet: text) else {
        throw .malformed("Invalid value \(text) for cpuset \(name): invalid format: \(text)")
      }
      if last > 8_192 {
        throw .malformed("Invalid value \(text) for cpuset \(name): value of out range, maximum is 8192")
      }
      // Simulated machines have one NUMA memory node.
      if key == "CpusetMems", last > 0 {
        throw .malformed("Requested memory nodes are not available - requested \(text), available: 0")
      }
    }
  }

  /// Returns the highest number in a cpuset list such as `0-2,7`; 0 if the list is empty, nil if it is invalid.
  private static func highestCPUIndex(inCPUSet text: String) -> Int? {
    if text.isEmpty { return 0 }
    var last = 0
    for part in text.split(separator: ",", omittingEmptySubsequences: false) {
      let ends = part.split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false).map { Int($0) }
      guard let low = ends.first ?? nil, let high = ends.last ?? nil, low <= high else { return nil }
      last = max(last, high)
    }
    return last
  }
}

extension ContainerCreateRequest {
  /// Rejects settings that name a missing container, an unknown driver or an invalid security option. Nothing is
  /// checked if the image is missing, because that error is reported first.
  ///
  /// Source: moby/moby `daemon/create.go` (`generateSecurityOpt`), `daemon/daemon_unix.go` (`parseSecurityOpt`),
  /// `daemon/logger/factory.go` (`ValidateLogOpts`), `daemon/graphdriver/overlay2/overlay.go` (`CreateReadWrite`).
  func validateSettings(on engine: Engine) throws(APIError) {
    guard (try? engine.findImage(spec.config.value.image)) != nil else { return }
    let host = spec.host.value
    for mode in [host.ipcMode, host.pidMode] where mode.hasPrefix("container:") {
      let name = String(mode.dropFirst("container:".count))
      if (try? engine.container(.typed(name))) == nil {
        throw APIError(.invalidParameter, "No such container: \(name)")
      }
    }
    if let mode = host.logOptions["mode"], !["", "blocking", "non-blocking"].contains(mode) {
      throw APIError(.invalidParameter, "logger: logging mode not supported: \(mode)")
    }
    if host.logOptions["max-buffer-size"] != nil, host.logOptions["mode"] != "non-blocking" {
      throw APIError(
        .invalidParameter, "logger: max-buffer-size option is only supported with 'mode=non-blocking'")
    }
    for option in host.securityOptions ?? [] {
      if let message = ContainerCreateRequest.validationError(ofSecurityOption: option) {
        throw APIError(.system, message)
      }
    }
    if let (name, _) = storage.first {
      throw APIError(
        .system,
        storage["size"] == nil
          ? "Unknown option \(name)"
          : "--storage-opt is supported only for overlay over xfs with 'pquota' mount option")
    }
    if ["", "local"].contains(host.volumeDriver) { return }
    for bind in host.binds ?? [] where !bind.hasPrefix("/") {
      throw APIError(.noSuchVolumeDriver(host.volumeDriver, volume: String(bind.prefix { $0 != ":" })))
    }
  }

  private static func validationError(ofSecurityOption option: String) -> String? {
    if ["no-new-privileges", "writable-cgroups", "disable"].contains(option) { return nil }
    let separators: [Character] = ["=", ":"]
    guard let mark = separators.first(where: { option.contains($0) }) else {
      return "invalid --security-opt 1: \(option.goQuoted)"
    }
    let name = option.prefix { $0 != mark }
    let value = String(option.dropFirst(name.count + 1))
    switch name {
    case "label", "apparmor", "seccomp": return nil
    case "no-new-privileges", "writable-cgroups":
      return Bool(go: value) == nil ? "invalid --security-opt 2: \(option.goQuoted)" : nil
    default: return "invalid --security-opt 2: \(option.goQuoted)"
    }
  }
}

extension HostConfig {
  /// Returns an error message if the requested limits conflict with the container's current ones.
  ///
  /// Source: moby/moby `container/container_unix.go` (`UpdateContainer`).
  func resourceLimitConflictMessage(forUpdate requested: HostConfig) -> String? {
    if requested.nanoCPUs > 0, cpuPeriod > 0 {
      return "Conflicting options: Nano CPUs cannot be updated as CPU Period has already been set"
    }
    if requested.nanoCPUs > 0, cpuQuota > 0 {
      return "Conflicting options: Nano CPUs cannot be updated as CPU Quota has already been set"
    }
    if requested.cpuPeriod > 0, nanoCPUs > 0 {
      return "Conflicting options: CPU Period cannot be updated as NanoCPUs has already been set"
    }
    if requested.cpuQuota > 0, nanoCPUs > 0 {
      return "Conflicting options: CPU Quota cannot be updated as NanoCPUs has already been set"
    }
    // A container without a limit has none for memory and swap together, which counts as 0.
    if requested.memory != 0, requested.memorySwap == 0, requested.memory > memorySwap {
      return "Memory limit should be smaller than already set memoryswap limit, update the memoryswap at the same time"
    }
    if autoRemove, requested.restartPolicy.name != .no {
      return "Restart policy cannot be updated because AutoRemove is enabled for the container"
    }
    return nil
  }
}
