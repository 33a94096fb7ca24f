import EngineTypes
import SimBase

/// `docker update`: changes the resource limits and restart policy of containers.
///
/// Source: docker/cli `cli/command/container/update.go`.
enum ContainerUpdateCommand {
  static let command = CLICommand(
    use: "update [OPTIONS] CONTAINER [CONTAINER...]", short: "Update configuration of one or more containers",
    aliases: ["docker container update", "docker update"], arity: .atLeast(1),
    options: [
      CLIOption(
        "blkio-weight", nil, .uint16, shows: "0",
        "Block IO (relative weight), between 10 and 1000, or 0 to disable"),
      CLIOption("cpu-period", nil, .int, "Limit CPU CFS (Completely Fair Scheduler) period"),
      CLIOption("cpu-quota", nil, .int, "Limit CPU CFS (Completely Fair Scheduler) quota"),
      CLIOption("cpu-rt-period", nil, .int, "Limit the CPU real-time period in microseconds"),
      CLIOption("cpu-rt-runtime", nil, .int, "Limit the CPU real-time runtime in microseconds"),
      CLIOption("cpu-shares", "c", .int, "CPU shares (relative weight)"),
      CLIOption("cpus", nil, .cpus, "Number of CPUs"),
      CLIOption("cpuset-cpus", nil, "CPUs in which to allow execution (0-3, 0,1)"),
      CLIOption("cpuset-mems", nil, "MEMs in which to allow execution (0-3, 0,1)"),
      CLIOption("memory", "m", .bytes, "Memory limit"),
      CLIOption("memory-reservation", nil, .bytes, "Memory soft limit"),
      CLIOption(
        "memory-swap", nil, .swapBytes, "Swap limit equal to memory plus swap: -1 to enable unlimited swap"),
      CLIOption("pids-limit", nil, .int, "Tune container pids limit (set -1 for unlimited)"),
      CLIOption("restart", nil, "Restart policy to apply when a container exits"),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    if call.flags.names.isEmpty { throw CLIError("you must provide one or more flags when using this command") }
    let body = try makeUpdateBody(call.flags)
    var warnings: [String] = []
    var failures = CLIErrorCollector()
    for name in call.arguments {
      do throws(CLIError) {
        let answer = try call.session.daemonClient().post("/containers/\(pathEscaped(name))/update", body: body)
        call.session.print(name)
        warnings += (answer["Warnings"].array ?? []).compactMap(\.string)
      } catch {
        failures.record(error)
      }
    }
    for warning in warnings { call.session.print(warning) }
    try failures.throwIfAny()
  }

  private static func makeUpdateBody(_ flags: ParsedFlags) throws(CLIError) -> JSON {
    var config = GoType.structure(containerStructs["container.HostConfig"]).zero
    config["BlkioWeight"] = .uint(flags.uintValue("blkio-weight"))
    for (field, flag) in [("CpusetCpus", "cpuset-cpus"), ("CpusetMems", "cpuset-mems")] {
      config[field] = .string(flags.stringValue(flag))
    }
    for (field, flag) in [
      ("CPUShares", "cpu-shares"), ("CPUPeriod", "cpu-period"), ("CPUQuota", "cpu-quota"),
      ("CPURealtimePeriod", "cpu-rt-period"), ("CPURealtimeRuntime", "cpu-rt-runtime"),
    ] { config[field] = .int(flags.intValue(flag)) }
    for (field, flag) in [("Memory", "memory"), ("MemoryReservation", "memory-reservation")] {
      config[field] = .int(flags.byteSizeValue(flag))
    }
    config["MemorySwap"] = .int(flags.stringValue("memory-swap") == "-1" ? -1 : flags.byteSizeValue("memory-swap"))
    config["NanoCPUs"] = .int((try? parseCPUCount(flags.stringValue("cpus"))) ?? 0)
    if flags.intValue("pids-limit") != 0 { config["PidsLimit"] = .int(flags.intValue("pids-limit")) }
    let policy = try ContainerCreateRequestBuilder.parseRestartPolicy(flags.stringValue("restart"))
    let wanted = Set(Self.fields)
    let fields = (config.json.fields ?? []).filter { wanted.contains($0.key) }
    return .object(fields + [.init("RestartPolicy", policy.json)])
  }

  /// The `HostConfig` resource fields that an update request contains.
  private static let fields = [
    "CpuShares", "Memory", "NanoCpus", "CgroupParent", "BlkioWeight", "BlkioWeightDevice", "BlkioDeviceReadBps",
    "BlkioDeviceWriteBps", "BlkioDeviceReadIOps", "BlkioDeviceWriteIOps", "CpuPeriod", "CpuQuota",
    "CpuRealtimePeriod", "CpuRealtimeRuntime", "CpusetCpus", "CpusetMems", "Devices", "DeviceCgroupRules",
    "DeviceRequests", "MemoryReservation", "MemorySwap", "MemorySwappiness", "OomKillDisable", "PidsLimit", "Ulimits",
    "CpuCount", "CpuPercent", "IOMaximumIOps", "IOMaximumBandwidth",
  ]
}
