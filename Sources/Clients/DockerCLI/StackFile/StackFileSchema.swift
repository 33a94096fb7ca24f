/// The schema of stack files in formats 3.0 to 3.13.
///
/// One table covers all versions; `since` gives the minor version that introduced a field.
/// Source: docker/cli `cli/compose/schema/data/config_schema_v3.*.json`, `cli/compose/types/types.go`.
enum StackFileSchema {
  private typealias Key = StackFileFieldSchema

  static let service = StackFileMappingSchema(
    extendsSince: 7,
    [
      Key("build", .build), uniqueStringListField("cap_add"), uniqueStringListField("cap_drop"),
      Key("cgroupns_mode", since: 9),
      Key("cgroup_parent"), Key("command", .command), Key("configs", .references, since: 3), Key("container_name"),
      Key(
        "credential_spec", mappingTypeRejectingUnknownKeys(Key("config", since: 8), Key("file"), Key("registry")),
        since: 3),
      uniqueStringListField("depends_on"), Key("deploy", .record(deploy), rule: StackFileValidationRule(deploy).orNull),
      uniqueStringListField("devices"),
      Key("dns", .textOrTexts, title: "DNS"), Key("dns_search", .textOrTexts), Key("domainname", title: "domainname"),
      Key("entrypoint", .command), Key("environment", .variables), Key("env_file", .textOrTexts),
      Key("expose", .exposed), uniqueStringListField("external_links"), Key("extra_hosts", .hosts), Key("hostname"),
      Key("healthcheck", healthcheck, kept: .always, title: "HealthCheck"), Key("image"),
      Key("init", .truth, kept: .always, since: 7), Key("ipc"), Key("isolation", since: 5, title: "isolation"),
      labels, uniqueStringListField("links"), Key("logging", logging, kept: .always), Key("mac_address"),
      Key("network_mode"),
      Key("networks", .attachments), Key("pid", rule: StackFileValidationRule(.string, .null)), Key("ports", .ports),
      Key("privileged", .truth), Key("read_only", .truth), Key("restart"), Key("secrets", .references, since: 1),
      uniqueStringListField("security_opt"), Key("shm_size", rule: StackFileValidationRule(.number, .string)),
      Key("stdin_open", .truth),
      Key("stop_grace_period", .duration, kept: .always), Key("stop_signal"), Key("sysctls", .labels),
      Key("tmpfs", .textOrTexts), Key("tty", .truth), Key("ulimits", .ulimits), Key("user"),
      Key("oom_score_adj", .signed, kept: .never, since: 13), Key("userns_mode"), Key("volumes", .mounts),
      Key("working_dir"),
    ])

  static let build = StackFileMappingSchema(
    openSince: 11,
    [
      Key("context"), Key("dockerfile"), Key("args", .variables), Key("labels", .labels, since: 3),
      uniqueStringListField("cache_from", sinceMinorVersion: 2), Key("extra_hosts", .hosts, since: 9),
      Key("network", since: 4),
      Key("target", since: 4),
      Key("shm_size", kept: .never, since: 5, rule: StackFileValidationRule(.integer, .string)),
    ])

  static let port = StackFileMappingSchema([
    Key("mode"), Key("target", .unsigned), Key("published", .unsigned), Key("protocol"),
  ])

  static let mount = StackFileMappingSchema(
    required: ["type"],
    [
      Key("type"), Key("source"), Key("target"), Key("read_only", .truth), Key("consistency"),
      Key("bind", mappingTypeIgnoringUnknownKeys(Key("propagation")), kept: .always),
      Key(
        "volume", mappingTypeIgnoringUnknownKeys(Key("nocopy", .truth), Key("subpath", rule: .any, title: "subpath")),
        kept: .always),
      Key(
        "tmpfs",
        mappingTypeIgnoringUnknownKeys(
          Key("size", .signed, rule: StackFileValidationRule(.integer, demand: .notNegative))),
        kept: .always, since: 6),
    ])

  static let reference = StackFileMappingSchema(
    openSince: 0,
    [
      Key("source"), Key("target"), Key("uid", title: "UID"), Key("gid", title: "GID"),
      Key("mode", .unsigned, kept: .always, rule: StackFileValidationRule(.number)),
    ])

  static let attachment = StackFileMappingSchema([
    uniqueStringListField("aliases"), Key("driver_opts", .options, since: 13), Key("ipv4_address"), Key("ipv6_address"),
  ])

  static let ulimit = StackFileMappingSchema(required: ["soft", "hard"], [Key("soft", .signed), Key("hard", .signed)])

  private static let logging = mappingTypeRejectingUnknownKeys(
    Key("driver"),
    Key(
      "options", .options, rule: .mappingRule(keys: .any, valueRule: StackFileValidationRule(.string, .number, .null))))

  private static let healthcheck = mappingTypeRejectingUnknownKeys(
    Key("test", .test), Key("timeout", .duration, kept: .always, rule: healthDuration),
    Key("interval", .duration, kept: .always, rule: healthDuration),
    Key("retries", .unsigned, kept: .always, rule: StackFileValidationRule(.number)),
    Key("start_period", .duration, kept: .always, since: 4), Key("start_interval", .duration, kept: .always, since: 12),
    Key("disable", .truth))
  private static let healthDuration = StackFileValidationRule(for: .duration).replaced(
    beforeMinorVersion: 4, with: StackFileValidationRule(.string))

  // MARK: Deployment

  private static let deploy = StackFileMappingSchema([
    Key("mode"), Key("replicas", .unsigned, kept: .always), labels, Key("update_config", update, kept: .always),
    Key("rollback_config", update, kept: .always, since: 7),
    Key(
      "resources",
      mappingTypeRejectingUnknownKeys(
        Key("limits", limits, kept: .always), Key("reservations", reservations, kept: .always))
    ),
    Key("restart_policy", restart, kept: .always), Key("placement", placement), Key("endpoint_mode", since: 2),
  ])

  private static let update = mappingTypeRejectingUnknownKeys(
    Key("parallelism", .unsigned, kept: .always), Key("delay", .duration), Key("failure_action"),
    Key("monitor", .duration), Key("max_failure_ratio", .fraction),
    Key("order", since: 4, rule: StackFileValidationRule(.string, demand: .word(["start-first", "stop-first"]))))

  private static let cpus = Key("cpus", title: "cpus")
  private static let memory = Key("memory", .size, title: "memory")
  private static let limits = mappingTypeRejectingUnknownKeys(cpus, memory, Key("pids", .signed, since: 9))
  private static let reservations = mappingTypeRejectingUnknownKeys(
    cpus, memory,
    Key(
      "generic_resources",
      .list(mappingTypeRejectingUnknownKeys(Key("discrete_resource_spec", resource, kept: .always))),
      since: 5))
  private static let resource = mappingTypeRejectingUnknownKeys(
    Key("kind", kept: .always), Key("value", .signed, kept: .always, rule: StackFileValidationRule(.number)))

  private static let restart = mappingTypeRejectingUnknownKeys(
    Key("condition"), Key("delay", .duration, kept: .always), Key("max_attempts", .unsigned, kept: .always),
    Key("window", .duration, kept: .always))

  private static let placement = mappingTypeRejectingUnknownKeys(
    Key("constraints", .list(.text)),
    Key("preferences", .list(mappingTypeRejectingUnknownKeys(Key("spread"))), since: 3),
    Key("max_replicas_per_node", .unsigned, since: 8))

  // MARK: Networks, volumes, secrets and configs

  static let network = StackFileMappingSchema(
    extendsSince: 7,
    [
      Key("name", since: 5), Key("driver"), Key("driver_opts", .options),
      Key(
        "ipam",
        mappingTypeRejectingUnknownKeys(
          Key("driver"), Key("config", .list(mappingTypeRejectingUnknownKeys(Key("subnet")))))),
      Key("external", .external),
      Key("internal", .truth), Key("attachable", .truth, since: 2), labels,
    ])

  static let volume = StackFileMappingSchema(
    extendsSince: 7,
    [
      Key("name", since: 4), Key("driver"), Key("driver_opts", .options), Key("external", .external), labels,
      Key("x-cluster-spec", cluster, kept: .always, since: 10),
    ])

  static let secret = makeSecretOrConfigSchema(driverFields: [
    Key("driver", since: 8), Key("driver_opts", .options, since: 8),
  ])
  static let config = makeSecretOrConfigSchema(driverFields: [])

  private static func makeSecretOrConfigSchema(driverFields drivers: [Key]) -> StackFileMappingSchema {
    let common = [
      Key("name", since: 5), Key("file"),
      Key("external", .external, rule: .ruleForExternalField(allowsUnknownKeys: true)),
      labels,
    ]
    return StackFileMappingSchema(extendsSince: 7, common + drivers + [Key("template_driver", since: 8)])
  }

  private static let cluster = mappingTypeIgnoringUnknownKeys(
    Key("group"), Key("access_mode", access, kept: .always),
    Key(
      "accessibility_requirements", mappingTypeIgnoringUnknownKeys(Key("requisite", places), Key("preferred", places)),
      kept: .always),
    Key(
      "capacity_range", mappingTypeIgnoringUnknownKeys(Key("required_bytes", .size), Key("limit_bytes", .size)),
      kept: .always),
    Key("secrets", .list(mappingTypeIgnoringUnknownKeys(Key("key"), Key("secret"))), rule: .any), Key("availability"))
  private static let access = mappingTypeIgnoringUnknownKeys(
    Key("scope"), Key("sharing"),
    Key(
      "mount_volume", mappingTypeIgnoringUnknownKeys(Key("fs_type"), Key("mount_flags", .list(.text))), kept: .always),
    Key("block_volume", mappingTypeIgnoringUnknownKeys(), kept: .always))
  private static let places = StackFileValueType.list(mappingTypeIgnoringUnknownKeys(Key("segments", .labels)))

  // MARK: Helpers

  private static let labels = Key("labels", .labels)

  /// Returns a field that holds a list of unique strings.
  private static func uniqueStringListField(_ key: String, sinceMinorVersion since: Int = 0) -> Key {
    Key(key, .list(.text), since: since, rule: .distinctTexts)
  }

  private static func mappingTypeRejectingUnknownKeys(_ fields: Key...) -> StackFileValueType {
    .record(StackFileMappingSchema(fields))
  }
  private static func mappingTypeIgnoringUnknownKeys(_ fields: Key...) -> StackFileValueType {
    .record(StackFileMappingSchema(openSince: 0, fields))
  }
}
