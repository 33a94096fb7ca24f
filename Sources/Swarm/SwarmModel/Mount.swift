import EngineTypes
import SimBase

/// A file system mount of a container.
public struct Mount: Sendable, Equatable, Archivable {
  /// The mount type.
  public enum Kind: String, Sendable, CaseIterable {
    /// A path of the host.
    case bind
    /// A named or anonymous volume.
    case volume
    /// A temporary file system in memory.
    case tmpfs
    /// A Windows pipe.
    case npipe
    /// A cluster volume.
    case cluster
    /// An image's files.
    case image
  }

  public var kind = Kind.bind
  /// The mount's source: a host path, a volume name, or `group:NAME` for a group of cluster volumes.
  public var source = ""
  /// The mount point in the container.
  public var target = ""
  public var readOnly = false
  /// The mount's consistency requirement: `default`, `consistent`, `cached` or `delegated`; empty if absent.
  public var consistency = ""
  /// The propagation mode of a bind mount, such as `rprivate`; empty if absent.
  public var bindPropagation = ""
  /// Whether a bind mount excludes the source's submounts.
  public var bindNonRecursive = false
  /// Whether to create a bind mount's source if it is missing.
  public var bindCreateMountpoint = false
  /// Options of a volume; nil if absent.
  public var volumeOptions: VolumeOptions?
  /// Size in bytes of a temporary file system; nil where no options were given.
  public var tmpfsSize: Int64?
  /// The permission bits of a tmpfs mount.
  public var tmpfsMode: Int64 = 0
  /// Additional options of a tmpfs mount.
  public var details = AdvancedMountOptions()

  /// A volume's options.
  public struct VolumeOptions: Sendable, Equatable, Archivable {
    /// Whether to skip copying the image's files into a new volume.
    public var noCopy = false
    /// The labels to give the volume if it has to be created.
    public var labels = Labels()
    /// The volume's driver; nil for `local`.
    public var driver: DriverSpec?
    /// The path inside the volume that is mounted instead of the volume's root.
    public var subpath = ""

    public init() {}

    public mutating func archive(_ a: inout Archive) {
      a.field(&noCopy)
      a.field(&labels)
      a.field(&driver)
      a.field(&subpath)
    }
  }

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    var word = kind.rawValue
    a.field(&word)
    kind = Kind(rawValue: word) ?? .bind
    a.field(&source)
    a.field(&target)
    a.field(&readOnly)
    a.field(&consistency)
    a.field(&bindPropagation)
    a.field(&bindNonRecursive)
    a.field(&bindCreateMountpoint, adding: &details)
    a.field(&volumeOptions)
    a.field(&tmpfsSize)
    a.field(&tmpfsMode)
  }
}
