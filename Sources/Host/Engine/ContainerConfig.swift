import SimBase
import Workloads

/// A container's configuration: the `Config` of Docker's create request and, merged with the image's defaults, of
/// `docker inspect`.
public struct ContainerConfig: Equatable, Sendable {
  /// The container's host name; if empty, the first twelve digits of its ID are used.
  public var hostname = ""
  public var domainname = ""
  /// The user that the container runs as; empty for root.
  public var user = ""
  /// Whether a client will attach to the container's stdin.
  public var attachStdin = false
  /// Whether a client will attach to the container's stdout.
  public var attachStdout = false
  /// Whether a client will attach to the container's stderr.
  public var attachStderr = false
  /// The ports that the container declares it listens on.
  public var exposedPorts: [ContainerPort] = []
  /// Whether the container has a terminal.
  public var tty = false
  /// Whether stdin stays open while no client is attached.
  public var openStdin = false
  /// Whether stdin closes when the first attached client disconnects.
  public var stdinOnce = false
  /// Environment variables, as `NAME=value`.
  public var env: [String] = []
  /// The command to run; nil to use the image's default command.
  public var command: [String]?
  /// The health check; nil to use the image's health check.
  public var healthCheck: HealthCheck?
  /// The image reference as the client wrote it.
  public var image = ""
  /// Paths that become anonymous volumes.
  public var volumes: [String] = []
  /// The working directory; empty for `/`.
  public var workingDirectory = ""
  /// The entrypoint, which is prepended to the command; nil to use the image's entrypoint.
  public var entrypoint: [String]?
  public var labels: SortedMap<String, String> = [:]
  /// The signal that stops the container; nil to use the image's stop signal, or else SIGTERM.
  public var stopSignal: String?
  /// Seconds to wait for the container to stop before killing it; negative for no limit, nil for 10 seconds.
  public var stopTimeoutSeconds: Int?

  public init() {}

  /// Returns this config with its unset fields taken from the image's config.
  ///
  /// Source: moby/moby `daemon/commit.go` (`merge`).
  public func withDefaults(from image: ImageConfig) -> ContainerConfig {
    var filled = self
    if filled.user.isEmpty { filled.user = image.user }
    var exposed = Set(filled.exposedPorts)
    for port in image.exposedPorts where exposed.insert(port).inserted { filled.exposedPorts.append(port) }
    filled.exposedPorts.sort()
    for entry in image.env {
      let name = entry.prefix { $0 != "=" }
      if !env.contains(where: { $0.prefix { $0 != "=" } == name }) { filled.env.append(entry) }
    }
    for label in image.labels where filled.labels[label.key] == nil { filled.labels[label.key] = label.value }
    if filled.entrypoint?.isEmpty ?? true {
      if filled.command?.isEmpty ?? true { filled.command = image.command }
      if filled.entrypoint == nil { filled.entrypoint = image.entrypoint }
    }
    if let check = filled.healthCheck {
      filled.healthCheck = check.fillingUnsetFields(from: image.healthCheck)
    } else {
      filled.healthCheck = image.healthCheck
    }
    if filled.workingDirectory.isEmpty { filled.workingDirectory = image.workingDirectory }
    if filled.entrypoint == [""] { filled.entrypoint = nil }  // `[""]` clears the image's entrypoint.
    for path in image.volumes where !filled.volumes.contains(path) { filled.volumes.append(path) }
    if filled.stopSignal == nil { filled.stopSignal = image.stopSignal }
    return filled
  }

  /// The command line of the main process: the entrypoint followed by the command.
  public var commandLine: [String] { (entrypoint ?? []) + (command ?? []) }
}

extension ContainerConfig: Archivable {
  public mutating func archive(_ a: inout Archive) {
    a.field(&hostname)
    a.field(&domainname)
    a.field(&user)
    a.field(&attachStdin)
    a.field(&attachStdout)
    a.field(&attachStderr)
    a.field(&exposedPorts)
    a.field(&tty)
    a.field(&openStdin)
    a.field(&stdinOnce)
    a.field(&env)
    a.archiveOptional(&command, blank: []) { $0.field(&$1) }
    a.field(&healthCheck)
    a.field(&image)
    a.field(&volumes)
    a.field(&workingDirectory)
    a.archiveOptional(&entrypoint, blank: []) { $0.field(&$1) }
    a.field(&labels)
    a.field(&stopSignal)
    a.archiveOptional(&stopTimeoutSeconds, blank: 0) { $0.field(&$1) }
  }
}
