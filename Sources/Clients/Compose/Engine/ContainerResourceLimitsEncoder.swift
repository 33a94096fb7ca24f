import DockerCLI
import EngineTypes
import SimBase

/// Converts a service's resource limits and privileges into fields of `HostConfig`.
///
/// Source: docker/compose `pkg/compose/create.go` (`getDeployResources`).
struct ContainerResourceLimitsEncoder {
  let service: ComposeService

  var json: JSON {
    var host = JSON.object([])
    for (own, theirs) in Self.plain { if let value = service.json[field: own] { host[field: theirs] = value } }
    for (own, theirs) in Self.sizes {
      if let size = service[own].string.flatMap({ Int64($0) }) { host[field: theirs] = .int(size) }
    }
    if let hosts = service["extra_hosts"].array {
      host[field: "ExtraHosts"] = .array(
        hosts.map { entry in
          let text = entry.string ?? ""
          return .string(text.splitOnce("=").map { "\($0.before):\($0.after)" } ?? text)
        })
    }
    if let processors = service["cpus"].double {
      host[field: "NanoCpus"] = .int(Int64(saturating: processors * 1_000_000_000))
    }
    addResourceLimitsAndReservations(service["deploy"]["resources"], to: &host)
    if let logging = service.json[field: "logging"] {
      host[field: "LogConfig"] = ["Type": .string(logging["driver"].string ?? ""), "Config": logging["options"]]
    }
    let places = service["tmpfs"].stringElements.map { $0.splitOnce(":") ?? ($0, "") }
    if !places.isEmpty { host[field: "Tmpfs"] = .object(places.map { .init($0.0, .string($0.1)) }) }
    if let devices = service["devices"].array {
      host[field: "Devices"] = .array(
        devices.map {
          ["PathOnHost": $0["source"], "PathInContainer": $0["target"], "CgroupPermissions": $0["permissions"]]
        })
    }
    if let limits = service["ulimits"].fields {
      host[field: "Ulimits"] = .array(
        limits.map { limit in
          let (soft, hard) =
            limit.value.int.map { ($0, $0) } ?? (limit.value["soft"].int ?? 0, limit.value["hard"].int ?? 0)
          return ["Name": .string(limit.key), "Hard": .int(hard), "Soft": .int(soft)]
        })
    }
    return host
  }

  private static let plain = [
    ("cap_add", "CapAdd"), ("cap_drop", "CapDrop"), ("init", "Init"), ("ipc", "IpcMode"), ("cgroup", "CgroupnsMode"),
    ("read_only", "ReadonlyRootfs"), ("sysctls", "Sysctls"), ("dns", "Dns"), ("dns_search", "DnsSearch"),
    ("dns_opt", "DnsOptions"), ("security_opt", "SecurityOpt"), ("storage_opt", "StorageOpt"),
    ("userns_mode", "UsernsMode"), ("uts", "UTSMode"), ("privileged", "Privileged"), ("pid", "PidMode"),
    ("isolation", "Isolation"), ("runtime", "Runtime"), ("group_add", "GroupAdd"), ("oom_score_adj", "OomScoreAdj"),
    ("annotations", "Annotations"), ("volumes_from", "VolumesFrom"), ("volume_driver", "VolumeDriver"),
    ("cgroup_parent", "CgroupParent"), ("cpu_count", "CpuCount"), ("cpu_period", "CpuPeriod"),
    ("cpu_quota", "CpuQuota"), ("cpu_shares", "CpuShares"), ("cpuset", "CpusetCpus"), ("pids_limit", "PidsLimit"),
    ("oom_kill_disable", "OomKillDisable"), ("device_cgroup_rules", "DeviceCgroupRules"),
  ]
  private static let sizes = [
    ("mem_limit", "Memory"), ("memswap_limit", "MemorySwap"), ("mem_reservation", "MemoryReservation"),
    ("mem_swappiness", "MemorySwappiness"), ("shm_size", "ShmSize"),
  ]

  private func addResourceLimitsAndReservations(_ resources: JSON, to host: inout JSON) {
    let limits = resources["limits"]
    let reservations = resources["reservations"]
    if let size = limits["memory"].string.flatMap({ Int64($0) }) { host[field: "Memory"] = .int(size) }
    if let size = reservations["memory"].string.flatMap({ Int64($0) }) { host[field: "MemoryReservation"] = .int(size) }
    if let processors = limits["cpus"].double {
      host[field: "NanoCpus"] = .int(Int64(saturating: processors * 1_000_000_000))
    }
    if let count = limits["pids"].int, count > 0 { host[field: "PidsLimit"] = .int(count) }
  }
}
