import EngineTypes
import Shell
import SimBase

/// Something from outside that a container sees at a path.
public struct Mount: Hashable, Sendable {
  /// What it is.
  public enum Kind: UInt8, Hashable, Sendable {
    /// A path of the machine.
    case bind
    /// A volume.
    case volume
    /// Memory.
    case tmpfs
    /// A named pipe, which only Windows has.
    case npipe
    /// The files of an image, for reading.
    case image

    /// Docker's word for it.
    public var text: String {
      switch self {
      case .bind: "bind"
      case .volume: "volume"
      case .tmpfs: "tmpfs"
      case .npipe: "npipe"
      case .image: "image"
      }
    }
  }

  /// What it is.
  public var kind: Kind
  /// A volume's or an image's name, or a path of the machine; empty for memory, and for a volume without a name of its own.
  public var source: String
  /// Where the container sees it.
  public var target: String
  /// Whether it cannot be written.
  public var isReadOnly: Bool
  /// What follows the second colon of `-v`: `z`, `ro`.
  public var mode: String
  /// A bind's propagation: `rprivate`.
  public var propagation: String
  /// The driver of a volume that has to be made.
  public var driver: String
  /// The labels of a volume that has to be made.
  public var labels: Table<String, String> = [:]
  /// The options of a volume that has to be made.
  public var options: Table<String, String> = [:]
  /// Whether a fresh volume stays empty where the image has files at its place.
  public var isNotFilled = false
  /// Whether somebody spoke of the volume's driver, if only to say nothing.
  public var hasDriverConfig = false
  /// How much memory it may take, in bytes; nil where nobody said, 0 for no limit.
  public var memorySize: Int64?
  /// The mode of its root, where it is memory; 0 for the usual one.
  public var memoryMode: Int64 = 0
  /// What few mounts say.
  public var details = MountDetails()

  /// A mount.
  public init(
    _ kind: Kind, source: String = "", target: String, isReadOnly: Bool = false, mode: String = "",
    propagation: String = "", driver: String = ""
  ) {
    self.kind = kind
    self.source = source
    self.target = target
    self.isReadOnly = isReadOnly
    self.mode = mode
    self.propagation = propagation
    self.driver = driver
  }

  /// By all fields that tell one from another; labels and options only matter when a volume is made.
  public func hash(into hasher: inout Hasher) {
    hasher.combine(kind)
    hasher.combine(source)
    hasher.combine(target)
  }
}

extension Mount {
  /// The folder of its volume or image that it shows.
  var part: String { FileTree.normal(details.subpath) }

  /// The value of an option of memory: `10m` of `size=10m`.
  func memoryOption(_ name: String) -> Substring? {
    details.memoryOptions.last { $0.hasPrefix(name + "=") }?.dropFirst(name.count + 1)
  }

  /// Memory as it is mounted: empty, and open to all unless its options say otherwise.
  var freshMemory: FileTree {
    var tree = FileTree()
    let mode = memoryOption("mode").flatMap { UInt16($0, radix: 8) } ?? UInt16(memoryMode & 0o7777)
    try? tree.setMode("/", mode == 0 ? 0o1777 : mode)
    try? tree.setOwner("/", user: UInt32(memoryOption("uid") ?? "") ?? 0, group: UInt32(memoryOption("gid") ?? "") ?? 0)
    return tree
  }
}

extension Mount: Archivable {
  /// A mount of nothing.
  public init() { self.init(.bind, target: "") }
  /// All fields.
  public mutating func archive(_ a: inout Archive) {
    a.field(&kind)
    a.field(&source)
    a.field(&target)
    a.field(&isReadOnly)
    a.field(&mode)
    a.field(&propagation)
    a.field(&driver)
    a.field(&labels)
    a.field(&options)
    a.field(&isNotFilled)
    a.field(&hasDriverConfig, adding: &details)
    a.optional(&memorySize, 0) { $0.field(&$1) }
    a.field(&memoryMode)
  }
}

extension Mount {
  /// How mounts below a bind show on its other side. Source: Linux `Documentation/filesystems/sharedsubtree.rst`.
  private static let propagations = ["private", "rprivate", "rshared", "rslave", "shared", "slave"]

  /// Source: moby/moby `daemon/volume/mounts/linux_parser.go`.
  private static let modes = ["ro", "rw", "z", "Z", "nocopy", "cached", "consistent", "delegated"]

  /// Reads `-v`'s form: `data:/data`, `/etc/x:/y:ro`, `/anonymous`.
  init(bindOption text: String) throws(EngineError) {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false).map(String.init)
    guard (1...3).contains(parts.count), let target = parts.count == 1 ? parts.first : parts.dropFirst().first else {
      throw .invalidConfig(.badBind(text))
    }
    let source = parts.count == 1 ? "" : parts[0]
    let mode = parts.count == 3 ? parts[2] : ""
    let isReadOnly = mode.split(separator: ",").contains("ro")
    let words = mode.isEmpty ? [] : mode.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    if !words.allSatisfy({ (Mount.modes + Mount.propagations).contains($0) }) { throw .invalidConfig(.badMode(mode)) }
    if source.hasPrefix("/") {
      let propagation = mode.split(separator: ",").map(String.init).first { Mount.propagations.contains($0) }
      self.init(
        .bind, source: source, target: target, isReadOnly: isReadOnly, mode: mode,
        propagation: propagation ?? "rprivate")
    } else {
      self.init(.volume, source: source, target: target, isReadOnly: isReadOnly, mode: mode)
      isNotFilled = words.contains("nocopy")
    }
  }
}
