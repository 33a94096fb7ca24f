import Engine
import EngineAPI
import EngineTypes
import Shell
import SimBase
import SimKernel
import SimSockets
import SwarmNode

/// The whole lab as one value: clock, queue, network, nodes, requests in flight.
///
/// It changes in one way only: an input is accepted, or the run loop takes the next event and lets the node that owns it
/// step. Equal seeds, plans and inputs at equal instants give equal histories, and a copy is a snapshot: the copy and the
/// original go on alike, or apart.
public struct World: Sendable {
  /// What can be in the queue.
  enum Event: BitwiseCopyable, Sendable {
    /// A node asked to be woken.
    case wake(HostID)
    /// The network has something to do.
    case network(NetworkEvent)
    /// A sync of a node's log ends; so many records are durable, unless the node has died meanwhile.
    case synced(HostID, records: UInt32, boot: UInt32)
    /// A lasting fault's time is over.
    case faultEnds(FaultID)
    /// A node that shuts down takes its next step, unless it has died meanwhile.
    case stopping(HostID, boot: UInt32)
    /// Something that containers or people send each other goes on.
    case traffic(TrafficEvent)
    /// Somebody has done something with a machine on the laptop's own Docker.
    case machine
    /// A command that administers a node goes on.
    case nodeCommand(Int)
  }

  /// What waits for a node that stands still.
  enum Stashed: Sendable {
    case notice(NetworkNotice<Wire>)
    case synced(records: UInt32, boot: UInt32)
    case input(Input)
    case news(ProgramID, NetEvent)
  }

  /// All nodes by number, each behind a pointer: a snapshot shares those to which nothing happens.
  struct Sites: Sendable {
    private var places: [Aside<Site>] = []
    /// To which something has happened since `takeTouched`, in the order in which it did, and the same by number.
    private var touched: [HostID] = []
    private var isTouched: [Bool] = []

    subscript(host: HostID) -> Site {
      _read { yield places[host.index].value }
      _modify {
        if !isTouched[host.index] {
          isTouched[host.index] = true
          touched.append(host)
        }
        yield &places[host.index].value
      }
    }

    mutating func append(_ site: Site) {
      places.append(Aside(site))
      touched.append(HostID(isTouched.count))
      isTouched.append(true)
    }

    mutating func touchAll() {
      touched = places.indices.map { HostID($0) }
      isTouched = Array(repeating: true, count: places.count)
    }

    mutating func takeTouched() -> [HostID] {
      defer { touched = [] }
      for host in touched { isTouched[host.index] = false }
      return touched
    }
  }

  /// A node, the requests at its API, and what the loop knows about it.
  struct Site: Sendable {
    var node: SwarmNode
    var service: EngineService
    /// When the earliest wake in the queue comes; an earlier deadline adds another, a later one does not.
    var armed: Instant?
    /// Counts boots, so that a sync that was under way at a crash is told from later ones.
    var boot: UInt32 = 0
    /// Whether its processes stand still.
    var isFrozen = false
    /// Whether it is shutting down, and takes no more requests.
    var isStopping: Bool = false
    /// What has come for it meanwhile.
    var stash: [Stashed] = []
    /// Whether the machine is on although its engine is not, or is to stay on once that has stopped.
    var runsWithoutEngine: Bool = false
    /// Whether its container's networks were changed while it was off.
    var isRewired: Bool = false
    /// The node's stored files when its container on the laptop's Docker last got a view; nil without such a container.
    var filesInView: FileTree?
  }

  /// The clock.
  public internal(set) var now = Instant.zero
  /// How many events have been handled.
  public private(set) var handledEvents: UInt64 = 0
  /// The node at which something last happened: an event or an input touches one at most.
  public private(set) var touchedHost: HostID?
  /// How often a manager was asked for `--force-new-cluster` or given a backup, which may lose what was committed.
  public internal(set) var forcedClusters: Int = 0
  private var last: Event?

  /// What it was made of, and the machines that have come since.
  public internal(set) var plan: WorldPlan
  /// The nodes that there are, in the plan's order.
  public internal(set) var hosts: [HostID]
  /// The laptop itself, on whose own Docker machines are containers. It is there once somebody has asked that for something.
  public let laptop: HostID
  var fleet: Fleet
  /// Another number as soon as machines have come or gone, or have been switched on or off on the laptop's Docker.
  public internal(set) var fleetMark = 0
  /// What has become of machines there, and is yet to be seen to.
  var machineNews: [MachineNews] = []
  var nodeCommands: Table<Int, NodeCommand> = [:]
  /// What shells have seen of nodes, and the disks that it was made from.
  var shownFiles: Table<HostID, (files: FileTree, disk: KeptNode)> = [:]
  /// What the user should know of how the disks of an earlier build were migrated.
  public internal(set) var migrationNotices: [String] = []
  var isShuttingDown = false
  /// The faults that last now.
  public internal(set) var faults = FaultBook()
  /// What each lasting fault has stopped. Where the network counts that, minus its count at the fault's beginning.
  var faultHits: Table<FaultID, Int> = [:]
  /// How many faults had had an effect when they were mended.
  public internal(set) var effectiveFaults: Int = 0
  var queue = EventQueue<Event>()
  var network: SimNetwork<Wire>
  /// The nodes' addresses, by number.
  var addresses: [IPv4Address] = []
  var traffic: Traffic
  var sites = Sites()
  /// What was pushed to registries out in the world.
  var outside = RegistryShelf()
  /// What was written to file servers out in the world, in a folder for each.
  var outsideFiles: FileTree = FileTree()
  /// When a start last failed for want of a server, by its address.
  var missingServers: Table<String, Instant> = [:]
  var shareMounts: [ShareMount] = []
  private var hostsByRequest = Table<RequestID, HostID>()
  private var outputs: [EngineOutput] = []
  var realOrders: [(host: HostID, order: RealOrder)] = []
  private var hasher = TraceHasher()
  /// Covers what `hasher` leaves out of the inputs.
  private var inputHasher: TraceHasher = TraceHasher()

  /// A world of machines that have just been switched on: new ones, in no swarm, or those that were kept.
  ///
  /// Kept ones start again from their disks, at the instant at which they were left, but for those that a fault keeps down;
  /// faults that have a time of their own end when they would have.
  public init(_ plan: WorldPlan, from kept: KeptWorld? = nil) {
    fleet = kept?.fleet ?? Fleet()
    laptop = HostID(plan.nodes.count)
    self.plan = plan
    self.plan.nodes += fleet.added
    hosts = []
    let dice = Dice(seed: plan.seed, label: "world")
    network = SimNetwork(
      link: .init(latency: plan.linkLatency, jitter: plan.linkJitter), dice: dice.forked("network"))
    traffic = Traffic(dice: dice)
    for (number, node) in self.plan.nodes.enumerated() {
      install(node, as: HostID(number), kept: kept.flatMap { $0.node(number) })
    }
    if let kept {
      (now, outside, outsideFiles) = (kept.now, kept.outside, kept.outsideFiles)
      for (container, host) in fleet.machines {
        setAsideStaleCopy(of: host, in: container)
        showFiles(of: host, in: container)
      }
      restore(kept.faults)
    }
  }

  /// Puts a machine in its place, and on the network.
  mutating func install(_ node: WorldPlan.NodePlan, as host: HostID, kept: KeptNode?) {
    var node = node
    if let moved = kept?.address, node.daemon.hosted == nil { (node.ip, plan.nodes[host.index].ip) = (moved, moved) }
    addresses.append(IPv4Address(node.ip) ?? .any)
    let machine = machine(of: node, as: host, kept: kept, dice: "node/\(host.number)")
    sites.append(Site(node: machine, service: EngineService()))
    if !fleet.gone.contains(host) { plugIn(host) }
  }

  /// Puts a machine on the network.
  mutating func plugIn(_ host: HostID) {
    network.attach(host, ip: plan.nodes[host.index].ip)
    hosts.append(host)
    fleetMark += 1
  }

  /// The machine that a plan asks for, with the dice of this label.
  func machine(of node: WorldPlan.NodePlan, as host: HostID, kept: KeptNode?, dice label: String) -> SwarmNode {
    var engine = plan.engine
    engine.daemon = node.daemon
    (engine.cpus, engine.memory) = (node.daemon.cpus ?? engine.cpus, node.daemon.memoryBytes ?? engine.memory)
    engine.reachesLab = true
    if host != laptop { engine.address = IPv4Address(node.ip) }
    engine.surroundings = node.subnet.map { [$0] } ?? []
    if host == laptop {
      engine.hostsMachines = true
      engine.real = nil
      engine.machineAuthority = plan.authority ?? .seed(plan.seed)
      engine.imagesAtHand += (try? ImageReference(Engine.machineImage)).map { [$0] } ?? []
    }
    return SwarmNode(
      host: host, hostname: node.hostname ?? node.name, ip: node.daemon.hosted == nil ? node.ip : NetAddress.loopbackIP,
      kept: kept, syncTime: plan.diskSync, dice: Dice(seed: plan.seed, label: "world").forked(label), engine: engine)
  }

  // MARK: Looking

  /// When the next event happens; nil if nothing will ever happen by itself.
  public var nextEventAt: Instant? { queue.nextInstant }
  /// The hash of the history so far: every input, event and output.
  public var traceHash: UInt64 { wholeHasher.digest }
  /// The part of that which a journal records, to notice that a replay of the same inputs goes another way.
  public var replayHash: UInt64 { hasher.digest }
  /// The hash of the history so far, as sixteen hexadecimal digits.
  public var traceHex: String { wholeHasher.hex }
  private var wholeHasher: TraceHasher {
    var whole = hasher
    whole.mix(inputHasher.digest)
    return whole
  }
  /// What was handled last, in words, for comparing two histories event by event.
  public var lastEvent: String {
    switch last {
    case .wake(let host): "wake \(host.number)"
    case .network(let event): "network \(event)"
    case .synced(let host, let records, let boot): "synced \(host.number), \(records) records, boot \(boot)"
    case .faultEnds(let id): "fault \(id) ends"
    case .stopping(let host, _): "stopping \(host.number)"
    case .traffic(let event): "traffic \(event)"
    case .machine: "machine"
    case .nodeCommand(let id): "node command \(id)"
    case nil: "input"
    }
  }
  /// A node.
  public func node(_ host: HostID) -> SwarmNode { sites[host].node }
  /// A node, lent: who asks for one field of it pays for no copy.
  public subscript(host: HostID) -> SwarmNode { _read { yield sites[host].node } }
  /// The node of this name; nil if there is none.
  public func host(named name: String) -> HostID? { hosts.first { plan.nodes[$0.index].name == name } }
  /// Whether packets pass between two nodes.
  public func canReach(_ a: HostID, _ b: HostID) -> Bool { network.canReach(a, b) }
  /// Whether a node's processes stand still.
  public func isFrozen(_ host: HostID) -> Bool { sites[host].isFrozen }

  // MARK: Running

  /// Accepts something from outside, at the world's present instant.
  public mutating func accept(_ input: Input) {
    last = nil
    traffic.sightings = []
    hasher.mix(0xFFFF_0000)
    hasher.mix(UInt64(bitPattern: now.nanoseconds))
    input.mixPayload(into: &hasher)
    input.mixDetails(into: &inputHasher)
    if !hasLaptop, input.host == laptop { raiseLaptop() }
    perform(input)
    scheduleTraffic(cause: 0)
  }

  /// Does what an input asks for, or keeps it for a node that stands still.
  mutating func perform(_ input: Input) {
    if let host = input.host ?? input.request.flatMap({ hostsByRequest[$0] }), sites[host].isFrozen {
      if case .request(let id, _, _) = input { hostsByRequest[id] = host }
      return sites[host].stash.append(.input(input))
    }
    if take(input) { return }
    switch input {
    case .connect(let id, let origin, let target, let transport):
      open(.caller(id), from: origin, to: target, over: transport)
    case .run(let id, let origin, let words): run(words, for: id, at: origin)
    case .request(let id, let host, let request):
      hostsByRequest[id] = host
      if !sites[host].node.isUp || sites[host].isStopping {
        refuseConnection(id)
        return
      }
      if request.target.hasSuffix("/swarm/init"), (try? JSON.parse(request.body))?["ForceNewCluster"].bool == true {
        forcedClusters += 1
      }
      if host == laptop { showDataRoot(copiedBy: request) }
      let request = lookingUpManagers(in: request, at: host)
      touch(host, cause: 0) { site, now, out in
        site.service.begin(id, request, on: &site.node, at: now, into: &out)
      }
    case .bytes(let id, let bytes):
      guard let host = hostsByRequest[id] else { return }
      touch(host, cause: 0) { site, now, out in
        site.service.received(bytes, for: id, on: &site.node, at: now, into: &out)
      }
    case .closeWriting(let id):
      guard let host = hostsByRequest[id] else { return }
      touch(host, cause: 0) { site, now, out in
        site.service.inputEnded(id, on: &site.node, at: now, into: &out)
      }
    case .hangUp(let id):
      guard let host = hostsByRequest.removeValue(id) else { return }
      touch(host, cause: 0) { site, now, out in
        site.service.hangUp(id, on: &site.node, at: now)
      }
    case .fault(let fault, let span, let selectors):
      befall(FaultParser.Order(fault: fault, span: span, selectors: selectors))
    case .daemon(let host, let event): befall(event, host)
    case .real(let host, let report): take(report, at: host)
    case .files(let host, let changes): apply(changes, to: host)
    }
  }

  /// Handles the events that are due up to `limit`, at most so many; then, if none is left before it, the clock reads `limit`.
  ///
  /// Returns how many events were handled.
  @discardableResult
  public mutating func run(until limit: Instant, atMost events: Int = .max) -> Int {
    var handled = 0
    while handled < events, let entry = queue.popFirst(upTo: limit) {
      now = Instant(nanoseconds: entry.instant)
      handle(entry)
      handled += 1
    }
    if handled < events && now < limit { now = limit }
    return handled
  }

  /// Takes out what has been answered, in order.
  public mutating func drainOutputs() -> [EngineOutput] {
    defer { outputs = [] }
    return outputs
  }

  /// The nodes to which something has happened since this was last asked.
  mutating func takeTouchedHosts() -> [HostID] { sites.takeTouched() }

  /// Lets `takeTouchedHosts` name them all.
  mutating func touchAllHosts() { sites.touchAll() }

  private mutating func handle(_ entry: EventQueue<Event>.Entry) {
    handledEvents += 1
    last = entry.event
    if !traffic.sightings.isEmpty { traffic.sightings.removeAll(keepingCapacity: true) }
    hasher.mix(UInt64(bitPattern: entry.instant))
    switch entry.event {
    case .wake(let host):
      hasher.mix(1 << 32 | UInt64(host.number))
      wake(host, entry)
    case .network(let event):
      hasher.mix(2 << 32)
      if let (host, notice) = network.handle(event, at: now) {
        hasher.mix(UInt64(host.number))
        tell(host, notice, cause: entry.sequence)
      } else {
        scheduleNetwork(cause: entry.sequence)
      }
    case .synced(let host, let records, let boot):
      hasher.mix(3 << 32 | UInt64(host.number))
      synced(host, records: records, boot: boot, cause: entry.sequence)
    case .faultEnds(let id):
      hasher.mix(4 << 32 | UInt64(id.number))
      faultEnds(id)
    case .stopping(let host, let boot):
      hasher.mix(7 << 32 | UInt64(host.number))
      continueStop(of: host, boot: boot)
    case .traffic(let event):
      hasher.mix(5 << 32)
      handle(event, cause: entry.sequence)
    case .machine:
      hasher.mix(6 << 32)
      handleMachineNews()
    case .nodeCommand(let id):
      hasher.mix(8 << 32)
      continueNodeCommand(id)
    }
    scheduleTraffic(cause: entry.sequence)
  }

  private mutating func handle(_ event: TrafficEvent, cause: UInt64) {
    switch event {
    case .knock(let id): knock(id)
    case .arrive(let id): arrive(id)
    case .deliver(let place): arrived(traffic.deliveries.remove(place), cause: cause)
    case .resend(let id, let fromCaller): resend(id, fromCaller: fromCaller)
    case .hostCommandDue(let id): wakeHostCommand(id)
    case .asked(let id): asked(id)
    }
  }

  private mutating func scheduleTraffic(cause: UInt64) {
    if traffic.schedule.isEmpty { return }
    for (event, instant) in traffic.schedule { queue.schedule(.traffic(event), at: instant, causedBy: cause) }
    traffic.schedule.removeAll(keepingCapacity: true)
  }

  mutating func synced(_ host: HostID, records: UInt32, boot: UInt32, cause: UInt64) {
    if sites[host].boot != boot { return }
    if sites[host].isFrozen {
      return sites[host].stash.append(.synced(records: records, boot: boot))
    }
    touch(host, cause: cause) { site, now, _ in
      site.node.diskSynced(records: Int(records), at: now)
    }
  }

  private mutating func wake(_ host: HostID, _ entry: EventQueue<Event>.Entry) {
    // A wake that an earlier one has made needless finds another armed instant.
    if sites[host].armed != now { return }
    sites[host].armed = nil
    // What is due is seen to when the node goes on.
    if sites[host].isFrozen { return }
    touch(host, cause: entry.sequence) { site, now, out in
      site.node.wake(at: now)
      site.service.wake(on: &site.node, at: now, into: &out)
    }
  }

  mutating func tell(_ host: HostID, _ notice: NetworkNotice<Wire>, cause: UInt64) {
    if sites[host].isFrozen {
      sites[host].stash.append(.notice(notice))
      return scheduleNetwork(cause: cause)
    }
    let nodes = plan.nodes
    touch(host, cause: cause) { site, now, _ in
      site.node.handle(notice, at: now) { nodes[$0.index].ip }
    }
  }

  /// Lets something happen at a node, and sees to what follows: requests that were waiting for it, wakes, syncs, packets.
  mutating func touch(
    _ host: HostID, cause: UInt64,
    _ body: (inout Site, Instant, inout Outbox<EngineOutput>) -> Void
  ) {
    if host == laptop { for container in self[host].engine.containersWithExecs { showDataRoot(in: container) } }
    if !shareMounts.isEmpty { syncShares(of: host, fetching: true) }
    touchedHost = host
    var out = Outbox<EngineOutput>()
    let now = now
    connected(host) { site in
      body(&site, now, &out)
      site.resume(at: now, into: &out)
    }
    // Lent by `self`: through `sites[host].node` Swift 6.3 gives the node back before its engine is read, in debug builds.
    if self[host].engine.hasRegistryCalls { carryRegistryCalls(from: host, into: &out) }
    if self[host].engine.hasEndpointNews { takeEndpointNews(of: host) }
    if !faults.active.isEmpty { endFaultsOfDeadTasks(on: host) }
    if self[host].engine.hasNetworkCalls { carryNetworkCalls(from: host) }
    if self[host].engine.hasServerNeeds { settleServerNeeds(of: host) }
    if !shareMounts.isEmpty { syncShares(of: host, fetching: false) }
    if self[host].engine.hasRealOrders { takeRealOrders(of: host) }
    if host == laptop, self[host].engine.hasMachineNews { takeMachineNews() }
    passOnFileChanges(at: host)
    publish(&out)
    scheduleNetwork(cause: cause)
    if let records = sites[host].node.takeSyncRequest() {
      let event = Event.synced(host, records: UInt32(records), boot: sites[host].boot)
      queue.schedule(event, at: now + sites[host].node.disk.syncTime, causedBy: cause)
    }
    arm(host, cause: cause)
  }

  /// Lets something happen at a node, and has done what it then wants of the network.
  @discardableResult
  mutating func connected<Result>(_ host: HostID, _ body: (inout Site) -> Result) -> Result {
    network.lend(&sites[host].node.uplink)
    let result = body(&sites[host])
    network.carryOut(&sites[host].node.uplink, of: host, at: now)
    return result
  }

  private mutating func arm(_ host: HostID, cause: UInt64) {
    // Field by field: a copy of the whole node would cost more than all the rest of an event.
    guard
      let next = earliest(sites[host].node.findDeadline(), sites[host].service.nextDeadline)
    else { return }
    let due = max(next, now)
    if let armed = sites[host].armed, armed <= due { return }
    sites[host].armed = due
    queue.schedule(.wake(host), at: due, causedBy: cause)
  }

  mutating func scheduleNetwork(cause: UInt64) {
    if network.schedule.isEmpty { return }
    for (event, instant) in network.schedule { queue.schedule(.network(event), at: instant, causedBy: cause) }
    network.forgetSchedule()
  }

  private mutating func publish(_ out: inout Outbox<EngineOutput>) {
    for output in out.drain() {
      output.mix(into: &hasher)
      if output.isLast { hostsByRequest[output.request] = nil }
      give(output)
    }
  }

  /// Hands an output to whoever asked: out of the world, or to a program in it.
  private mutating func give(_ output: EngineOutput) {
    if output.request.isWithin { answerWithin(output) } else { outputs.append(output) }
  }

  /// Hands something out that no request at a node's API has asked for.
  mutating func post(_ output: EngineOutput) {
    output.mix(into: &hasher)
    outputs.append(output)
  }

  /// Who has asked something of a node that has just died finds the connection gone.
  mutating func closeRequests(at host: HostID) {
    for (id, owner) in hostsByRequest where owner == host {
      hostsByRequest[id] = nil
      give(.closed(id))
    }
  }

  private mutating func refuseConnection(_ id: RequestID) {
    hostsByRequest[id] = nil
    give(.closed(id))
  }
}

extension World.Site {
  /// Lets requests hear what the node has for them, until neither has more for the other.
  mutating func resume(at now: Instant, into out: inout Outbox<EngineOutput>) {
    while node.hasNews || service.isDueToServe(node) {
      service.resume(on: &node, at: now, into: &out)
    }
  }
}
