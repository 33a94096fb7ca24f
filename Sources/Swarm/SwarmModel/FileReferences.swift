import SimBase

/// The file in a container at which a secret or config is mounted.
public struct SecretOrConfigFileTarget: Sendable, Equatable, Archivable {
  /// The file's path, or a file name relative to `/run/secrets`.
  public var name = ""
  /// The file's owner.
  public var uid = ""
  /// The file's group.
  public var gid = ""
  /// The file's permission bits.
  public var mode: UInt32 = 0

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&name)
    a.field(&uid)
    a.field(&gid)
    a.field(&mode)
  }
}

/// A reference from a container spec to a secret that the container uses.
public struct SecretReference: Sendable, Equatable, Archivable {
  /// The secret's ID. It is a string because a client may send an ID that does not exist.
  public var secretID = ""
  /// The secret's name, which must match the ID.
  public var secretName = ""
  /// The file in which the secret is mounted.
  public var file: SecretOrConfigFileTarget?

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&secretID)
    a.field(&secretName)
    a.field(&file)
  }
}

/// A reference from a container spec to a config that the container uses.
public struct ConfigReference: Sendable, Equatable, Archivable {
  /// The config's ID. It is a string because a client may send an ID that does not exist.
  public var configID = ""
  /// The config's name, which must match the ID.
  public var configName = ""
  /// The file at which the config is mounted; nil if the container runtime uses the config as a credential spec
  /// instead.
  public var file: SecretOrConfigFileTarget?
  /// Whether the container runtime uses the config as a credential spec. If so, the config is not mounted as a file.
  public var isRuntime = false

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&configID)
    a.field(&configName)
    a.field(&file)
    a.field(&isRuntime)
  }
}
