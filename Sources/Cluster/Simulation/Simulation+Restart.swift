import SimBase
import World

extension Simulation {
  /// Encodes the changes to the machines' disks since the state in `persisted`, so that the lab server can save them.
  /// Then updates `persisted` to the current state.
  public mutating func encodeDiskChanges(since persisted: inout PersistedWorld) -> [[UInt8]] {
    persisted.encodeChanges(in: &world)
  }

  /// Stops all machines and restarts them from their encoded disks, as when the user's computer reboots. With
  /// `gracefully`, containers shut down first. Open client connections are lost.
  ///
  /// `persisted` is the previously saved state. It is updated with the disk changes made since then, and the size of
  /// those changes in bytes is returned.
  @discardableResult
  public mutating func restart(from persisted: inout PersistedWorld, gracefully inGoodOrder: Bool = false) -> Int {
    if inGoodOrder { world.shutDown() }
    var read = persisted
    let changes = encodeDiskChanges(since: &persisted)
    precondition(read.tryApplyEncodedDelta(changes), "what was written cannot be read")
    persisted = read
    dropAllConnections()
    var plan = world.plan
    var rng = SeededRNG(seed: plan.seed, label: "restart")
    plan.seed = rng.next()
    world = World(plan, from: read)
    checkAllInvariants()
    return changes.reduce(0) { $0 + $1.count }
  }
}
