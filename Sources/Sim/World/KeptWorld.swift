import Engine
import Shell
import SimBase
import SimKernel
import SwarmNode

/// What outlives the processes of a lab's machines: their disks, the faults that last, what was pushed to registries out in
/// the world, and how late it is.
///
/// A lab on the laptop's disk is a first such state and what has changed since, change after change (`changes`, `take`). A
/// world made of one is as after a laptop's reboot: every machine starts again from its disk.
///
/// The numbers and the order of the fields are for ever; a later build adds new ones at the end.
public struct KeptWorld: Sendable {
  /// How late it is.
  public private(set) var now = Instant.zero
  private(set) var faults = FaultBook()
  private(set) var outside = RegistryShelf()
  private(set) var fleet = Fleet()
  private(set) var outsideFiles: FileTree = FileTree()
  private var nodes: [KeptNode]

  /// What new machines have: nothing.
  public init(nodes count: Int) { nodes = Array(repeating: KeptNode(), count: count) }

  /// What a machine has on its disk; nil if it is new.
  func node(_ number: Int) -> KeptNode? { nodes.indices.contains(number) ? nodes[number] : nil }

  /// What is kept of a world, and all of it in bytes for `take`.
  public static func whole(of world: inout World) -> (KeptWorld, [[UInt8]]) {
    var kept = KeptWorld(nodes: world.plan.nodes.count)
    world.touchAllHosts()
    let bytes = kept.changes(in: &world)
    return (kept, bytes)
  }

  /// What has changed in a world since this was up to date with it, in bytes for `take`; it is up to date afterwards.
  public mutating func changes(in world: inout World) -> [[UInt8]] {
    while nodes.count < world.plan.nodes.count { nodes.append(KeptNode()) }
    let touched = world.takeTouchedHosts().map { ($0, world[$0].kept) }
    return update(to: world.now, world.faults, world.outside, world.fleet, world.outsideFiles, touched)
  }

  /// All of it in bytes for `take`.
  public var whole: [[UInt8]] {
    var blank = KeptWorld(nodes: nodes.count)
    return blank.update(to: now, faults, outside, fleet, outsideFiles, nodes.enumerated().map { (HostID($0), $1) })
  }

  /// Names what consists of these bytes, for a report of damage. `planned` are the names of the lab's first nodes.
  public func users(of bytes: [UInt8], planned: [String]) -> [String] {
    zip(nodes, planned + fleet.added.map(\.name)).flatMap { node, name in
      node.users(of: bytes).map { "\($0) on \(name)" }
    }
  }

  private mutating func update(
    to time: Instant, _ newFaults: FaultBook, _ newOutside: RegistryShelf, _ newFleet: Fleet, _ newFiles: FileTree,
    _ disks: [(host: HostID, disk: KeptNode)]
  ) -> [[UInt8]] {
    var a = Archive()
    var (hasOtherFaults, hasOtherFleet) = (newFaults != faults, newFleet != fleet)
    let oldOutside = outside
    (now, faults, outside, fleet) = (time, newFaults, newOutside, newFleet)
    a.field(&now)
    a.field(&hasOtherFaults)
    if hasOtherFaults { faults.archive(&a) }
    outside.archiveChanges(&a, since: oldOutside)
    var touched = disks.filter { !$0.disk.isUntouched(since: nodes[$0.host.index]) }
    a.list(&touched, (HostID(0), KeptNode())) { a, node in
      a.field(&node.host.number)
      node.disk.archiveChanges(&a, since: nodes[node.host.index])
      nodes[node.host.index] = node.disk
    }
    a.field(&hasOtherFleet)
    if hasOtherFleet { fleet.archive(&a) }
    let oldFiles = outsideFiles
    outsideFiles = newFiles
    if !newFiles.isCopy(of: oldFiles), newFiles != oldFiles { outsideFiles.archiveChanges(&a, since: oldFiles) }
    return a.exactPieces
  }

  /// Takes in what `changes` wrote; false where that makes no sense.
  public mutating func take(_ pieces: [[UInt8]]) -> Bool {
    var a = Archive(readingPieces: pieces)
    a.field(&now)
    var hasOtherFaults = false
    a.field(&hasOtherFaults)
    if hasOtherFaults { faults.archive(&a) }
    outside.archiveChanges(&a, since: RegistryShelf())
    var touched: [HostID] = []
    a.list(&touched, HostID(0)) { a, host in
      a.field(&host.number)
      // Machines may have come since the lab was made.
      if host.index > nodes.count + KeptWorld.mostAtOnce { return a.markBroken() }
      while nodes.count <= host.index { nodes.append(KeptNode()) }
      nodes[host.index].archiveChanges(&a, since: KeptNode())
    }
    // Up to format 2 that was all.
    if a.isAtEnd { return a.isWhole }
    var hasOtherFleet = false
    a.field(&hasOtherFleet)
    if hasOtherFleet { fleet.archive(&a) }
    if !a.isAtEnd { outsideFiles.archiveChanges(&a, since: FileTree()) }
    return a.isWhole && a.isAtEnd
  }

  /// More machines do not come between two notes.
  private static let mostAtOnce = 100_000
}
