import Engine
import LabStore
import SimBase
import SimSockets

/// Translates a real container's IP packets into `NetworkProgramAction`s, and `NetworkProgramEvent`s into packets. DNS, virtual IPs, the
/// routing mesh and faults are thus simulated in the same way for real and simulated containers.
final class PacketRouter {
  /// The protocol and addresses that identify a connection. `near` is the address at the container's end.
  private struct ConnectionKey: Hashable {
    var kind: IPv4Packet.IPProtocolNumber
    var near: SocketAddress
    var far: SocketAddress
  }

  private struct Connection {
    let ends: ConnectionKey
    /// The TCP state, or nil for UDP.
    var tcp: TCPEndpoint?
    /// The start of the packet that opened the connection, for quoting in an ICMP error.
    var opening: [UInt8] = []
    var quietTicks = 0
  }

  static let tickMilliseconds = 250
  /// The number of timer ticks after which an idle UDP connection expires. This equals one minute without a datagram.
  private static let idleTickLimit = 60_000 / tickMilliseconds
  private static let pendingPingLimit = 256

  /// The container's IP addresses with their subnets. The default route goes through the last one.
  var interfaces: [(address: IPv4Address, subnet: IPv4Subnet)] = []
  /// Called for each connection that the container opens.
  var onDial: (RealContainerActivity.Destination) -> Void = { _ in }
  private let toPlug: (SidecarFrameKind, [UInt8]) -> Void
  private let order: (NetworkProgramAction) -> Void
  private var connections: [SocketID: Connection] = [:]
  private var sockets: [ConnectionKey: SocketID] = [:]
  private var questions: [DNSLookup: [(asker: [UInt8], query: DNSQuery)]] = [:]
  private var pings: [Int: IPv4Packet] = [:]
  private var (lastSocket, lastPing) = (0, 0)

  init(toPlug: @escaping (SidecarFrameKind, [UInt8]) -> Void, order: @escaping (NetworkProgramAction) -> Void) {
    self.toPlug = toPlug
    self.order = order
  }

  /// Returns the number of bytes on a connection that the container has not yet acknowledged.
  func unacknowledgedByteCount(of socket: SocketID) -> Int { connections[socket]?.tcp?.backlog ?? 0 }

  // MARK: From the container

  func receive(dnsQuery bytes: [UInt8]) {
    guard let query = DNSQuery(Array(bytes.dropFirst(SidecarFrameKind.askerSize))) else { return }
    questions[query.question, default: []].append((Array(bytes[..<SidecarFrameKind.askerSize]), query))
    order(.resolve(query.question))
  }

  func receive(packet bytes: [UInt8]) {
    guard let packet = IPv4Packet(bytes) else { return }
    let ends = ConnectionKey(
      kind: packet.kind, near: SocketAddress(packet.source, packet.body.uint16(at: 0)),
      far: SocketAddress(packet.target, packet.body.uint16(at: 2)))
    switch packet.kind {
    case .icmp:
      guard packet.body[0] == 8 else { return }
      lastPing += 1
      pings[lastPing] = packet
      pings[lastPing - PacketRouter.pendingPingLimit] = nil
      order(.echo(lastPing, to: packet.target))
    case .udp:
      let socket = sockets[ends] ?? openOutgoingConnection(ends, firstPacket: bytes, syn: nil)
      connections[socket]?.quietTicks = 0
      order(.send(socket, Array(packet.body[8...])))
    case .tcp:
      let segment = TCPSegment(packet)
      if let socket = sockets[ends] {
        updateTCPEndpoint(of: socket) { $0.receive(segment) }
      } else if segment.flags.intersection([.syn, .ack]) == .syn {
        _ = openOutgoingConnection(ends, firstPacket: bytes, syn: segment)
      } else if !segment.flags.contains(.reset) {
        sendPacketToContainer(
          bytesAfterPortNumbers: TCPSegment(flags: .reset, number: segment.acknowledged, acknowledged: 0).bytes,
          on: ends)
      }
    }
  }

  private func openOutgoingConnection(_ connectionKey: ConnectionKey, firstPacket packet: [UInt8], syn: TCPSegment?)
    -> SocketID
  {
    lastSocket += 1
    let socket = SocketID.outgoing(lastSocket)
    sockets[connectionKey] = socket
    connections[socket] = Connection(
      ends: connectionKey, tcp: syn.map { TCPEndpoint(socket, replyingToSYN: $0) }, opening: Array(packet[..<28]))
    let destination = RealContainerActivity.Destination(connectionKey.far, over: syn == nil ? .udp : .tcp)
    onDial(destination)
    order(.dial(socket, to: destination.address, over: destination.transport))
    return socket
  }

  // MARK: From the world

  func handleNetworkEvent(_ event: NetworkProgramEvent) {
    switch event {
    case .resolved(let question, let answer):
      for (asker, query) in questions.removeValue(forKey: question) ?? [] {
        if let reply = query.encodeResponse(answer) { toPlug(.name, asker + reply) }
      }
    case .echoed(let number, let address, _, _):
      guard let ping = pings.removeValue(forKey: number) else { return }
      toPlug(
        .packet,
        IPv4Packet(kind: .icmp, source: address, target: ping.source, body: [0, 0, 0, 0] + ping.body[4...]).bytes)
    case .failed(let socket, let failure): reportConnectFailure(on: socket, failure: failure)
    case .connected(let socket), .received(let socket, _), .finished(let socket), .reset(let socket):
      guard let ends = connections[socket]?.ends else { return }
      if ends.kind == .tcp { return updateTCPEndpoint(of: socket) { $0.handleNetworkEvent(event) } }
      if case .reset = event { removeConnection(socket) }
      guard case .received(_, let bytes) = event, bytes.count <= IPv4Packet.mtu - 28 else { return }
      connections[socket]?.quietTicks = 0
      sendPacketToContainer(
        bytesAfterPortNumbers: UInt16(8 + bytes.count).bigEndianBytes + [0, 0] + bytes, on: ends)
    case .started, .due, .input, .inputEnded, .signal, .answered, .accepted: break
    }
  }

  /// Opens an incoming connection to the container.
  func acceptIncomingConnection(_ incoming: ConnectionToRealContainer) {
    let socket = incoming.socket
    let caller = incoming.caller
    let port = incoming.port.number
    let transport = incoming.port.transport
    guard let near = interfaces.first(where: { $0.subnet.contains(caller.ip) }) ?? interfaces.last else {
      return order(.reset(socket))
    }
    // The kernel drops packets that arrive on a device with a local source address, so substitute the gateway's.
    let far = caller.ip.isLoopback || caller.ip == near.address ? near.subnet.address(at: 1) : caller.ip
    let ends = ConnectionKey(
      kind: transport == .udp ? .udp : .tcp, near: SocketAddress(near.address, port),
      far: SocketAddress(far, caller.port))
    if sockets[ends] != nil { return order(.reset(socket)) }
    sockets[ends] = socket
    connections[socket] = Connection(ends: ends, tcp: transport == .udp ? nil : TCPEndpoint(socket, replyingToSYN: nil))
    updateTCPEndpoint(of: socket) { _ in }
  }

  /// Reports a failed connection: a TCP reset if it was refused, otherwise an ICMP port or host unreachable.
  private func reportConnectFailure(on socket: SocketID, failure: ConnectFailure) {
    guard let connection = connections[socket], case let ends = connection.ends else { return }
    if failure == .refused, ends.kind == .tcp {
      return updateTCPEndpoint(of: socket) { $0.handleNetworkEvent(.failed(socket, failure)) }
    }
    removeConnection(socket)
    if failure == .timedOut { return }
    let head: [UInt8] = [3, failure == .refused ? 3 : 1, 0, 0, 0, 0, 0, 0]
    toPlug(
      .packet, IPv4Packet(kind: .icmp, source: ends.far.ip, target: ends.near.ip, body: head + connection.opening).bytes
    )
  }

  // MARK: Connections

  func retransmitAndExpireConnections() {
    for socket in Array(connections.keys) {
      updateTCPEndpoint(of: socket) { $0.retransmitIfStalled() }
      guard connections[socket]?.ends.kind == .udp else { continue }
      connections[socket]?.quietTicks += 1
      if connections[socket]?.quietTicks != PacketRouter.idleTickLimit { continue }
      removeConnection(socket)
      order(.close(socket))
    }
  }

  private func updateTCPEndpoint(of socket: SocketID, using change: (inout TCPEndpoint) -> Void) {
    // Move the state out of the dictionary, so that mutating it does not copy its buffer.
    guard let ends = connections[socket]?.ends, var tcp = connections[socket]?.tcp.take() else { return }
    change(&tcp)
    for segment in tcp.segments { sendPacketToContainer(bytesAfterPortNumbers: segment.bytes, on: ends) }
    tcp.actions.forEach(order)
    tcp.segments = []
    tcp.actions = []
    if tcp.isOver { removeConnection(socket) } else { connections[socket]?.tcp = tcp }
  }

  private func removeConnection(_ socket: SocketID) {
    if let gone = connections.removeValue(forKey: socket) { sockets[gone.ends] = nil }
  }

  private func sendPacketToContainer(bytesAfterPortNumbers bytesAfterPorts: [UInt8], on connectionKey: ConnectionKey) {
    let body = connectionKey.far.port.bigEndianBytes + connectionKey.near.port.bigEndianBytes + bytesAfterPorts
    toPlug(
      .packet,
      IPv4Packet(kind: connectionKey.kind, source: connectionKey.far.ip, target: connectionKey.near.ip, body: body)
        .bytes)
  }
}
