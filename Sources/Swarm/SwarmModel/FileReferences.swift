import SimBase

/// The file in a container at which a secret or config is mounted.
public struct SecretOrConfigFileTarget: Sendable, Equatable, Archivable {
  /// A name below `/run/secrets`, or a path.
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

/// A task's use of a secret.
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

/// A task's use of a config.
public struct ConfigReference: Sendable, Equatable, Archivable {
  /// The config's ID. It is a string because a client may send an ID that does not exist.
  public var configID = ""
  /// The config's name, which must match the ID.
  public var configName = ""
  /// The file in which the config is mounted; nil for a runtime target.
  public var file: SecretOrConfigFileTarget?
  /// Whether the runtime uses the config (as a credential spec) instead of mounting it as a file.
  public var isRuntime = false

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&configID)
    a.field(&configName)
    a.field(&file)
    a.field(&isRuntime)
  }
}
