/// Every field of the specs that a plan can change. A test compares the lists with the Engine API's types.
///
/// Source: docker/cli `cli/compose/convert`, for the names.
extension SpecField {
  /// Returns the fields of a kind of object, such as `service`.
  static func all(ofKind kind: String) -> [SpecField] {
    switch kind {
    case "service": service
    case "node": node
    case "network": network
    case "secret", "config": secretOrConfig
    case "swarm": swarm
    default: []
    }
  }

  private static let plain: Shape = .value(.plain)
  private static let duration: Shape = .value(.duration)
  private static let texts: Shape = .set(.plain)

  // MARK: Services

  private static let service: [SpecField] =
    container.map { $0.nested(in: "TaskTemplate.ContainerSpec") } + task.map { $0.nested(in: "TaskTemplate") }
    + serviceLevel + update.map { $0.nested(in: "UpdateConfig", named: "deploy.update_config.") }
    + update.map { $0.nested(in: "RollbackConfig", named: "deploy.rollback_config.") }

  private static let container: [SpecField] = [
    SpecField("Image", "image", .value(.image), .byRule(.image)),
    SpecField("Command", "entrypoint", .value(.words), .byRule(.command)),
    SpecField("Args", "command", .value(.words), .byRule(.command)),
    SpecField("Env", "environment", .variables, .byRule(.variable)),
    SpecField("Dir", "working_dir", plain, .byRule(.command)),
    SpecField("User", "user", plain, .byRule(.user)),
    SpecField("Groups", "group_add", texts, .byRule(.group)),
    SpecField("Hostname", "hostname", plain, .byRule(.input)),
    SpecField("Labels", "labels", .map, .byRule(.label)),
    SpecField("Init", "init", plain, .byRule(.input)),
    SpecField("TTY", "tty", plain, .byRule(.grant)),
    SpecField("OpenStdin", "stdin_open", plain, .byRule(.grant)),
    SpecField("ReadOnly", "read_only", plain, .byRule(.readOnly)),
    SpecField("StopSignal", "stop_signal", plain, .byRule(.input)),
    SpecField("StopGracePeriod", "stop_grace_period", duration, .simulated, default: "10000000000"),
    SpecField("Healthcheck.Test", "healthcheck.test", .value(.words), .byRule(.healthTest)),
    SpecField("Healthcheck.Interval", "healthcheck.interval", duration, .byRule(.healthTiming)),
    SpecField("Healthcheck.Timeout", "healthcheck.timeout", duration, .byRule(.healthTiming)),
    SpecField("Healthcheck.Retries", "healthcheck.retries", plain, .byRule(.healthTiming)),
    SpecField("Healthcheck.StartPeriod", "healthcheck.start_period", duration, .byRule(.healthTiming)),
    SpecField("Healthcheck.StartInterval", "healthcheck.start_interval", duration, .simulated),
    SpecField("Mounts", "volumes", .entries(.mount, mount), .byRule(.mount)),
    SpecField("Secrets", "secrets", .entries(.secret, file(ofKind: "Secret")), .byRule(.file)),
    SpecField("Configs", "configs", .entries(.config, file(ofKind: "Config") + [runtimeConfig]), .byRule(.file)),
    SpecField("Hosts", "extra_hosts", .set(.hostEntry), .byRule(.extraHost)),
    SpecField("DNSConfig.Nameservers", "dns", texts, .byRule(.nameServer)),
    SpecField("DNSConfig.Search", "dns_search", texts, .byRule(.grant)),
    SpecField("DNSConfig.Options", "dns_opt", texts, .byRule(.input)),
    SpecField("CapabilityAdd", "cap_add", texts, .byRule(.grant)),
    SpecField("CapabilityDrop", "cap_drop", texts, .byRule(.droppedCapability)),
    SpecField("Sysctls", "sysctls", .map, .byRule(.sysctl)),
    SpecField("Ulimits", "ulimits", .entries(.ulimit, ulimit), .byRule(.ulimit)),
    SpecField("OomScoreAdj", "oom_score_adj", plain, .simulated),
    SpecField("Isolation", "isolation", plain, .simulated, default: "default"),
    SpecField("Privileges.CredentialSpec", "credential_spec", .value(.joined("")), .byRule(.opaque)),
    SpecField("Privileges.SELinuxContext", "security_opt.label", .value(.joined(":")), .byRule(.opaque)),
    SpecField("Privileges.Seccomp", "security_opt.seccomp", .value(.joined(":")), .byRule(.opaque), default: "default"),
    SpecField("Privileges.AppArmor.Mode", "security_opt.apparmor", plain, .byRule(.opaque), default: "default"),
    SpecField("Privileges.NoNewPrivileges", "security_opt.no-new-privileges", plain, .byRule(.opaque)),
  ]

  private static let mount: [SpecField] = [
    SpecField("Type", "type", plain, .byRule(.mountedData)),
    SpecField("Source", "source", plain, .byRule(.mountedData)),
    SpecField("Target", "target", plain, .simulated),
    SpecField("ReadOnly", "read_only", plain, .byRule(.readOnly)),
    SpecField("Consistency", "consistency", plain, .inert),
    SpecField("BindOptions.Propagation", "bind.propagation", plain, .byRule(.opaque), default: "rprivate"),
    SpecField("BindOptions.NonRecursive", "bind.non_recursive", plain, .byRule(.input)),
    SpecField("BindOptions.CreateMountpoint", "bind.create_host_path", plain, .perNode),
    SpecField("BindOptions.ReadOnlyNonRecursive", "bind.read_only_non_recursive", plain, .inert),
    SpecField("BindOptions.ReadOnlyForceRecursive", "bind.read_only_force_recursive", plain, .byRule(.opaque)),
    SpecField("VolumeOptions.NoCopy", "volume.nocopy", plain, .byRule(.input)),
    SpecField("VolumeOptions.Subpath", "volume.subpath", plain, .byRule(.opaque)),
    SpecField("VolumeOptions.Labels", "volume.labels", .map, .inert),
    SpecField("VolumeOptions.DriverConfig.Name", "volume.driver", plain, .perNode, default: "local"),
    SpecField("VolumeOptions.DriverConfig.Options", "volume.driver_opts", .map, .perNode),
    SpecField("TmpfsOptions.SizeBytes", "tmpfs.size", .value(.bytes), .byRule(.input)),
    SpecField("TmpfsOptions.Mode", "tmpfs.mode", .value(.fileMode), .byRule(.input)),
    SpecField("TmpfsOptions.Options", "tmpfs.options", .set(.joined("=")), .byRule(.input)),
    SpecField("ImageOptions.Subpath", "image.subpath", plain, .byRule(.opaque)),
    SpecField("ClusterOptions", "cluster", .value(.keyword("true")), .inert),
  ]

  private static func file(ofKind kind: String) -> [SpecField] {
    [
      SpecField(kind + "Name", "source", plain, .byRule(.fileContent)),
      SpecField("File.Name", "target", plain, .simulated),
      SpecField("File.UID", "uid", plain, .byRule(.filePermission), default: "0"),
      SpecField("File.GID", "gid", plain, .byRule(.filePermission), default: "0"),
      SpecField("File.Mode", "mode", .value(.fileMode), .byRule(.filePermission), default: String(0o444)),
    ]
  }

  private static let runtimeConfig: SpecField = SpecField("Runtime", "runtime", .value(.keyword("true")), .inert)

  private static let ulimit: [SpecField] = [
    SpecField("Name", "name", plain, .simulated),
    SpecField("Soft", "soft", plain, .byRule(.ulimit)),
    SpecField("Hard", "hard", plain, .byRule(.ulimit)),
  ]

  private static let task: [SpecField] = [
    SpecField("Networks", "networks", .entries(.network, attachment), .byRule(.network)),
    SpecField("LogDriver.Name", "logging.driver", plain, .perNode),
    SpecField("LogDriver.Options", "logging.options", .map, .perNode),
    SpecField("Resources.Limits.NanoCPUs", "deploy.resources.limits.cpus", .value(.cpus), .byRule(.cpuLimit)),
    SpecField("Resources.Limits.MemoryBytes", "deploy.resources.limits.memory", .value(.bytes), .byRule(.memoryLimit)),
    SpecField("Resources.Limits.Pids", "deploy.resources.limits.pids", plain, .byRule(.processLimit)),
    SpecField("Resources.Reservations.NanoCPUs", "deploy.resources.reservations.cpus", .value(.cpus), .simulated),
    SpecField("Resources.Reservations.MemoryBytes", "deploy.resources.reservations.memory", .value(.bytes), .simulated),
    SpecField(
      "Resources.Reservations.GenericResources", "deploy.resources.reservations.generic_resources", .set(.joined("=")),
      .simulated),
    SpecField("Resources.SwapBytes", "memory-swap", .value(.bytes), .byRule(.input)),
    SpecField("Resources.MemorySwappiness", "memory-swappiness", plain, .byRule(.input), default: "-1"),
    SpecField("RestartPolicy.Condition", "deploy.restart_policy.condition", plain, .simulated, default: "any"),
    SpecField("RestartPolicy.Delay", "deploy.restart_policy.delay", duration, .simulated, default: "5000000000"),
    SpecField("RestartPolicy.MaxAttempts", "deploy.restart_policy.max_attempts", plain, .simulated),
    SpecField("RestartPolicy.Window", "deploy.restart_policy.window", duration, .simulated),
    SpecField("Placement.Constraints", "deploy.placement.constraints", texts, .simulated),
    SpecField("Placement.Preferences", "deploy.placement.preferences", .set(.joined("")), .simulated),
    SpecField("Placement.MaxReplicas", "deploy.placement.max_replicas_per_node", plain, .simulated),
    SpecField("Placement.Platforms", "platforms", .set(.joined("/")), .simulated),
    SpecField("ForceUpdate", "force", plain, .simulated, default: "0"),
    SpecField("Runtime", "runtime", plain, .simulated, default: "container"),
  ]

  private static let attachment: [SpecField] = [
    SpecField("Target", "name", plain, .simulated),
    SpecField("Aliases", "aliases", texts, .byRule(.alias)),
    SpecField("DriverOpts", "driver_opts", .map, .byRule(.opaque)),
  ]

  private static let serviceLevel: [SpecField] = [
    SpecField("Name", "name", plain, .simulated),
    SpecField("Networks", "networks (deprecated form)", .entries(.network, attachment), .byRule(.network)),
    SpecField("EndpointSpec.Ports", "ports", .entries(.port, port), .byRule(.port)),
    SpecField("EndpointSpec.Mode", "deploy.endpoint_mode", plain, .byRule(.input), default: "vip"),
    SpecField("Labels", "deploy.labels", .map, .byRule(.label)),
    SpecField("Mode.Replicated.Replicas", "deploy.replicas", plain, .simulated, default: "1"),
    SpecField("Mode.Global", "deploy.mode", .value(.keyword("global")), .simulated),
    SpecField("Mode.GlobalJob", "deploy.mode", .value(.keyword("global-job")), .simulated),
    SpecField("Mode.ReplicatedJob", "deploy.mode", .value(.keyword("replicated-job")), .simulated),
    SpecField("Mode.ReplicatedJob.TotalCompletions", "deploy.replicas", plain, .simulated, default: "1"),
    SpecField("Mode.ReplicatedJob.MaxConcurrent", "max-concurrent", plain, .simulated, default: "1"),
  ]

  private static let port: [SpecField] = [
    SpecField("PublishedPort", "published", plain, .simulated),
    SpecField("TargetPort", "target", plain, .byRule(.port)),
    SpecField("Protocol", "protocol", plain, .simulated, default: "tcp"),
    SpecField("PublishMode", "mode", plain, .byRule(.hostPort), default: "ingress"),
    SpecField("Name", "name", plain, .inert),
  ]

  private static let update: [SpecField] = [
    SpecField("Parallelism", "parallelism", plain, .simulated, default: "1"),
    SpecField("Delay", "delay", duration, .simulated),
    SpecField("FailureAction", "failure_action", plain, .simulated, default: "pause"),
    SpecField("Monitor", "monitor", duration, .simulated, default: "5000000000"),
    SpecField("MaxFailureRatio", "max_failure_ratio", plain, .simulated),
    SpecField("Order", "order", plain, .simulated, default: "stop-first"),
  ]

  // MARK: Other objects

  private static let node: [SpecField] = [
    SpecField("Name", "name", plain, .inert),
    SpecField("Availability", "availability", plain, .simulated),
    SpecField("Role", "role", plain, .simulated),
    SpecField("Labels", "labels", .map, .simulated),
  ]

  /// A network cannot be updated, so its fields appear only when it is created.
  private static let network: [SpecField] = [
    SpecField("Name", "name", plain, .simulated),
    SpecField("Labels", "labels", .map, .inert),
    SpecField("Scope", "scope", plain, .simulated, default: "swarm"),
    SpecField("DriverConfiguration.Name", "driver", plain, .byRule(.networkDriver), default: "overlay"),
    SpecField("DriverConfiguration.Options", "driver_opts", .map, .byRule(.networkDriver)),
    SpecField("ConfigFrom.Network", "config-from", plain, .byRule(.networkDriver)),
    SpecField("IPv6Enabled", "enable_ipv6", plain, .byRule(.networkDriver)),
    SpecField("Internal", "internal", plain, .simulated),
    SpecField("Attachable", "attachable", plain, .simulated),
    SpecField("Ingress", "ingress", plain, .simulated),
    SpecField("IPAMOptions.Driver.Name", "ipam.driver", plain, .byRule(.networkDriver), default: "default"),
    SpecField("IPAMOptions.Driver.Options", "ipam.options", .map, .byRule(.networkDriver)),
    SpecField("IPAMOptions.Configs", "ipam.config", .entries(.subnet, subnet), .simulated),
  ]

  private static let subnet: [SpecField] = [
    SpecField("Subnet", "name", plain, .simulated),
    SpecField("Range", "ip_range", plain, .simulated),
    SpecField("Gateway", "gateway", plain, .simulated),
  ]

  private static let secretOrConfig: [SpecField] = [
    SpecField("Name", "name", plain, .simulated),
    SpecField("Labels", "labels", .map, .inert),
    SpecField("Driver.Name", "driver", plain, .byRule(.opaque)),
    SpecField("Driver.Options", "driver_opts", .map, .byRule(.input)),
    SpecField("Templating.Name", "template_driver", plain, .simulated),
    SpecField("Templating.Options", "template_options", .map, .inert),
  ]

  private static let swarm: [SpecField] = [
    SpecField("Name", "name", plain, .inert),
    SpecField("Labels", "labels", .map, .inert),
    SpecField("Orchestration.TaskHistoryRetentionLimit", "task-history-limit", plain, .simulated, default: "5"),
    SpecField("Raft.SnapshotInterval", "snapshot-interval", plain, .simulated),
    SpecField("Raft.KeepOldSnapshots", "max-snapshots", plain, .inert, default: "0"),
    SpecField("Raft.LogEntriesForSlowFollowers", "log-entries-for-slow-followers", plain, .simulated),
    SpecField("Raft.ElectionTick", "election-tick", plain, .inert),
    SpecField("Raft.HeartbeatTick", "heartbeat-tick", plain, .inert),
    SpecField("Dispatcher.HeartbeatPeriod", "dispatcher-heartbeat", duration, .byRule(.heartbeat)),
    SpecField("CAConfig.NodeCertExpiry", "cert-expiry", duration, .simulated),
    SpecField("CAConfig.ExternalCAs", "external-ca", .set(.joined(",")), .byRule(.opaque)),
    SpecField("CAConfig.ForceRotate", "rotate", plain, .simulated),
    SpecField("TaskDefaults.LogDriver.Name", "log-driver", plain, .byRule(.opaque)),
    SpecField("TaskDefaults.LogDriver.Options", "log-opt", .map, .byRule(.opaque)),
    SpecField("EncryptionConfig.AutoLockManagers", "autolock", plain, .simulated, default: "false"),
  ]
}
