import Shell
import SimBase

/// Validation of a container's host config.
extension HostConfig {
  /// The highest CPU number in `cpusetCpus`.
  var lastProcessor: Int? {
    cpusetCpus.split(whereSeparator: { ",-".contains($0) }).compactMap { Int($0) }.max()
  }

  /// The error for the first invalid namespace mode, if any.
  var namespaceError: EngineError.ConfigError? {
    let modes: [(kind: String, mode: String, known: [String], canShare: Bool)] = [
      ("IPC", ipcMode, ["", "none", "private", "shareable", "host"], true),
      ("PID", pidMode, ["", "host"], true),
      ("UTS", utsMode, ["", "host"], false),
      ("cgroup namespace", cgroupnsMode, ["", "private", "host"], false),
    ]
    for (kind, mode, known, canShare) in modes
    where !known.contains(mode) && !(canShare && mode.hasPrefix("container:")) {
      return .namespaceMode(kind: kind, mode)
    }
    return nil
  }

  /// The error message for resource limits that conflict or are out of range, if any.
  ///
  /// Source: moby/moby `daemon/daemon_unix.go` (`verifyPlatformContainerResources`).
  var limitError: String? {
    if portBindings?.count ?? 0 > InputLimits.publishedPorts {
      return "too many published ports: a lab's limit is \(InputLimits.publishedPorts)"
    }
    if memory == 0 && memorySwap > 0 {
      return "You should always set the Memory limit when using Memoryswap limit, see usage"
    }
    if let swappiness = memorySwappiness, !(-1...100).contains(swappiness) {
      return "Invalid value: \(swappiness), valid memory swappiness range is 0-100"
    }
    if memoryReservation > 0 && memoryReservation < 6 << 20 { return "Minimum memory reservation allowed is 6MB" }
    if memory > 0 && memoryReservation > memory {
      return "Minimum memory limit can not be less than memory reservation limit, see usage"
    }
    if nanoCPUs > 0 && cpuPeriod > 0 { return "Conflicting options: Nano CPUs and CPU Period cannot both be set" }
    if nanoCPUs > 0 && cpuQuota > 0 { return "Conflicting options: Nano CPUs and CPU Quota cannot both be set" }
    if cpuPeriod != 0 && !(1_000...1_000_000).contains(cpuPeriod) {
      return "CPU cfs period can not be less than 1ms (i.e. 1000) or larger than 1s (i.e. 1000000)"
    }
    if cpuQuota > 0 && cpuQuota < 1_000 { return "CPU cfs quota can not be less than 1ms (i.e. 1000)" }
    return nil
  }

  /// The error for the first unknown capability, if any.
  ///
  /// Source: moby/moby `daemon/container.go` (`validateCapabilities`), `daemon/pkg/oci/caps/utils.go`.
  var capabilityError: EngineError.ConfigError? {
    for (list, names) in [("CapAdd", capAdd), ("CapDrop", capDrop)] {
      for name in names ?? [] where LinuxCapabilities(named: name) == nil {
        let upper = name.uppercased()
        return .unknownCapability(list: list, upper.hasPrefix("CAP_") ? upper : "CAP_" + upper)
      }
    }
    return nil
  }

  /// The first sysctl that is not namespaced and so would affect the whole host, if any.
  ///
  /// Source: opencontainers/runc `libcontainer/configs/validate/validator.go` (`sysctl`).
  var sharedSysctl: String? {
    for (name, _) in sysctls {
      let isOfIPC = name.hasPrefix("fs.mqueue.") || HostConfig.messageSysctls.contains(name)
      if !isOfIPC && !name.hasPrefix("net.") && name != "kernel.domainname" { return name }
    }
    return nil
  }

  private static let messageSysctls: Set<String> = [
    "kernel.msgmax", "kernel.msgmnb", "kernel.msgmni", "kernel.sem", "kernel.shm_rmid_forced", "kernel.shmall",
    "kernel.shmmax", "kernel.shmmni",
  ]
}
