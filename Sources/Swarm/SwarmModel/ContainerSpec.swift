import SimBase

/// The specification of a task's container. A field is optional only if Docker's JSON distinguishes absent from empty.
///
/// Source: moby/swarmkit `api/specs.proto` (`ContainerSpec`).
public struct ContainerSpec: Sendable, Equatable, Archivable {
  /// The image, as the client wrote it.
  public var image = ""
  /// The container's labels.
  public var labels = Labels()
  /// The command that replaces the image's `ENTRYPOINT`.
  public var command: [String] = []
  /// The arguments that replace the image's `CMD`.
  public var args: [String] = []
  /// The container's hostname, which may be a template.
  public var hostname = ""
  /// The environment variables as `NAME=value`; values may be templates.
  public var env: [String] = []
  /// The working directory.
  public var dir = ""
  /// User and group, by name or number.
  public var user = ""
  /// Supplementary groups.
  public var groups: [String] = []
  /// The security options (credential spec, SELinux, seccomp, AppArmor, no-new-privileges) as the client sent them, in
  /// compact JSON; empty if absent.
  public var privileges = ""
  /// The signal that stops the container, such as `SIGINT`; empty means the image's setting.
  public var stopSignal = ""
  /// Whether to allocate a TTY.
  public var tty = false
  /// Whether standard input stays open.
  public var openStdin = false
  /// Whether the root file system is read-only.
  public var readOnly = false
  /// Volumes, binds and temporary file systems.
  public var mounts: [Mount] = []
  /// How long to wait for the container to stop before killing it; nil means 10 s.
  public var stopGracePeriod: Duration?
  /// The health check; nil means the image's.
  public var healthcheck: HealthConfig?
  /// The extra lines for `/etc/hosts`, each an IP address followed by host names.
  public var hosts: [String] = []
  /// Name servers, search domains and options; nil if absent.
  public var dns: DNSConfig?
  /// The secrets to mount in the container.
  public var secrets: [SecretReference] = []
  /// The configs to mount in the container.
  public var configs: [ConfigReference] = []
  /// The isolation technology: `default`, `process` or `hyperv`.
  public var isolation = "default"
  /// Whether to run an init process; nil means the engine's default.
  public var initProcess: Bool?
  /// The kernel parameters (sysctls) to set in the container.
  public var sysctls = Labels()
  /// The Linux capabilities to add to the default set.
  public var capabilityAdd: [String] = []
  /// The Linux capabilities to drop from the default set.
  public var capabilityDrop: [String] = []
  /// The resource limits of the container's process.
  public var ulimits: [Ulimit] = []
  /// The adjustment of the kernel's out-of-memory score.
  public var oomScoreAdj: Int64 = 0
  /// The client's credentials for the registry, as sent.
  public var registryAuth = ""

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&image)
    a.field(&labels)
    a.field(&command)
    a.field(&args)
    a.field(&hostname)
    a.field(&env)
    a.field(&dir)
    a.field(&user)
    a.field(&groups)
    a.field(&privileges)
    a.field(&stopSignal)
    a.field(&tty)
    a.field(&openStdin)
    a.field(&readOnly)
    a.field(&mounts)
    a.field(&stopGracePeriod)
    a.field(&healthcheck)
    a.field(&hosts)
    a.field(&dns)
    a.field(&secrets)
    a.field(&configs)
    a.field(&isolation)
    a.field(&initProcess)
    a.field(&sysctls)
    a.field(&capabilityAdd)
    a.field(&capabilityDrop)
    a.field(&ulimits)
    a.field(&oomScoreAdj)
    a.field(&registryAuth)
  }
}

/// A container's health check settings.
public struct HealthConfig: Sendable, Equatable, Archivable {
  /// The check to run: `["NONE"]`, `["CMD", …]` or `["CMD-SHELL", command]`. If empty, the image's check is used.
  public var test: [String] = []
  /// The time between checks; zero means the default of 30 s.
  public var interval = Duration.zero
  /// How long one check may take; zero means 30 s.
  public var timeout = Duration.zero
  /// The period after the start during which failed checks do not count.
  public var startPeriod = Duration.zero
  /// The time between checks during the start period; zero means 5 s.
  public var startInterval = Duration.zero
  /// Failures in a row that make a container unhealthy; zero means 3.
  public var retries: Int64 = 0

  /// Creates settings that inherit the image's health check.
  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&test)
    a.field(&interval)
    a.field(&timeout)
    a.field(&startPeriod)
    a.field(&startInterval)
    a.field(&retries)
  }
}

/// A container's DNS settings.
public struct DNSConfig: Sendable, Equatable, Archivable {
  public var nameservers: [String] = []
  public var search: [String] = []
  /// Options for `resolv.conf`.
  public var options: [String] = []

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&nameservers)
    a.field(&search)
    a.field(&options)
  }
}

/// A resource limit (ulimit) of a container's process.
public struct Ulimit: Sendable, Equatable, Archivable {
  /// The limit's name, such as `nofile` or `nproc`.
  public var name = ""
  public var soft: Int64 = 0
  public var hard: Int64 = 0

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&name)
    a.field(&soft)
    a.field(&hard)
  }
}
