import SimBase

/// The flags of `service create` and `service update`.
///
/// Source: docker/cli `cli/command/service/opts.go` (`addServiceFlags`), `create.go`, `update.go`.
enum ServiceCreateAndUpdateFlags {
  /// Returns the flags common to `service create` and `service update`. Only the help of `create` shows default values,
  /// because `update` leaves a setting unchanged if its flag is absent.
  static func sharedOptions(showsDefaults statesDefaults: Bool) -> [CLIOption] {
    func appendingDefaultToHelpText(_ usage: String, _ defaultValue: String) -> String {
      statesDefaults ? "\(usage) (default \(defaultValue))" : usage
    }
    return [
      SharedCLIFlags.detach, SharedCLIFlags.quietProgress,
      CLIOption("workdir", "w", "Working directory inside the container"),
      CLIOption("user", "u", "Username or UID (format: <name|uid>[:<group|gid>])"),
      CLIOption(
        "credential-spec", nil, .credentialSpec, "Credential spec for managed service account (Windows only)"),
      CLIOption("hostname", nil, "Container hostname"),
      CLIOption("entrypoint", nil, .commandLine, "Overwrite the default ENTRYPOINT of the image"),
      CLIOption("cap-add", nil, .list, "Add Linux capabilities"),
      CLIOption("cap-drop", nil, .list, "Drop Linux capabilities"),
      CLIOption("limit-cpu", nil, .cpus, "Limit CPUs"), CLIOption("limit-memory", nil, .bytes, "Limit Memory"),
      CLIOption("reserve-cpu", nil, .cpus, "Reserve CPUs"), CLIOption("reserve-memory", nil, .bytes, "Reserve Memory"),
      CLIOption(
        "limit-pids", nil, .int, default: "0", "Limit maximum number of processes (default 0 = unlimited)"),
      CLIOption("memory-swap", nil, .swapBytes, "Swap Bytes (-1 for unlimited)").since(apiVersion: "1.52"),
      CLIOption("memory-swappiness", nil, .int, default: "-1", "Tune memory swappiness (0-100), -1 to reset to default")
        .since(apiVersion: "1.52"),
      CLIOption(
        "stop-grace-period", nil, .duration,
        appendingDefaultToHelpText("Time to wait before force killing a container (ns|us|ms|s|m|h)", "10s")),
      CLIOption("replicas", nil, .uint, "Number of tasks"),
      CLIOption(
        "max-concurrent", nil, .uint, "Number of job tasks to run concurrently (default equal to --replicas)"),
      CLIOption(
        "replicas-max-per-node", nil, .uint, "Maximum number of tasks per node (default 0 = unlimited)"),
      CLIOption("stop-signal", nil, "Signal to stop the container"),
      CLIOption("tty", "t", .bool, "Allocate a pseudo-TTY"),
      CLIOption("read-only", nil, .bool, "Mount the container's root filesystem as read only"),
      CLIOption("init", nil, .bool, "Use an init inside each service container to forward signals and reap processes"),
      CLIOption("isolation", nil, "Service container isolation mode"),
      CLIOption("oom-score-adj", nil, .int, "Tune host's OOM preferences (-1000 to 1000) "),
      CLIOption("with-registry-auth", nil, .bool, "Send registry authentication details to swarm agents"),
      CLIOption(
        "no-resolve-image", nil, .bool,
        "Do not query the registry to resolve image digest and supported platforms"),
      CLIOption("log-driver", nil, "Logging driver for service"),
      CLIOption("log-opt", nil, .list, "Logging driver options"),
      CLIOption(
        "endpoint-mode", nil, default: "", appendingDefaultToHelpText("Endpoint mode (vip or dnsrr)", "\"vip\"")),
    ] + restartPolicyOptions(formatUsage: appendingDefaultToHelpText)
      + rollingUpdateOptions(flagPrefix: "update", operationName: "update", formatUsage: appendingDefaultToHelpText)
      + rollingUpdateOptions(flagPrefix: "rollback", operationName: "rollback", formatUsage: appendingDefaultToHelpText)
      + health
  }

  private static func restartPolicyOptions(formatUsage text: (String, String) -> String) -> [CLIOption] {
    [
      CLIOption(
        "restart-condition", nil, text("Restart when condition is met (\"none\", \"on-failure\", \"any\")", "\"any\"")),
      CLIOption(
        "restart-delay", nil, .duration,
        text("Delay between restart attempts (ns|us|ms|s|m|h)", "5s")),
      CLIOption("restart-max-attempts", nil, .uint, "Maximum number of restarts before giving up"),
      CLIOption(
        "restart-window", nil, .duration, "Window used to evaluate the restart policy (ns|us|ms|s|m|h)"),
    ]
  }

  private static func rollingUpdateOptions(
    flagPrefix prefix: String, operationName: String, formatUsage text: (String, String) -> String
  )
    -> [CLIOption]
  {
    let isUpdate = prefix == "update"
    let actions = isUpdate ? "(\"pause\", \"continue\", \"rollback\")" : "(\"pause\", \"continue\")"
    let verb = isUpdate ? "updated" : "rolled back"
    return [
      CLIOption(
        prefix + "-parallelism", nil, .uint,
        text(
          "Maximum number of tasks \(verb) simultaneously (0 to \(isUpdate ? "update" : "roll back") all at once)", "1")
      ),
      CLIOption(
        prefix + "-delay", nil, .duration,
        text("Delay between \(isUpdate ? "updates" : "task rollbacks") (ns|us|ms|s|m|h)", "0s")),
      CLIOption(
        prefix + "-monitor", nil, .duration,
        text("Duration after each task \(operationName) to monitor for failure (ns|us|ms|s|m|h)", "5s")),
      CLIOption(prefix + "-failure-action", nil, text("Action on \(operationName) failure \(actions)", "\"pause\"")),
      CLIOption(
        prefix + "-max-failure-ratio", nil, .float,
        text("Failure rate to tolerate during \(isUpdate ? "an" : "a") \(operationName)", "0")),
      CLIOption(
        prefix + "-order", nil,
        text("\(isUpdate ? "Update" : "Rollback") order (\"start-first\", \"stop-first\")", "\"stop-first\"")),
    ]
  }

  private static let health: [CLIOption] = [
    CLIOption("health-cmd", nil, "Command to run to check health"),
    CLIOption("health-interval", nil, .positiveDuration, "Time between running the check (ms|s|m|h)"),
    CLIOption("health-timeout", nil, .positiveDuration, "Maximum time to allow one check to run (ms|s|m|h)"),
    CLIOption("health-retries", nil, .int, "Consecutive failures needed to report unhealthy"),
    CLIOption(
      "health-start-period", nil, .positiveDuration,
      "Start period for the container to initialize before counting retries towards unstable (ms|s|m|h)"),
    CLIOption(
      "health-start-interval", nil, .positiveDuration,
      "Time between running the check during the start period (ms|s|m|h)"),
    CLIOption("no-healthcheck", nil, .bool, "Disable any container-specified HEALTHCHECK"),
  ]

  static let create: [CLIOption] = [
    CLIOption(
      "mode", nil, default: "replicated",
      "Service mode (\"replicated\", \"global\", \"replicated-job\", \"global-job\")"),
    CLIOption("name", nil, "Service name"), CLIOption("label", "l", .labels, "Service labels"),
    CLIOption("container-label", nil, .labels, "Container labels"),
    CLIOption("env", "e", .variables, "Set environment variables"),
    CLIOption("env-file", nil, .list, "Read in a file of environment variables"),
    CLIOption("mount", nil, MountFlagParser.kind, "Attach a filesystem mount to the service"),
    CLIOption("constraint", nil, .list, "Placement constraints"),
    CLIOption("placement-pref", nil, .placementPreference, "Add a placement preference"),
    CLIOption("network", nil, NetworkFlagValue.kind, "Network attachments"),
    CLIOption("secret", nil, SecretOrConfigFlagValue.secret, "Specify secrets to expose to the service"),
    CLIOption("config", nil, SecretOrConfigFlagValue.config, "Specify configurations to expose to the service"),
    CLIOption("publish", "p", PublishFlagParser.kind, "Publish a port as a node port"),
    CLIOption("group", nil, .list, "Set one or more supplementary user groups for the container"),
    CLIOption("dns", nil, .addresses, "Set custom DNS servers"), CLIOption("dns-option", nil, .list, "Set DNS options"),
    CLIOption("dns-search", nil, .searchDomains, "Set custom DNS search domains"),
    CLIOption("host", nil, .hosts, "Set one or more custom host-to-IP mappings (host:ip)"),
    CLIOption("generic-resource", nil, .genericResources, "User defined resources"),
    CLIOption("sysctl", nil, .list, "Sysctl options"), CLIOption("ulimit", nil, .ulimit, shows: "[]", "Ulimit options"),
  ]

  static let update: [CLIOption] = [
    CLIOption("image", nil, "Service image tag"), CLIOption("args", nil, .commandLine, "Service command args"),
    CLIOption("rollback", nil, .bool, "Rollback to previous specification"),
    CLIOption("force", nil, .bool, "Force update even if no changes require it"),
    CLIOption("label-add", nil, .labels, "Add or update a service label"),
    CLIOption("label-rm", nil, .list, "Remove a label by its key"),
    CLIOption("container-label-add", nil, .labels, "Add or update a container label"),
    CLIOption("container-label-rm", nil, .list, "Remove a container label by its key"),
    CLIOption("env-add", nil, .variables, "Add or update an environment variable"),
    CLIOption("env-rm", nil, .list, "Remove an environment variable"),
    CLIOption("mount-add", nil, MountFlagParser.kind, "Add or update a mount on a service"),
    CLIOption("mount-rm", nil, .list, "Remove a mount by its target path"),
    CLIOption("constraint-add", nil, .list, "Add or update a placement constraint"),
    CLIOption("constraint-rm", nil, .list, "Remove a constraint"),
    CLIOption("placement-pref-add", nil, .placementPreference, "Add a placement preference"),
    CLIOption("placement-pref-rm", nil, .placementPreference, "Remove a placement preference"),
    CLIOption("network-add", nil, NetworkFlagValue.kind, "Add a network"),
    CLIOption("network-rm", nil, .list, "Remove a network"),
    CLIOption("secret-add", nil, SecretOrConfigFlagValue.secret, "Add or update a secret on a service"),
    CLIOption("secret-rm", nil, .list, "Remove a secret"),
    CLIOption("config-add", nil, SecretOrConfigFlagValue.config, "Add or update a config file on a service"),
    CLIOption("config-rm", nil, .list, "Remove a configuration file"),
    CLIOption("publish-add", nil, PublishFlagParser.kind, "Add or update a published port"),
    CLIOption("publish-rm", nil, PublishFlagParser.kind, "Remove a published port by its target port"),
    CLIOption("group-add", nil, .list, "Add an additional supplementary user group to the container"),
    CLIOption("group-rm", nil, .list, "Remove a previously added supplementary user group from the container"),
    CLIOption("dns-add", nil, .addresses, "Add or update a custom DNS server"),
    CLIOption("dns-rm", nil, .list, "Remove a custom DNS server"),
    CLIOption("dns-option-add", nil, .list, "Add or update a DNS option"),
    CLIOption("dns-option-rm", nil, .list, "Remove a DNS option"),
    CLIOption("dns-search-add", nil, .searchDomains, "Add or update a custom DNS search domain"),
    CLIOption("dns-search-rm", nil, .list, "Remove a DNS search domain"),
    CLIOption("host-add", nil, .hosts, "Add a custom host-to-IP mapping (\"host:ip\")"),
    CLIOption("host-rm", nil, .list, "Remove a custom host-to-IP mapping (\"host:ip\")"),
    CLIOption("generic-resource-add", nil, .genericResources, "Add a Generic resource"),
    CLIOption("generic-resource-rm", nil, .list, "Remove a Generic resource"),
    CLIOption("sysctl-add", nil, .list, "Add or update a Sysctl option"),
    CLIOption("sysctl-rm", nil, .list, "Remove a Sysctl option"),
    CLIOption("ulimit-add", nil, .ulimit, shows: "[]", "Add or update a ulimit option"),
    CLIOption("ulimit-rm", nil, .list, "Remove a ulimit option"),
  ]

}
