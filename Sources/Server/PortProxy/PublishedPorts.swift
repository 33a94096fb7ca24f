import HTTP
import LabStore
import NIOCore
import NIOPosix
import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The lab's published ports, open on the laptop: on every node's loopback address, and on 127.0.0.1 for the first node that is
/// up and has the port.
///
/// A listener opens when a port opens in the lab, and closes when it closes; connections go on. The lab is looked at when its
/// mark has changed, fifty times a second at most and for a millisecond at a time, so that a thousand nodes hold up nobody.
/// Whoever asks for something is told once the ports of his node are as they should be (`look`). A number that cannot be had
/// here is replaced by another one, and the log says so once.
package final class PublishedPorts {
  /// A port of a node, or, without a node, of all: one that is open on 127.0.0.1.
  private struct Spot: Hashable {
    var node: Int?
    var number: UInt16
    var isUDP: Bool
  }

  /// A listening socket.
  private final class Listener {
    let place: String
    var channel: (any Channel)?
    var isWanted = true
    init(_ place: String) { self.place = place }
  }

  /// Where the lab's proxy listens; nil where it could not.
  package private(set) var proxy: String?

  /// The loopback address that leads to each node; the same one for all where only 127.0.0.1 exists.
  package private(set) var addresses: [String]

  private unowned let lab: any PortHost
  /// Where what clients have yet to read may wait.
  private let folder: String
  /// The ports of each node, as they were last seen.
  private var ports: [[LabPort]]
  /// The same by their spots.
  private var portsBySpot: [Spot: LabPort] = [:]
  private var listeners: [Spot: Listener] = [:]
  /// On how many nodes a port is open.
  private var holders: [Spot: Int] = [:]
  /// Ports of which the log has said that they are elsewhere, or nowhere.
  private var told: Set<Spot> = []

  private var mark: UInt64?
  private var survey: (Int) -> [LabPort] = { _ in [] }
  private var nextNode = 0
  private var nodesLeft = 0
  private var lookedAt = NIODeadline.uptimeNanoseconds(0)
  /// Whether the lab has yet to be looked at, since the last look was too short a while ago or did not get to the end.
  package private(set) var isLate = false

  /// How long after a look the next one may come, and how long it may take.
  package static let pause = TimeAmount.milliseconds(20)
  private static let slice = TimeAmount.milliseconds(1)

  /// The ports of a lab whose nodes listen on these TCP addresses; none is open yet.
  package init(_ lab: any PortHost, beside endpoints: [String], folder: String) {
    (self.lab, self.folder) = (lab, folder)
    // The laptop itself has no address but 127.0.0.1.
    addresses = endpoints.map { $0.isEmpty ? Loopback.localhost : String($0.prefix { $0 != ":" }) }
    ports = Array(repeating: [], count: endpoints.count)
  }

  /// A machine has come to the lab, and this address leads to it.
  package func add(_ address: String, number: Int) {
    if number < addresses.count { return }  // After a rewind a number is used again.
    addresses.append(address)
    ports.append([])
  }

  // MARK: Looking

  /// Looks at the lab if it is time to.
  package func lookAgain() {
    let now = NIODeadline.now()
    isLate = now - lookedAt < PublishedPorts.pause
    if isLate { return }
    look(until: now + PublishedPorts.slice)
    lookedAt = .now()
    isLate = nodesLeft > 0
  }

  /// Looks at all nodes that may have changed.
  package func look() { look(until: .distantFuture) }

  /// Looks at all nodes of a world that was replaced.
  package func lookAnew() {
    mark = nil
    look()
  }

  /// Looks at one node.
  package func look(at node: Int) { set(node, lab.world.surveyPorts()(node)) }

  private func look(until end: NIODeadline) {
    let mark = lab.world.portsMark()
    if mark != self.mark { (self.mark, survey, nodesLeft) = (mark, lab.world.surveyPorts(), ports.count) }
    while nodesLeft > 0 {
      set(nextNode, survey(nextNode))
      nextNode = (nextNode + 1) % ports.count
      nodesLeft -= 1
      if NIODeadline.now() >= end { return }
    }
  }

  private func set(_ node: Int, _ new: [LabPort]) {
    let old = ports[node]
    if new == old { return }
    ports[node] = new
    for port in old { portsBySpot[Spot(node: node, number: port.number, isUDP: port.isUDP)] = nil }
    for port in new.reversed() { portsBySpot[Spot(node: node, number: port.number, isUDP: port.isUDP)] = port }
    let (before, after) = (Set(old), Set(new))
    for port in old where !after.contains(port) {
      close(Spot(node: node, number: port.number, isUDP: port.isUDP))
      let shared = Spot(number: port.number, isUDP: port.isUDP)
      holders[shared, default: 1] -= 1
      if holders[shared] == 0 { close(shared) }
    }
    for port in new where !before.contains(port) {
      let shared = Spot(number: port.number, isUDP: port.isUDP)
      holders[shared, default: 0] += 1
      open(shared, on: Loopback.localhost)
      // Only the node itself can reach it there, and so only 127.0.0.1 leads to it here.
      if !port.isWithin && node != lab.plan.nodes.count {
        open(Spot(node: node, number: port.number, isUDP: port.isUDP), on: addresses[node])
      }
    }
  }

  /// The port that somebody means who comes to a spot; nil if it has just closed.
  private func destination(of spot: Spot) -> LabPort? {
    // What the laptop's own Docker has published is meant first: there it would be on 127.0.0.1 itself.
    let laptop = lab.plan.nodes.count
    for node in spot.node.map({ [$0] }) ?? [laptop] + ports.indices.filter({ $0 != laptop }) where lab.world.isUp(node)
    {
      if let port = portsBySpot[Spot(node: node, number: spot.number, isUDP: spot.isUDP)] { return port }
    }
    return nil
  }

  // MARK: Listening

  private func open(_ spot: Spot, on address: String) {
    if listeners[spot] != nil || lab.plan.isConfined { return }
    // The lab needs files for its clients, too.
    if listeners.count >= lab.limiter.fileLimit / 2 {
      return tell(spot, "is not open on \(address): this process may have \(lab.limiter.fileLimit) files open")
    }
    do throws(IOError) {
      let (socket, trouble) = try bind(spot, on: address)
      let listener = Listener("\(address):\(socket.number)")
      listeners[spot] = listener
      if let trouble {
        tell(spot, "answers on \(listener.place): \(address):\(spot.number) cannot be had (\(trouble))")
      }
      serve(socket, spot, listener)
    } catch {
      tell(spot, "is not open on \(address): \(systemText(error.errnoCode))")
    }
  }

  /// Binds the port's own number or, where that is taken or needs a right, one that is easy to remember, or any.
  private func bind(_ spot: Spot, on address: String) throws(IOError) -> (ListeningSocket, trouble: String?) {
    var numbers: [UInt16] = [spot.number, 0]
    if spot.number < 10_000 { numbers.insert(20_000 + spot.number, at: 1) }
    // There the port's own number is for whoever means no node.
    if spot.node != nil && address == Loopback.localhost { numbers = [0] }
    var trouble: IOError?
    for number in numbers {
      do throws(IOError) {
        return (try ListeningSocket(on: address, number, isUDP: spot.isUDP), trouble.map { systemText($0.errnoCode) })
      } catch {
        if ![EADDRINUSE, EACCES, EPERM].contains(error.errnoCode) { throw error }
        trouble = trouble ?? error
      }
    }
    throw trouble ?? IOError(errnoCode: EADDRINUSE, reason: "bind")
  }

  private func serve(_ socket: ListeningSocket, _ spot: Spot, _ listener: Listener) {
    let (loop, folder) = (lab.loop, folder)
    let bound = NIOLoopBound((ports: self, lab: lab), eventLoop: loop)
    let serving: EventLoopFuture<any Channel>
    if spot.isUDP {
      serving = DatagramBootstrap(group: loop)
        .channelInitializer { channel in
          channel.eventLoop.makeCompletedFuture {
            let (ports, lab) = bound.value
            let handler = PortDatagrams(lab) { [weak ports] in ports?.destination(of: spot) }
            try channel.pipeline.syncOperations.addHandler(handler)
          }
        }.withBoundSocket(socket.file)
    } else {
      serving = bootstrap { channel in
        let (ports, lab) = bound.value
        try PortConnection.install(on: channel, lab, folder: folder) { [weak ports] in ports?.destination(of: spot) }
      }.withBoundSocket(socket.file)
    }
    serving.assumeIsolated().whenSuccess { channel in
      if !listener.isWanted { return channel.close(promise: nil) }
      listener.channel = channel
      // NIO has made the line shorter.
      if !spot.isUDP { listen(socket.file, ListeningSocket.backlog) }
    }
  }

  private func bootstrap(_ install: @escaping @Sendable (any Channel) throws -> Void) -> ServerBootstrap {
    let lab = NIOLoopBound(lab, eventLoop: lab.loop)
    return ServerBootstrap(group: lab.value.loop)
      .serverChannelOption(.maxMessagesPerRead, value: 16)
      .serverChannelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(AcceptCounter(lab.value.limiter, staysOpen: false))
        }
      }
      .childChannelOption(.allowRemoteHalfClosure, value: true)
      .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
      .childChannelOption(.writeBufferWaterMark, value: .init(low: 256 << 10, high: 1 << 20))
      .childChannelInitializer { channel in channel.eventLoop.makeCompletedFuture { try install(channel) } }
  }

  private func close(_ spot: Spot) {
    guard let listener = listeners.removeValue(forKey: spot) else { return }
    listener.isWanted = false
    listener.channel?.close(promise: nil)
  }

  /// Says something about a port, once for all nodes: they mostly share it.
  private func tell(_ spot: Spot, _ words: String) {
    if !told.insert(Spot(number: spot.number, isUDP: spot.isUDP)).inserted { return }
    lab.log("port \(spot.number)/\(spot.isUDP ? "udp" : "tcp") of the lab \(words). `swarmlab ports` shows all.")
  }

  /// Opens the lab's proxy: on an address beside the nodes' own, or where only 127.0.0.1 exists on any port of that.
  package func openProxy() {
    let address = Loopback.proxy(in: lab.plan.block)
    let numbers: [UInt16] = Loopback.isSingleAddress ? [0] : [3_128, 0]
    let (folder, lab) = (folder, NIOLoopBound(lab, eventLoop: lab.loop))
    for number in numbers {
      guard let socket = try? ListeningSocket(on: address, number, isUDP: false) else { continue }
      proxy = "\(address):\(socket.number)"
      _ = bootstrap { channel in try PortConnection.installProxy(on: channel, lab.value, folder: folder) }
        .withBoundSocket(socket.file)
      return
    }
    lab.value.log("the lab has no proxy: no port of its loopback addresses could be had")
  }

  /// Opens the proxy on a unix socket.
  package func openProxy(at path: String) {
    let (folder, lab) = (folder, NIOLoopBound(lab, eventLoop: lab.loop))
    bootstrap { channel in try PortConnection.installProxy(on: channel, lab.value, folder: folder) }
      .bind(unixDomainSocketPath: path).whenFailure { lab.value.log("the lab has no proxy: \($0)") }
  }

  // MARK: Telling

  /// The lowest 20 TCP ports, each with the first node that has it. `place` is where it answers on this machine.
  package var firstHolders: [(port: LabPort, place: String?)] {
    holders.keys.filter { !$0.isUDP }.sorted { $0.number < $1.number }.prefix(20).compactMap { spot in
      destination(of: spot).map { ($0, listeners[spot]?.place) }
    }
  }

  /// Whether a port is open for whoever is not on its node.
  func isOpen(_ port: LabPort) -> Bool {
    look(at: port.node)
    return ports[port.node].contains(port)
  }

  /// Where a node's ports answer here, in order: on its own address, and on 127.0.0.1 if it is the first that has the port.
  package func answers(of node: Int) -> [(port: LabPort, places: [String])] {
    ports[node].map { port in
      let own = Spot(node: node, number: port.number, isUDP: port.isUDP)
      let shared = Spot(number: port.number, isUDP: port.isUDP)
      let isFirst = destination(of: shared)?.node == node
      return (port, [listeners[own]?.place, isFirst ? listeners[shared]?.place : nil].compactMap { $0 })
    }
  }
}
