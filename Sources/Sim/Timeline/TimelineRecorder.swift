import Engine
import EngineTypes
import Raft
import SimBase
import SimKernel
import SwarmModel
import SwarmNode
import SwarmStore
import World

/// Follows a world from outside, and writes down what is to be seen in it and why.
///
/// After each event it takes the `Pulse` of the node that was touched. Where that has moved, the node is described anew;
/// where a manager knows more to be committed than any before it, its store is compared with the last one, and the differences become
/// rows (`Rows/`) and sentences (`Stories/`). What gathers within a tenth of a virtual second is one `Frame`.
///
/// It changes nothing and draws none of the world's dice, so it may begin and end at any instant.
public struct TimelineRecorder: Sendable {
  private var scene = Scene()
  private var pulses = Table<HostID, Pulse>()
  private var swarms = Table<ClusterID, AgreedState>()
  private var faults: [ActiveFault]
  private var fleetMark: Int
  private var roster = Roster()
  private var tally = RequestTally()

  /// The frame under way, the nodes and stores that it has yet to describe, and the frames that are done.
  private var open: Frame?
  private var staleNodes: Set<HostID> = []
  private var shownStores = Table<ClusterID, Store>()
  private var haveManagersMoved = true
  private var frames: [Frame] = []

  private static let frameLength = Duration.milliseconds(100)
  private static let longestStep = 20_000

  /// Begins with the world as it is.
  public init(_ world: World) {
    (faults, fleetMark) = (world.faults.active, world.fleetMark)
    lookAtAll(in: world)
    if swarms.isEmpty { askDeadManagers(in: world) }
    _ = takeFrames(of: world)
  }

  /// Where no manager lives, the swarm's state is on their disks: a copy of the world starts them and reads it.
  private mutating func askDeadManagers(in world: World) {
    var copy = world
    for host in world.machines where !world[host].isUp {
      copy.accept(.fault(.restart(host)))
      roster.note(host, in: copy)
      followStore(of: host, in: copy)
    }
  }

  /// All rows as the last frame has left them.
  public func whole(at now: Instant) -> Frame { Frame(since: now, at: now, rows: scene.rows) }

  /// What each swarm has agreed on.
  package func swarms(in world: World) -> [SwarmRows] {
    swarms.values.map { SwarmRows(store: $0.store, world: world, roster: roster) }
  }

  /// The store that each swarm has agreed on.
  package var stores: [Store] { swarms.values.map(\.store) }

  /// Takes out the frames that are done.
  public mutating func takeFrames() -> [Frame] {
    defer { frames = [] }
    return frames
  }

  /// Takes out all frames, up to the world's present.
  public mutating func takeFrames(of world: World) -> [Frame] {
    closeFrame(world)
    return takeFrames()
  }

  // MARK: Following

  /// Lets the world run as `World.run` does, and watches.
  public mutating func run(_ world: inout World, until limit: Instant, atMost events: Int) -> Int {
    for handled in 0..<events {
      if let since = open?.since, min(world.nextEventAt ?? limit, limit) > since + TimelineRecorder.frameLength {
        closeFrame(world)
      }
      if world.run(until: limit, atMost: 1) == 0 { return handled }
      look(at: world)
    }
    return events
  }

  /// Hands the world an input, and watches.
  public mutating func accept(_ input: Input, into world: inout World) {
    world.accept(input)
    look(at: world)
  }

  /// After how many events there will be something to tell, as a copy of the world shows; nil if not within a minute.
  public func eventsUntilNews(in world: World) -> Int? {
    var (scout, future) = (self, world)
    _ = scout.takeFrames(of: future)
    for count in 1...TimelineRecorder.longestStep {
      if scout.run(&future, until: world.now + .minutes(1), atMost: 1) == 0 { return nil }
      if scout.open?.happenings.contains(where: { $0.kind != .detail }) ?? false { return count }
    }
    return TimelineRecorder.longestStep
  }

  private mutating func look(at world: World) {
    if world.faults.active != faults || world.fleetMark != fleetMark {
      note(FaultStory(world: world).tell(since: faults), at: world.now)
      (faults, fleetMark) = (world.faults.active, world.fleetMark)
      lookAtAll(in: world)
    } else if let host = world.touchedHost, host != world.laptop, world.isThere(host) {
      look(at: host, in: world)
    }
    for case .exchanged(let exchange) in world.sightings {
      note(tally.count(exchange, in: world, stores: stores), at: world.now)
    }
    let recoveries = tally.takeRecoveries(at: world.now)
    if !recoveries.isEmpty { note(recoveries, at: world.now) }
  }

  private mutating func lookAtAll(in world: World) {
    for host in pulses.keys where !world.isThere(host) {
      pulses[host] = nil
      scene.set(.nodes, world.name(of: host), nil)
    }
    for host in world.machines { look(at: host, in: world) }
    note([], at: world.now)
    haveManagersMoved = true
  }

  private mutating func look(at host: HostID, in world: World) {
    let (before, pulse) = (pulses[host], Pulse(of: host, in: world))
    if pulse == before { return }
    pulses[host] = pulse
    staleNodes.insert(host)
    roster.note(host, in: world)
    let story = MachineStory(host: host, world: world, roster: roster)
    note(before.map { story.tell(from: $0, to: pulse) } ?? [], at: world.now)
    if pulse.raft != before?.raft || pulse.member != before?.member { haveManagersMoved = true }
    followStore(of: host, in: world)
  }

  private mutating func followStore(of host: HostID, in world: World) {
    guard let cluster = world[host].clusterID, let new = AgreedState(at: host, in: world, after: swarms[cluster]) else {
      return
    }
    if let old = swarms[cluster] {
      note(SwarmStory(old: old.store, new: new.store, world: world, roster: roster).tell(), at: world.now)
    }
    swarms[cluster] = new
  }

  private mutating func note(_ happenings: [TimelineEvent], at now: Instant) {
    if open == nil { open = Frame(since: now, at: now, rows: Scene.Rows()) }
    open?.at = now
    for var happening in happenings {
      happening.at = now
      open?.happenings.append(happening)
    }
  }

  // MARK: Describing

  private mutating func closeFrame(_ world: World) {
    guard var frame = open.take() else { return }
    let machines = MachineRows(world: world, roster: roster)
    for host in staleNodes.sorted() where world.isThere(host) {
      scene.set(.nodes, world.name(of: host), machines.row(of: host))
    }
    scene.replace(.faults, by: machines.faults)
    if haveManagersMoved { describeSwarms(in: world) }
    (staleNodes, haveManagersMoved) = ([], false)
    (frame.rows, frame.requests) = (scene.takeChanges(), tally.take())
    if frame.weight > 0 { frames.append(frame) }
  }

  private mutating func describeSwarms(in world: World) {
    var (obstacles, beliefs) = (Table<String, JSON>(), Table<String, JSON>())
    for (cluster, agreed) in swarms {
      let isOver = !roster.hasAnybody(in: cluster, world)
      let rows = SwarmRows(store: isOver ? Store() : agreed.store, world: world, roster: roster)
      rows.changes(since: shownStores[cluster] ?? Store()) { scene.set($0, $1, $2) }
      rows.addObstacles(to: &obstacles)
      for (host, pulse) in pulses where pulse.raft.map({ $0.applied != agreed.index }) ?? false {
        if world[host].clusterID == cluster { rows.addBeliefs(of: host, to: &beliefs) }
      }
      shownStores[cluster] = isOver ? nil : agreed.store
      if isOver { swarms[cluster] = nil }
    }
    scene.replace(.obstacles, by: obstacles)
    scene.replace(.beliefs, by: beliefs)
  }
}
