import SimSockets

/// The peer of one TCP connection of a real container. It converts between TCP segments and simulated byte streams.
///
/// The link to the container preserves order and drops packets only when a queue is full. So only in-order segments are
/// accepted, and all unacknowledged data is resent after a tick without progress. Delay and loss are
/// simulated elsewhere.
///
/// Source: RFC 9293 §3.10.
struct TCPEndpoint {
  private enum Phase {
    /// The container has sent a SYN, and the simulation has not yet accepted or refused the connection.
    case asked
    /// A SYN has been sent to the container.
    case calling
    case open
    case over
  }

  /// The segments to send to the container, which `PacketRouter` drains.
  var segments: [TCPSegment] = []
  var actions: [NetAction] = []

  private let socket: SocketNumber
  private var phase: Phase
  /// The data for the container that it has not yet acknowledged.
  private var waiting: ArraySlice<UInt8> = []
  private var first: UInt32 = 1
  private var sent = 0
  private var window = 0
  private var expected: UInt32 = 0
  private var (isFinishing, hasFinished, hasHeardFinish) = (false, false, false)
  private var hasMoved = true

  /// The maximum bytes buffered for the container before the connection is reset. The simulation has no flow control.
  private static let bufferLimit = 256 << 20

  var isOver: Bool { phase == .over }
  var backlog: Int { waiting.count }

  /// Creates the peer for a container's outgoing `syn`. If `syn` is nil, starts an incoming connection instead.
  init(_ socket: SocketNumber, calledBy syn: TCPSegment?) {
    self.socket = socket
    phase = syn == nil ? .calling : .asked
    if let syn {
      expected = syn.number &+ 1
      window = Int(syn.window)
    } else {
      enqueueSegment(.syn, at: 0)
    }
  }

  mutating func handleNetworkEvent(_ event: NetEvent) {
    switch event {
    case .connected:
      phase = .open
      enqueueSegment([.syn, .ack], at: 0)
    case .received(_, let bytes):
      waiting += bytes
      if waiting.count > TCPEndpoint.bufferLimit {
        actions.append(.reset(socket))
        handleNetworkEvent(.reset(socket))
      }
    case .finished: isFinishing = true
    case .reset, .failed:
      enqueueSegment([.reset, .ack])
      phase = .over
    default: break
    }
    sendBufferedData(upTo: window)
  }

  mutating func receive(_ segment: TCPSegment) {
    if segment.flags.contains(.reset) { return endConnection(.reset(socket)) }
    switch phase {
    case .asked, .over: return
    case .calling:
      // The container still has an earlier connection on these ports, so reset that.
      guard segment.flags.contains([.syn, .ack]) else { return enqueueSegment(.reset, at: segment.acknowledged) }
      phase = .open
      expected = segment.number &+ 1
      window = Int(segment.window)
      enqueueSegment(.ack)
      actions.append(.send(socket, []))
    case .open:
      if segment.flags.contains(.ack) { receiveAcknowledgement(segment) }
      receiveData(segment)
      if hasFinished && hasHeardFinish { endConnection(.close(socket)) }
    }
    sendBufferedData(upTo: window)
  }

  mutating func retransmitIfStalled() {
    defer { hasMoved = false }
    if hasMoved { return }
    if phase == .calling { enqueueSegment(.syn, at: 0) }
    sent = 0
    sendBufferedData(upTo: max(window, 1))
  }

  private mutating func receiveAcknowledgement(_ segment: TCPSegment) {
    let count = Int(segment.acknowledged &- first)
    guard count <= waiting.count + (isFinishing ? 1 : 0) else { return }
    if count > waiting.count {
      isFinishing = false
      hasFinished = true
    }
    if count > 0 { hasMoved = true }
    waiting = count < waiting.count ? waiting.dropFirst(count) : []
    first = segment.acknowledged
    sent = max(0, sent - count)
    window = Int(segment.window)
  }

  private mutating func receiveData(_ segment: TCPSegment) {
    let known = Int(expected &- segment.number)
    guard known <= segment.data.count else { return enqueueSegment(.ack) }
    if known < segment.data.count { actions.append(.send(socket, Array(segment.data[known...]))) }
    expected &+= UInt32(segment.data.count - known)
    if segment.flags.contains(.fin) {
      expected = expected &+ 1
      hasHeardFinish = true
      actions.append(.finish(socket))
    }
    if expected != segment.number { enqueueSegment(.ack) }
  }

  private mutating func sendBufferedData(upTo room: Int) {
    guard phase == .open else { return }
    while case let count = min(min(waiting.count, room) - sent, TCPSegment.maximumDataSize), count > 0 {
      enqueueSegment([.ack, .push], Array(waiting.dropFirst(sent).prefix(count)))
      sent += count
    }
    if isFinishing, sent == waiting.count {
      enqueueSegment([.fin, .ack])
      sent += 1
    }
  }

  private mutating func enqueueSegment(_ flags: TCPSegment.Flags, at number: UInt32? = nil, _ data: [UInt8] = []) {
    segments.append(
      TCPSegment(flags: flags, number: number ?? first &+ UInt32(sent), acknowledged: expected, data: data))
  }

  private mutating func endConnection(_ action: NetAction) {
    phase = .over
    actions.append(action)
  }
}
