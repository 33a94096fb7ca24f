import SimSockets

/// The peer of a real container's TCP connection to anything but another real container. It converts between TCP
/// segments and simulated byte streams.
///
/// The link to the container preserves order and drops packets only when a queue is full. So only in-order segments are
/// accepted, and all unacknowledged data is resent after a tick without progress. Delay and loss are
/// simulated elsewhere.
///
/// Source: RFC 9293 §3.10.
struct TCPEndpoint {
  private enum ConnectionState {
    /// The container has sent a SYN, and the simulation has not yet accepted or refused the connection.
    case synReceived
    /// A SYN has been sent to the container.
    case synSent
    case open
    case over
  }

  /// The segments to send to the container, which `PacketRouter` drains.
  var segments: [TCPSegment] = []
  var actions: [NetworkProgramAction] = []

  private let socket: SocketID
  private var phase: ConnectionState
  /// The data destined for the container that the container has not yet acknowledged.
  private var waiting: ArraySlice<UInt8> = []
  private var first: UInt32 = 1
  private var sent = 0
  private var window = 0
  private var expected: UInt32 = 0
  private var (isFinishing, hasFinished, hasHeardFinish) = (false, false, false)
  private var hasMoved = true

  /// How many more bytes the container may send before its peer must have taken the earlier ones.
  private var credit: Int = fullCredit

  private static let fullCredit: Int = 1 << 20
  /// The maximum bytes buffered for the container before the connection is reset. Only a simulated program can reach it,
  /// since no other sender goes on while the container is behind.
  private static let bufferLimit = 256 << 20

  var isOver: Bool { phase == .over }
  var backlog: Int { waiting.count }
  var needsCredit: Bool { credit < Self.fullCredit / 2 }

  /// Creates the endpoint that answers a SYN sent by the container. If `syn` is nil, the endpoint instead opens a new
  /// connection to the container.
  init(_ socket: SocketID, replyingToSYN syn: TCPSegment?) {
    self.socket = socket
    phase = syn == nil ? .synSent : .synReceived
    if let syn {
      expected = syn.number &+ 1
      window = Int(syn.window)
    } else {
      enqueueSegment(flags: .syn, sequenceNumber: 0)
    }
  }

  mutating func handleNetworkEvent(_ event: NetworkProgramEvent) {
    switch event {
    case .connected:
      phase = .open
      enqueueSegment(flags: [.syn, .ack], sequenceNumber: 0)
    case .received(_, let bytes):
      waiting += bytes
      if waiting.count > TCPEndpoint.bufferLimit {
        actions.append(.reset(socket))
        handleNetworkEvent(.reset(socket))
      }
    case .finished: isFinishing = true
    case .reset, .failed:
      enqueueSegment(flags: [.reset, .ack])
      phase = .over
    default: break
    }
    sendBufferedData(upTo: window)
  }

  mutating func receive(_ segment: TCPSegment) {
    if segment.flags.contains(.reset) { return endConnection(reportingToSimulation: .reset(socket)) }
    switch phase {
    case .synReceived, .over: return
    case .synSent:
      // The container still has an earlier connection on these ports, so reset that.
      guard segment.flags.contains([.syn, .ack]) else {
        return enqueueSegment(flags: .reset, sequenceNumber: segment.acknowledged)
      }
      phase = .open
      expected = segment.number &+ 1
      window = Int(segment.window)
      enqueueSegment(flags: .ack)
      actions.append(.send(socket, []))
    case .open:
      if segment.flags.contains(.ack) { receiveAcknowledgement(segment) }
      receiveData(segment)
      if hasFinished && hasHeardFinish { endConnection(reportingToSimulation: .close(socket)) }
    }
    sendBufferedData(upTo: window)
  }

  mutating func renewCredit() {
    let wasWindowNarrowed = credit < UInt16.max
    credit = Self.fullCredit
    if wasWindowNarrowed, phase == .open { enqueueSegment(flags: .ack) }
  }

  mutating func retransmitIfStalled() {
    defer { hasMoved = false }
    if hasMoved { return }
    if phase == .synSent { enqueueSegment(flags: .syn, sequenceNumber: 0) }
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
    guard known <= segment.data.count else { return enqueueSegment(flags: .ack) }
    if known < segment.data.count { actions.append(.send(socket, Array(segment.data[known...]))) }
    expected &+= UInt32(segment.data.count - known)
    credit -= segment.data.count - known
    if segment.flags.contains(.fin) {
      expected = expected &+ 1
      hasHeardFinish = true
      actions.append(.finish(socket))
    }
    if expected != segment.number { enqueueSegment(flags: .ack) }
  }

  private mutating func sendBufferedData(upTo windowSize: Int) {
    guard phase == .open else { return }
    while case let count = min(min(waiting.count, windowSize) - sent, TCPSegment.maximumDataSize), count > 0 {
      enqueueSegment(flags: [.ack, .push], data: Array(waiting.dropFirst(sent).prefix(count)))
      sent += count
    }
    if isFinishing, sent == waiting.count {
      enqueueSegment(flags: [.fin, .ack])
      sent += 1
    }
  }

  private mutating func enqueueSegment(flags: TCPSegment.Flags, sequenceNumber: UInt32? = nil, data: [UInt8] = []) {
    segments.append(
      TCPSegment(
        flags: flags, number: sequenceNumber ?? first &+ UInt32(sent), acknowledged: expected,
        window: UInt16(clamping: credit), data: data))
  }

  private mutating func endConnection(reportingToSimulation action: NetworkProgramAction) {
    phase = .over
    actions.append(action)
  }
}
