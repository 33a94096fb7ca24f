import SimBase

/// A host device mapped into a container: `--device /dev/null:/dev/x:rw`.
public struct DeviceMapping: Equatable, Sendable {
  public var hostPath: String
  public var containerPath: String
  /// The cgroup permissions: any combination of `r`, `w` and `m`.
  public var permissions: String

  public init(hostPath: String, containerPath: String, permissions: String) {
    self.hostPath = hostPath
    self.containerPath = containerPath
    self.permissions = permissions
  }

  /// The devices that exist on a simulated machine.
  static let known = [
    "/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom", "/dev/tty", "/dev/fuse", "/dev/kmsg",
    "/dev/net/tun", "/dev/vda",
  ]
}

/// A per-second limit on a container's use of a block device.
public struct DeviceRateLimit: Equatable, Sendable {
  public var path: String
  /// Bytes or operations per second.
  public var rate: UInt64

  public init(path: String, rate: UInt64) {
    self.path = path
    self.rate = rate
  }
}

/// A container's block I/O rate limits. A nil list represents JSON null.
///
/// Weights are not stored: the simulated kernel does not support them, so the engine discards them with a warning.
public struct BlockIOLimits: Equatable, Sendable {
  /// Whether the request included a list of per-device block I/O weights, even an empty list.
  public var hasWeights = false
  /// Limits on bytes read per second.
  public var readBytes: [DeviceRateLimit]?
  /// Limits on bytes written per second.
  public var writtenBytes: [DeviceRateLimit]?
  /// Limits on read operations per second.
  public var reads: [DeviceRateLimit]?
  /// Limits on write operations per second.
  public var writes: [DeviceRateLimit]?

  public init() {}

  /// The first rate-limited device that does not exist on a simulated machine.
  var unknownDevice: String? {
    for rates in [readBytes, writtenBytes, reads, writes] {
      if let unknown = rates?.first(where: { !DeviceMapping.known.contains($0.path) }) { return unknown.path }
    }
    return nil
  }
}

/// A request for devices from a device driver, such as `--gpus all`.
public struct DeviceRequest: Equatable, Sendable {
  /// The device driver; empty for any suitable driver.
  public var driver = ""
  /// The number of devices; -1 for all.
  public var count: Int64 = 0
  /// The requested device IDs; nil represents JSON null.
  public var deviceIDs: [String]?
  /// Alternative sets of capabilities. A device must have every capability of one set.
  public var capabilities: [[String]] = []
  /// The driver's own options.
  public var options: SortedMap<String, String> = [:]

  public init() {}
}

extension DeviceMapping: Archivable {
  public init() { self.init(hostPath: "", containerPath: "", permissions: "") }
  public mutating func archive(_ a: inout Archive) {
    a.field(&hostPath)
    a.field(&containerPath)
    a.field(&permissions)
  }
}

extension DeviceRateLimit: Archivable {
  public init() { self.init(path: "", rate: 0) }
  public mutating func archive(_ a: inout Archive) {
    a.field(&path)
    a.field(&rate)
  }
}

extension BlockIOLimits: Archivable {
  public mutating func archive(_ a: inout Archive) {
    a.field(&hasWeights)
    a.archiveOptional(&readBytes, blank: []) { $0.field(&$1) }
    a.archiveOptional(&writtenBytes, blank: []) { $0.field(&$1) }
    a.archiveOptional(&reads, blank: []) { $0.field(&$1) }
    a.archiveOptional(&writes, blank: []) { $0.field(&$1) }
  }
}

extension DeviceRequest: Archivable {
  public mutating func archive(_ a: inout Archive) {
    a.field(&driver)
    a.field(&count)
    a.archiveOptional(&deviceIDs, blank: []) { $0.field(&$1) }
    a.archiveArray(&capabilities, blank: []) { $0.field(&$1) }
    a.field(&options)
  }
}
