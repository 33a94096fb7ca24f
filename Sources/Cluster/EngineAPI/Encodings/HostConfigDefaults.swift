import Engine
import EngineTypes
import SimBase
import Workloads

extension JSONWriter {
  /// Writes the fields of a container's `HostConfig`, with `null` wherever real Docker writes it.
  ///
  /// Source: moby/moby `api/types/container/hostconfig.go`.
  mutating func writeHostConfig(_ host: HostConfig, links: [String]) {
    writeNonEmptyArrayOrNull("Binds", strings: host.binds)
    field("ContainerIDFile", host.displayOnly.idFile)
    object("LogConfig") { writer in
      writer.field("Type", host.logDriver)
      writer.field("Config", host.logOptions)
    }
    field("NetworkMode", host.effectiveNetworkMode)
    if let bindings = host.portBindings {
      object("PortBindings") { $0.writePortBindings(bindings) }
    } else {
      writeNullField("PortBindings")
    }
    object("RestartPolicy") { writer in
      writer.field("Name", host.restartPolicy.name.text)
      writer.field("MaximumRetryCount", host.restartPolicy.maximumRetryCount)
    }
    field("AutoRemove", host.autoRemove)
    field("VolumeDriver", host.volumeDriver)
    writeNonEmptyArrayOrNull("VolumesFrom", strings: host.volumesFrom)
    field("ConsoleSize") { $0.array(host.consoleSize) { $0.writeInt(Int64($1)) } }
    writeUnlessEmpty("Annotations", host.displayOnly.annotations)
    writeNonEmptyArrayOrNull("CapAdd", strings: host.capAdd)
    writeNonEmptyArrayOrNull("CapDrop", strings: host.capDrop)
    // Simulated machines use cgroup v2.
    field("CgroupnsMode", host.cgroupnsMode.isEmpty ? "private" : host.cgroupnsMode)
    writeNullableArray("Dns", strings: host.dns)
    writeNullableArray("DnsOptions", strings: host.dnsOptions)
    writeNullableArray("DnsSearch", strings: host.dnsSearch)
    writeNonEmptyArrayOrNull("ExtraHosts", strings: host.extraHosts)
    writeNonEmptyArrayOrNull("GroupAdd", strings: host.groupAdd)
    field("IpcMode", host.ipcMode.isEmpty ? "private" : host.ipcMode)
    field("Cgroup", "")
    writeNonEmptyArrayOrNull("Links", strings: links)
    field("OomScoreAdj", host.oomScoreAdjustment)
    field("PidMode", host.pidMode)
    field("Privileged", host.isPrivileged)
    field("PublishAllPorts", host.publishesAllPorts)
    field("ReadonlyRootfs", host.isReadOnly)
    writeNonEmptyArrayOrNull("SecurityOpt", strings: host.securityOptions)
    writeUnlessEmpty("Tmpfs", host.tmpfs)
    field("UTSMode", host.utsMode)
    field("UsernsMode", host.usernsMode)
    field("ShmSize", host.shmSize == 0 ? 64 << 20 : host.shmSize)
    writeUnlessEmpty("Sysctls", host.sysctls)
    field("Runtime", host.runtime.isEmpty ? "runc" : host.runtime)
    field("Isolation", host.isolation)
    writeResourceLimits(of: host)
    if let mounts = host.mounts, !mounts.isEmpty { writeObjectArray("Mounts", mounts) { $0.writeRequestedMount($1) } }
    writePathsOrNullIfPrivileged(
      "MaskedPaths", paths: host.displayOnly.maskedPaths ?? HostConfigDefaults.maskedPaths, hostConfig: host)
    writePathsOrNullIfPrivileged(
      "ReadonlyPaths", paths: host.displayOnly.readonlyPaths ?? HostConfigDefaults.readonlyPaths, hostConfig: host)
    if let usesInit = host.usesInit { field("Init", usesInit) }
  }

  private mutating func writePathsOrNullIfPrivileged(_ key: StaticString, paths: [String], hostConfig host: HostConfig)
  {
    if host.isPrivileged { writeNullField(key) } else { field(key, paths) }
  }

  private mutating func writeResourceLimits(of host: HostConfig) {
    field("CpuShares", host.cpuShares)
    field("Memory", host.memory)
    field("NanoCpus", host.nanoCPUs)
    field("CgroupParent", host.cgroupParent)
    field("BlkioWeight", 0)
    writeNullableArray("BlkioWeightDevice", strings: host.blockIO.hasWeights ? [] : nil)
    writeDeviceRates("BlkioDeviceReadBps", rates: host.blockIO.readBytes)
    writeDeviceRates("BlkioDeviceWriteBps", rates: host.blockIO.writtenBytes)
    writeDeviceRates("BlkioDeviceReadIOps", rates: host.blockIO.reads)
    writeDeviceRates("BlkioDeviceWriteIOps", rates: host.blockIO.writes)
    field("CpuPeriod", host.cpuPeriod)
    field("CpuQuota", host.cpuQuota)
    field("CpuRealtimePeriod", 0)
    field("CpuRealtimeRuntime", 0)
    field("CpusetCpus", host.cpusetCpus)
    field("CpusetMems", host.cpusetMems)
    writeObjectArrayOrNull("Devices", host.devices) { writer, device in
      writer.field("PathOnHost", device.hostPath)
      writer.field("PathInContainer", device.containerPath)
      writer.field("CgroupPermissions", device.permissions)
    }
    writeNonEmptyArrayOrNull("DeviceCgroupRules", strings: host.deviceRules)
    writeObjectArrayOrNull("DeviceRequests", host.deviceRequests) { writer, request in
      writer.field("Driver", request.driver)
      writer.field("Count", request.count)
      writer.writeNonEmptyArrayOrNull("DeviceIDs", strings: request.deviceIDs)
      writer.field("Capabilities") { writer in
        writer.array(request.capabilities) { writer, all in writer.array(all) { $0.writeString($1) } }
      }
      writer.field("Options", request.options)
    }
    field("MemoryReservation", host.memoryReservation)
    field("MemorySwap", host.memorySwap)
    if let swappiness = host.memorySwappiness {
      field("MemorySwappiness", swappiness)
    } else {
      writeNullField("MemorySwappiness")
    }
    field("OomKillDisable", host.isOOMKillDisabled)
    if let limit = host.pidsLimit { field("PidsLimit", limit) } else { writeNullField("PidsLimit") }
    writeObjectArrayOrNull("Ulimits", host.limits) { writer, limit in
      writer.field("Name", limit.name)
      writer.field("Hard", limit.hard)
      writer.field("Soft", limit.soft)
    }
    for key in HostConfigDefaults.windowsLimits { field(key, 0) }
  }

  /// Writes a string array field as it was given, keeping `null` and an empty array distinct.
  private mutating func writeNullableArray(_ key: StaticString, strings texts: [String]?) {
    if let texts { field(key, texts) } else { writeNullField(key) }
  }

  private mutating func writeDeviceRates(_ key: StaticString, rates: [DeviceRateLimit]?) {
    writeObjectArrayOrNull(key, rates) { writer, device in
      writer.field("Path", device.path)
      writer.field("Rate", device.rate)
    }
  }

  private mutating func writePortBindings(_ bindings: [PortBinding]) {
    let byPort = Dictionary(grouping: bindings, by: \.port.description)
    for text in byPort.keys.sorted() {
      field(named: text) { writer in
        writer.array(byPort[text] ?? []) { writer, binding in
          writer.object { $0.writePortBinding(hostIP: binding.hostAddress, hostPort: binding.hostPort) }
        }
      }
    }
  }

  /// Writes the extra options of a tmpfs mount.
  mutating func writeTmpfsOptions(_ details: AdvancedMountOptions) {
    if details.memoryOptions.isEmpty { return }
    field("Options") { writer in
      writer.array(details.memoryOptions) {
        $0.array($1.split(separator: "=", maxSplits: 1)) { $0.writeString(String($1)) }
      }
    }
  }

  /// Writes a mount as the client requested it.
  private mutating func writeRequestedMount(_ mount: EngineMount) {
    field("Type", mount.kind.text)
    writeUnlessEmpty("Source", mount.source)
    writeUnlessEmpty("Target", mount.target)
    writeIfTrue("ReadOnly", mount.isReadOnly)
    let details = mount.details
    writeUnlessEmpty("Consistency", details.consistency)
    if !mount.propagation.isEmpty || !details.switches.isEmpty {
      object("BindOptions") { writer in
        writer.writeUnlessEmpty("Propagation", mount.propagation)
        for name in details.switches { writer.field(named: name) { $0.writeRaw("true") } }
      }
    }
    if mount.kind == .image, !details.subpath.isEmpty {
      return object("ImageOptions") { $0.field("Subpath", details.subpath) }
    }
    if let size = mount.memorySize {
      object("TmpfsOptions") { writer in
        writer.writeUnlessZero("SizeBytes", size)
        writer.writeUnlessZero("Mode", mount.memoryMode)
        writer.writeTmpfsOptions(details)
      }
    }
    let hasDriver = mount.hasDriverConfig || !mount.driver.isEmpty || !mount.options.isEmpty
    if mount.labels.isEmpty && !hasDriver && !mount.isNoCopy && details.subpath.isEmpty { return }
    object("VolumeOptions") { writer in
      writer.writeIfTrue("NoCopy", mount.isNoCopy)
      writer.writeUnlessEmpty("Labels", mount.labels)
      writer.writeUnlessEmpty("Subpath", details.subpath)
      if !hasDriver { return }
      writer.object("DriverConfig") { writer in
        writer.writeUnlessEmpty("Name", mount.driver)
        writer.writeUnlessEmpty("Options", mount.options)
      }
    }
  }
}

/// The parts of a host configuration that are the same for all containers.
private enum HostConfigDefaults {
  static let windowsLimits: [StaticString] = ["CpuCount", "CpuPercent", "IOMaximumIOps", "IOMaximumBandwidth"]
  static let maskedPaths = [
    "/proc/asound", "/proc/acpi", "/proc/interrupts", "/proc/kcore", "/proc/keys", "/proc/latency_stats",
    "/proc/timer_list", "/proc/timer_stats", "/proc/sched_debug", "/proc/scsi", "/sys/firmware",
    "/sys/devices/virtual/powercap",
  ]
  static let readonlyPaths = ["/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger"]
}
