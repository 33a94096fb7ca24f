import SimBase
import World

extension Simulation {
  /// What has changed on the machines' disks since `kept`, which is up to date afterwards: the bytes that a server writes down.
  public mutating func changes(since kept: inout KeptWorld) -> [[UInt8]] { kept.changes(in: &world) }

  /// Ends all machines together and starts them again from the bytes of what they had on their disks, as when the laptop under
  /// them reboots; `inGoodOrder` lets containers end first. Whoever was asking finds the connection gone.
  ///
  /// `kept` is what was written down before, and is up to date afterwards: the bytes are what has changed since. Returns how
  /// many there were.
  @discardableResult
  public mutating func restart(from kept: inout KeptWorld, inGoodOrder: Bool = false) -> Int {
    if inGoodOrder { world.shutDown() }
    var read = kept
    let changes = changes(since: &kept)
    precondition(read.take(changes), "what was written cannot be read")
    kept = read
    loseConnections()
    var plan = world.plan
    var dice = Dice(seed: plan.seed, label: "restart")
    plan.seed = dice.next()
    world = World(plan, from: read)
    sweep()
    return changes.reduce(0) { $0 + $1.count }
  }
}
