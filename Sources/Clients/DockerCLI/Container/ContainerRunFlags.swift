import SimBase

/// The flags of `docker run` and `docker create`.
///
/// Source: docker/cli `cli/command/container/opts.go` (`addFlags`), `run.go`, `create.go`.
enum ContainerRunFlags {
  /// The flags common to `run` and `create`.
  static let shared: [CLIOption] = [
    CLIOption("add-host", nil, .hosts, "Add a custom host-to-IP mapping (host:ip)"),
    CLIOption(
      "annotation", nil, .map, shows: "map[]",
      "Add an annotation to the container (passed through to the OCI runtime)"),
    CLIOption("attach", "a", .streams, "Attach to STDIN, STDOUT or STDERR"),
    CLIOption(
      "blkio-weight", nil, .uint16, shows: "0",
      "Block IO (relative weight), between 10 and 1000, or 0 to disable"),
    CLIOption("blkio-weight-device", nil, .list, shows: "[]", "Block IO weight (relative device weight)"),
    CLIOption("cap-add", nil, .list, "Add Linux capabilities"),
    CLIOption("cap-drop", nil, .list, "Drop Linux capabilities"),
    CLIOption("cgroup-parent", nil, "Optional parent cgroup for the container"),
    CLIOption(
      "cgroupns", nil,
      """
      Cgroup namespace to use (host|private)
      'host':    Run the container in the Docker host's cgroup namespace
      'private': Run the container in its own private cgroup namespace
      '':        Use the cgroup namespace as configured by the
                 default-cgroupns-mode option on the daemon (default)
      """),
    CLIOption("cidfile", nil, "Write the container ID to the file"),
    CLIOption("cpu-count", nil, .int, hidden: true, "CPU count (Windows only)"),
    CLIOption("cpu-percent", nil, .int, hidden: true, "CPU percent (Windows only)"),
    CLIOption("cpu-period", nil, .int, "Limit CPU CFS (Completely Fair Scheduler) period"),
    CLIOption("cpu-quota", nil, .int, "Limit CPU CFS (Completely Fair Scheduler) quota"),
    CLIOption("cpu-rt-period", nil, .int, "Limit CPU real-time period in microseconds"),
    CLIOption("cpu-rt-runtime", nil, .int, "Limit CPU real-time runtime in microseconds"),
    CLIOption("cpu-shares", "c", .int, "CPU shares (relative weight)"),
    CLIOption("cpus", nil, .cpus, "Number of CPUs"),
    CLIOption("cpuset-cpus", nil, "CPUs in which to allow execution (0-3, 0,1)"),
    CLIOption("cpuset-mems", nil, "MEMs in which to allow execution (0-3, 0,1)"),
    CLIOption("device", nil, .list, "Add a host device to the container"),
    CLIOption("device-cgroup-rule", nil, .list, "Add a rule to the cgroup allowed devices list"),
    CLIOption("device-read-bps", nil, .list, shows: "[]", "Limit read rate (bytes per second) from a device"),
    CLIOption("device-read-iops", nil, .list, shows: "[]", "Limit read rate (IO per second) from a device"),
    CLIOption("device-write-bps", nil, .list, shows: "[]", "Limit write rate (bytes per second) to a device"),
    CLIOption("device-write-iops", nil, .list, shows: "[]", "Limit write rate (IO per second) to a device"),
    CLIOption("disable-content-trust", nil, .bool, default: "true", "Skip image verification").markingUnimplemented(),
    CLIOption("dns", nil, .addresses, "Set custom DNS servers"),
    CLIOption("dns-option", nil, .list, "Set DNS options"),
    CLIOption("dns-search", nil, .list, "Set custom DNS search domains"),
    CLIOption("domainname", nil, "Container NIS domain name"),
    CLIOption("entrypoint", nil, "Overwrite the default ENTRYPOINT of the image"),
    CLIOption("env", "e", .variables, "Set environment variables"),
    CLIOption("env-file", nil, .list, "Read in a file of environment variables"),
    CLIOption("expose", nil, .list, "Expose a port or a range of ports"),
    CLIOption("gpus", nil, .gpus, "GPU devices to add to the container ('all' to pass all GPUs)")
      .markingUnimplemented(),
    CLIOption("group-add", nil, .list, "Add additional groups to join"),
    CLIOption("health-cmd", nil, "Command to run to check health"),
    CLIOption("health-interval", nil, .duration, shows: "0s", "Time between running the check (ms|s|m|h)"),
    CLIOption("health-retries", nil, .int, "Consecutive failures needed to report unhealthy"),
    CLIOption(
      "health-start-interval", nil, .duration, shows: "0s",
      "Time between running the check during the start period (ms|s|m|h)"),
    CLIOption(
      "health-start-period", nil, .duration, shows: "0s",
      "Start period for the container to initialize before starting health-retries countdown (ms|s|m|h)"),
    CLIOption("health-timeout", nil, .duration, shows: "0s", "Maximum time to allow one check to run (ms|s|m|h)"),
    CLIOption("hostname", "h", "Container host name"),
    CLIOption("init", nil, .bool, "Run an init inside the container that forwards signals and reaps processes"),
    CLIOption("interactive", "i", .bool, "Keep STDIN open even if not attached"),
    CLIOption(
      "io-maxbandwidth", nil, .bytes, hidden: true,
      "Maximum IO bandwidth limit for the system drive (Windows only)"
    ).markingUnimplemented(),
    CLIOption("io-maxiops", nil, .uint, hidden: true, "Maximum IOps limit for the system drive (Windows only)")
      .markingUnimplemented(),
    CLIOption("ip", nil, "IPv4 address (e.g., 172.30.100.104)"),
    CLIOption("ip6", nil, "IPv6 address (e.g., 2001:db8::33)"),
    CLIOption("ipc", nil, "IPC mode to use"),
    CLIOption("isolation", nil, "Container isolation technology"),
    CLIOption("kernel-memory", nil, .bytes, "Kernel memory limit"),
    CLIOption("label", "l", .labels, "Set meta data on a container"),
    CLIOption("label-file", nil, .list, "Read in a line delimited file of labels"),
    CLIOption("link", nil, .list, "Add link to another container"),
    CLIOption("link-local-ip", nil, .list, "Container IPv4/IPv6 link-local addresses"),
    CLIOption("log-driver", nil, "Logging driver for the container"),
    CLIOption("log-opt", nil, .list, "Log driver options"),
    CLIOption("mac-address", nil, "Container MAC address (e.g., 92:d0:c6:0a:29:33)"),
    CLIOption("memory", "m", .bytes, "Memory limit"),
    CLIOption("memory-reservation", nil, .bytes, "Memory soft limit"),
    CLIOption("memory-swap", nil, .swapBytes, "Swap limit equal to memory plus swap: '-1' to enable unlimited swap"),
    CLIOption("memory-swappiness", nil, .int, default: "-1", "Tune container memory swappiness (0 to 100)"),
    CLIOption("mount", nil, MountFlagParser.kind, "Attach a filesystem mount to the container"),
    CLIOption("name", nil, "Assign a name to the container"),
    CLIOption("network", nil, NetworkFlagValue.kind, "Connect a container to a network"),
    CLIOption("net", nil, NetworkFlagValue.kind, hidden: true, "Connect a container to a network").asAlias(
      for: "network"),
    CLIOption("network-alias", nil, .list, "Add network-scoped alias for the container"),
    CLIOption("net-alias", nil, .list, hidden: true, "Add network-scoped alias for the container")
      .asAlias(for: "network-alias"),
    CLIOption("no-healthcheck", nil, .bool, "Disable any container-specified HEALTHCHECK"),
    CLIOption("oom-kill-disable", nil, .bool, "Disable OOM Killer"),
    CLIOption("oom-score-adj", nil, .int, "Tune host's OOM preferences (-1000 to 1000)"),
    CLIOption("pid", nil, "PID namespace to use"),
    CLIOption("pids-limit", nil, .int, "Tune container pids limit (set -1 for unlimited)"),
    CLIOption("platform", nil, "Set platform if server is multi-platform capable"),
    CLIOption("privileged", nil, .bool, "Give extended privileges to this container"),
    CLIOption("publish", "p", .list, "Publish a container's port(s) to the host"),
    CLIOption("publish-all", "P", .bool, "Publish all exposed ports to random ports"),
    CLIOption("quiet", "q", .bool, "Suppress the pull output"),
    CLIOption("read-only", nil, .bool, "Mount the container's root filesystem as read only"),
    CLIOption("restart", nil, default: "no", "Restart policy to apply when a container exits"),
    CLIOption(
      "rm", nil, .bool,
      "Automatically remove the container and its associated anonymous volumes when it exits"),
    CLIOption("runtime", nil, "Runtime to use for this container"),
    CLIOption("security-opt", nil, .list, "Security Options"),
    CLIOption("shm-size", nil, .bytes, "Size of /dev/shm"),
    CLIOption("stop-signal", nil, "Signal to stop the container"),
    CLIOption("stop-timeout", nil, .int, "Timeout (in seconds) to stop a container"),
    CLIOption("storage-opt", nil, .list, "Storage driver options for the container"),
    CLIOption("sysctl", nil, .sysctls, shows: "map[]", "Sysctl options"),
    CLIOption("tmpfs", nil, .list, "Mount a tmpfs directory"),
    CLIOption("tty", "t", .bool, "Allocate a pseudo-TTY"),
    CLIOption("ulimit", nil, .ulimit, shows: "[]", "Ulimit options"),
    CLIOption("use-api-socket", nil, .bool, "Bind mount Docker API socket and required auth").markingUnimplemented(),
    CLIOption("user", "u", "Username or UID (format: <name|uid>[:<group|gid>])"),
    CLIOption("userns", nil, "User namespace to use"),
    CLIOption("uts", nil, "UTS namespace to use"),
    CLIOption("volume", "v", .list, "Bind mount a volume"),
    CLIOption("volume-driver", nil, "Optional volume driver for the container"),
    CLIOption("volumes-from", nil, .list, "Mount volumes from the specified container(s)"),
    CLIOption("workdir", "w", "Working directory inside the container"),
  ]

  /// The flags that only `run` has.
  static let run: [CLIOption] = [
    CLIOption("pull", nil, default: "missing", "Pull image before running (\"always\", \"missing\", \"never\")"),
    CLIOption("detach", "d", .bool, "Run container in background and print container ID"),
    CLIOption("detach-keys", nil, "Override the key sequence for detaching a container"),
    CLIOption("sig-proxy", nil, .bool, default: "true", "Proxy received signals to the process"),
  ]
}

extension ContainerRunFlags {
  /// The flags that only `create` has.
  static let create: [CLIOption] = [
    CLIOption("pull", nil, default: "missing", "Pull image before creating (\"always\", \"|missing\", \"never\")")
  ]
}

extension CLIOption.ValueKind {
  /// The flag value type for a list of standard stream names, as `--attach` takes.
  static let streams = CLIOption.ValueKind.custom("list", .many) { (text, _) throws(FlagError) in
    if ["stdin", "stdout", "stderr"].contains(text.lowercased()) { return }
    throw FlagError("valid streams are STDIN, STDOUT and STDERR")
  }

  /// The flag value type for a GPU request: a count, `all`, or `key=value` fields that the engine validates.
  static let gpus = CLIOption.ValueKind.custom("gpu-request", .many) { (text, _) throws(FlagError) in
    if text == "all" || text.includes("=") || Int(text) != nil { return }
    throw FlagError("invalid count (\(text)): value must be either \"all\" or an integer: invalid syntax")
  }

  /// The flag value type for a size in bytes, where -1 means no limit.
  static let swapBytes = CLIOption.ValueKind.custom("bytes", .once) { (text, _) throws(FlagError) in
    if text != "-1" { _ = try parseByteSize(text) }
  }

  /// The flag value type for sysctl settings. Only sysctls that are namespaced per container are accepted.
  static let sysctls = CLIOption.ValueKind.custom("map", .many) { (text, _) throws(FlagError) in
    let known = [
      "kernel.msgmax", "kernel.msgmnb", "kernel.msgmni", "kernel.sem", "kernel.shmall", "kernel.shmmax",
      "kernel.shmmni", "kernel.shm_rmid_forced",
    ]
    let name = text.splitOnce("=")?.before ?? ""
    if known.contains(name) || name.hasPrefix("net.") || name.hasPrefix("fs.mqueue.") { return }
    throw FlagError("sysctl '\(text)' is not allowed")
  }
}
