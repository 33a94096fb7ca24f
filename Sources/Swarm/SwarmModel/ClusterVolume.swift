import SimBase

/// A cluster-wide volume that a CSI storage plugin provides.
///
/// The volume manager asks the driver's plugin to create the volume. Without such a plugin it stays pending: it can be
/// inspected, paused and force-removed, and tasks that mount it stay pending.
///
/// **Differs from Docker:** no storage plugin exists here, so a volume never has plugin-provided info, and is never
/// published on a node.
///
/// Source: moby/swarmkit `api/objects.proto` (`Volume`), `manager/csi/manager.go`.
public struct ClusterVolume: StoreObject {
  public var id = VolumeID(raw: 0)
  public var meta = ObjectMeta()
  /// The volume's spec; only labels and availability may change.
  public var spec = ClusterVolumeSpec()
  /// Whether the volume was removed and is waiting for its plugin to delete it.
  public var isPendingDelete = false

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&id)
    a.field(&meta)
    a.field(&spec)
    a.field(&isPendingDelete)
  }
}

/// The user's specification of a cluster volume.
public struct ClusterVolumeSpec: Sendable, Equatable, Archivable {
  /// Name and labels.
  public var annotations = Annotations()
  /// The volume group's name. A mount with the source `group:NAME` may use any volume of that group.
  public var group = ""
  /// The CSI plugin.
  public var driver = DriverSpec()
  /// How tasks may access the volume; nil if absent.
  public var accessMode: AccessMode?
  /// The secrets that are passed to the plugin.
  public var secrets: [CSISecret] = []
  /// The volume's topology requirements; nil if absent.
  public var topology: TopologyRequirements?
  /// The volume's capacity range; nil if absent.
  public var capacity: Capacity?
  /// Whether tasks may use the volume.
  public var availability = Availability.active

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&annotations)
    a.field(&group)
    a.field(&driver)
    a.field(&accessMode)
    a.field(&secrets)
    a.field(&topology)
    a.field(&capacity)
    a.field(&availability)
  }

  /// A cluster volume's scope, sharing mode and access type.
  public struct AccessMode: Sendable, Equatable, Archivable {
    /// Whether containers see the volume as a file system or as a block device.
    public enum AccessType: UInt8, Sendable {
      /// No access type was given, which is invalid when creating a volume.
      case unnamed = 0
      /// A file system.
      case mount = 1
      /// A block device.
      case block = 2
    }

    /// Whether tasks on several nodes may use the volume.
    public var isMultiNode = false
    /// How tasks may share the volume.
    public var sharing = SharingMode.none
    /// The access type: a file system mount or a block device.
    public var form = AccessType.unnamed
    /// The file system type; if empty, the CSI plugin chooses it.
    public var fileSystem = ""
    /// Flags of the mount.
    public var mountFlags: [String] = []

    /// Creates a mode for a single node, without sharing or an access type.
    public init() {}

    public mutating func archive(_ a: inout Archive) {
      a.field(&isMultiNode)
      a.field(&sharing)
      a.field(&form)
      a.field(&fileSystem)
      a.field(&mountFlags)
    }
  }

  /// How tasks may share a volume.
  public enum SharingMode: UInt8, Sendable {
    /// Only one task may use the volume.
    case none = 0
    /// Any number of tasks may read the volume.
    case readonly = 1
    /// Any number of tasks may read the volume, and one may write.
    case onewriter = 2
    /// Any number of tasks may read and write.
    case all = 3

    /// The sharing mode's name in the Engine API.
    public var apiName: String {
      switch self {
      case .none: "none"
      case .readonly: "readonly"
      case .onewriter: "onewriter"
      case .all: "all"
      }
    }
  }

  /// A swarm secret that is passed to a CSI plugin under a key.
  public struct CSISecret: Sendable, Equatable, Archivable {
    /// The key under which the plugin receives the secret.
    public var key = ""
    /// The secret's ID.
    public var secret = ""

    public init() {}

    public mutating func archive(_ a: inout Archive) {
      a.field(&key)
      a.field(&secret)
    }
  }

  /// The topologies from which a volume must or should be accessible.
  public struct TopologyRequirements: Sendable, Equatable, Archivable {
    /// The volume must be accessible from at least one of these topologies.
    public var requisite: [CSITopology] = []
    /// The topologies to prefer.
    public var preferred: [CSITopology] = []

    public init() {}

    public mutating func archive(_ a: inout Archive) {
      a.field(&requisite)
      a.field(&preferred)
    }
  }

  /// A location in a CSI topology, described by named segments such as `region`.
  public struct CSITopology: Sendable, Equatable, Archivable {
    public var segments = Labels()

    public init() {}

    public mutating func archive(_ a: inout Archive) { a.field(&segments) }
  }

  /// A volume's capacity range in bytes; 0 means unspecified.
  public struct Capacity: Sendable, Equatable, Archivable {
    /// The minimum size.
    public var requiredBytes: Int64 = 0
    /// The maximum size.
    public var limitBytes: Int64 = 0

    public init() {}

    public mutating func archive(_ a: inout Archive) {
      a.field(&requiredBytes)
      a.field(&limitBytes)
    }
  }
}
