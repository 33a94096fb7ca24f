import Engine
import SimBase
import SimKernel

/// What is on a node's disk: its Docker's things, and the files of its place in a swarm.
public struct KeptNode: Sendable {
  var engine = EngineDisk.blank
  var files = Disk(syncTime: .zero)

  /// An empty disk.
  public init() {}

  init(engine: EngineDisk, files: Disk) {
    self.engine = engine
    self.files = files
  }

  /// Names what consists of these bytes, for a report of damage.
  public func users(of bytes: [UInt8]) -> [String] {
    engine.users(of: bytes) + (files.hasRecord(bytes) ? ["the swarm's state (its Raft log)"] : [])
  }

  /// Whether nothing has been written to it since an earlier copy was made.
  public func isUntouched(since old: KeptNode) -> Bool {
    engine.isUntouched(since: old.engine) && files.isUntouched(since: old.files)
  }

  /// What has changed since an earlier copy; when reading, the disk takes it in.
  public mutating func archiveChanges(_ a: inout Archive, since old: KeptNode) {
    engine.archiveChanges(&a, since: old.engine)
    files.archiveChanges(&a, since: old.files)
  }
}

/// A disk in two halves that are kept apart, as Docker's data root has them: either may be removed, or put back from a copy.
extension KeptNode {
  /// One of them.
  public enum Half: CaseIterable, Sendable {
    /// Images, containers, volumes and networks.
    case engine
    /// The node's place in a swarm.
    case swarm
  }

  /// The disk of a machine that has never run.
  public static var new: KeptNode { KeptNode(engine: EngineDisk(), files: Disk(syncTime: .zero)) }

  /// Whether the node has a place in a swarm.
  public var isInSwarm: Bool { files.count(SwarmNode.identityFile) > 0 }

  /// Whether nothing has been written to a half since an earlier copy was made.
  public func isUntouched(_ half: Half, since old: KeptNode) -> Bool {
    half == .engine ? engine.isUntouched(since: old.engine) : files.isUntouched(since: old.files)
  }

  /// What has changed in a half since an earlier copy, or an empty disk, in bytes for `take`.
  public func changes(in half: Half, since old: KeptNode) -> [[UInt8]] {
    var (a, disk) = (Archive(), self)
    disk.archive(half, &a, since: old)
    return a.exactPieces
  }

  /// Makes a half of a new disk what these changes make of an empty one; false where they make no sense.
  public mutating func take(_ changes: [[[UInt8]]], as half: Half) -> Bool {
    if half == .engine { engine = .blank }
    return changes.allSatisfy { pieces in
      var a = Archive(readingPieces: pieces)
      archive(half, &a, since: KeptNode())
      return a.isWhole && a.isAtEnd
    }
  }

  private mutating func archive(_ half: Half, _ a: inout Archive, since old: KeptNode) {
    switch half {
    case .engine: engine.archiveChanges(&a, since: old.engine)
    case .swarm: files.archiveChanges(&a, since: old.files)
    }
  }
}
