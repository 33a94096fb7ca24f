import SimBase

/// Rarely used options of a container or service mount.
public struct AdvancedMountOptions: Equatable, Archivable {
  /// The subdirectory of the volume or image to mount; empty to mount all of it.
  public var subpath = ""
  /// The consistency mode, such as `cached`. It matters only on macOS.
  public var consistency = ""
  /// The names of the Boolean bind-mount options that are turned on, a subset of `bindSwitches`.
  public var switches: [String] = []
  /// Extra tmpfs options: `exec`, `size=10m`.
  public var memoryOptions: [String] = []

  /// The Boolean options of a bind mount, with the Engine API's names and order.
  public static let bindSwitches = [
    "NonRecursive", "CreateMountpoint", "ReadOnlyNonRecursive", "ReadOnlyForceRecursive",
  ]

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&subpath)
    a.field(&consistency)
    a.field(&switches)
    a.field(&memoryOptions)
  }
}
