import SimBase

/// What few mounts say, of a container or of a service.
public struct MountDetails: Equatable, Archivable {
  /// The folder of a volume or an image that is shown; empty for all of it.
  public var subpath = ""
  /// `cached` and the like, which mean something on a Mac alone.
  public var consistency = ""
  /// Those of `bindSwitches` that are on.
  public var switches: [String] = []
  /// Further options of a file system in memory: `exec`, `size=10m`.
  public var memoryOptions: [String] = []

  /// What a bind may have on or off, by the API's names and in its order.
  public static let bindSwitches = [
    "NonRecursive", "CreateMountpoint", "ReadOnlyNonRecursive", "ReadOnlyForceRecursive",
  ]

  /// Nothing.
  public init() {}

  /// All fields.
  public mutating func archive(_ a: inout Archive) {
    a.field(&subpath)
    a.field(&consistency)
    a.field(&switches)
    a.field(&memoryOptions)
  }
}
