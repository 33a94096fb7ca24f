import Dataplane
import Engine
import EngineTypes
import SimBase
import SimKernel
import SimSockets
import SwarmModel
import SwarmNode

/// What containers, machines and people send each other, beside the swarm's own messages.
///
/// A connection is one decision with a latency: whom the caller's node picks (`World+Routes`), over which cables, and who
/// listens there. Then bytes go both ways, in order, as TCP would bring them: what cannot pass is sent again, ever more
/// slowly. Names, virtual addresses and published ports come from each node's own picture of the swarm's networks, which
/// gossip makes (`Dataplane`).
///
/// **Differs from Docker:** no packets, no windows and no bandwidth; a datagram gets through if the way is open.
struct Traffic: Sendable {
  /// Where every node's containers are, and what nodes know of that.
  var endpoints = EndpointTable()
  var gossip: Gossip
  /// Which swarm each node is in, or was when it died.
  var clusters = Table<HostID, ClusterID>()
  var balancer = Balancer()
  /// The ports that are open for services somewhere.
  var meshPorts: [MeshPort] = []
  /// While the way of a repeated knock is decided: the container that the last one was dealt to.
  var dealtBefore: ContainerID?
  /// Connections, by number.
  var flows = Table<FlowID, Flow>()
  var lastFlow: UInt64 = 0
  /// Which connection a program means by a socket, and which one somebody outside has opened.
  var sockets = Table<FlowEnd, FlowID>()
  /// Programs that people run on the machines themselves.
  var hostCommands = Table<RequestID, HostCommand>()
  /// What programs ask of their machines' Dockers, by the numbers that they have there.
  var guestRequests = Table<RequestID, GuestRequest>()
  var lastGuestRequest: UInt64 = 0
  /// What is on its way.
  var deliveries = Slab<Delivery>()
  /// What is to be scheduled.
  var schedule: [(event: TrafficEvent, at: Instant)] = []
  /// Its own dice: the swarm's messages are as late as they were without it.
  var dice: Dice
  /// What the present event has shown.
  var sightings: [TrafficSighting] = []
  /// Pictures that are still true.
  var pictures = Table<PictureKey, Picture>()

  init(dice: Dice) {
    gossip = Gossip(dice: dice.forked("gossip"))
    self.dice = dice.forked("traffic")
  }

  /// Hands something to a program or a caller later.
  mutating func deliver(_ delivery: Delivery, at instant: Instant) {
    schedule.append((.deliver(deliveries.insert(delivery)), instant))
  }
}

/// A connection's number; never used again.
struct FlowID: Hashable, Comparable, BitwiseCopyable, Sendable {
  var number: UInt64
  static func < (a: FlowID, b: FlowID) -> Bool { a.number < b.number }
}

/// What traffic has in the world's queue.
enum TrafficEvent: BitwiseCopyable, Sendable {
  /// A caller knocks, for the first time or again.
  case knock(FlowID)
  /// Its knock has reached somebody.
  case arrive(FlowID)
  /// Something arrives.
  case deliver(UInt32)
  /// What could not pass is tried again.
  case resend(FlowID, fromCaller: Bool)
  /// Somebody's program on a machine itself goes on.
  case hostCommandDue(RequestID)
  /// What a program asks of its machine's Docker, or says there, has arrived.
  case asked(RequestID)
}

/// Who talks at one end of a connection.
enum FlowEnd: Hashable, Comparable, Sendable {
  /// A program in a container.
  case program(HostID, ProgramID, SocketNumber)
  /// A program on a machine itself.
  case hostCommand(RequestID, SocketNumber)
  /// Somebody outside the world, whose bytes are inputs and outputs.
  case caller(RequestID)

  private var order: (Int, UInt64, Int, SocketNumber) {
    switch self {
    case .program(let host, let program, let socket): (0, UInt64(host.number), program.number, socket)
    case .hostCommand(let request, let socket): (1, request.number, 0, socket)
    case .caller(let request): (2, request.number, 0, .own(0))
    }
  }
  static func < (a: FlowEnd, b: FlowEnd) -> Bool { a.order < b.order }
}

/// Something on its way to a program or a caller.
struct Delivery: Sendable {
  /// Who is told.
  enum Recipient: Sendable, Equatable {
    case program(HostID, ProgramID)
    case hostCommand(RequestID)
    case caller(RequestID)
  }

  var to: Recipient
  var event: NetEvent
  /// The connection that it belongs to, and whether it is for its caller; nil for what belongs to none.
  var flow: (id: FlowID, toCaller: Bool)?
}

/// A connection.
struct Flow: Sendable {
  /// Where its caller stands.
  let origin: Origin
  let target: SocketAddress
  let transport: Transport
  /// Who called.
  let caller: FlowEnd
  /// Who has answered, and on which socket; nil while nobody has, and where a machine's own port takes all and says nothing.
  var answerer: FlowEnd?
  /// Where the last knock leads, and the cables to there.
  var listener: Listener?
  var way = Way()
  var isOpen = false
  /// Whether a real container has yet to say if somebody listens.
  var isOffered = false
  /// Whether the other side has died without a word.
  var isDead = false
  /// How often the caller has knocked.
  var knocks = 0
  /// The container that its last knock was dealt to in vain.
  var missed: (host: HostID, container: ContainerID)?
  /// Whether the caller spoke last; for those who watch.
  var awaitsAnswer = false
  /// What the caller sends, and what comes back.
  var there = Stream()
  var back = Stream()

  subscript(fromCaller: Bool) -> Stream {
    _read { if fromCaller { yield there } else { yield back } }
    _modify { if fromCaller { yield &there } else { yield &back } }
  }
}

/// One direction of a connection.
struct Stream: Sendable {
  /// What waits for a cable, or for the connection to be made.
  var waiting: [Cargo] = []
  /// When the last piece arrives: the next one may not overtake it.
  var lastArrival = Instant.zero
  /// How often the first of what waits was sent again.
  var resends = 0
  var isResending = false
  /// Whether its sender has said that nothing more comes.
  var isFinished = false
}

/// What travels on a connection.
enum Cargo: Sendable {
  case bytes([UInt8])
  case finish
  case reset
}

/// The cables that a connection goes over, each with the port that it uses there.
struct Way: Sendable, Equatable {
  struct Leg: Sendable, Equatable {
    var from: HostID
    var to: HostID
    var port: UInt16
    var transport: Transport
    /// The overlay network whose tunnel it is.
    var overlay: EngineNetworkID?
  }

  var legs: [Leg] = []
  /// The cable of the node at which somebody outside comes in: `from` and `to` are that node.
  var entrance: Leg?
  /// Whether a node's load balancer is on it, which forgets idle connections.
  var isBalanced: Bool = false

  var balanced: Way { Way(legs: legs, entrance: entrance, isBalanced: true) }

  func going(from: HostID, to: HostID, port: UInt16, over transport: Transport) -> Way {
    var way = self
    if from != to { way.legs.append(Leg(from: from, to: to, port: port, transport: transport)) }
    return way
  }

  func tunnelling(from: HostID, to: HostID, on overlay: EngineNetworkID) -> Way {
    var way = self
    if from != to {
      way.legs.append(Leg(from: from, to: to, port: World.overlayPort, transport: .udp, overlay: overlay))
    }
    return way
  }
}

/// Where somebody stands who opens a connection or asks for a name.
public enum Origin: Sendable, Hashable {
  /// In a container.
  case container(HostID, ContainerID)
  /// On a node itself.
  case node(HostID)
  /// On a machine beside the nodes.
  case outside
}

/// A node and a network, of which there is a picture.
struct PictureKey: Hashable, Comparable, Sendable {
  var node: HostID
  var network: EngineNetworkID
  static func < (a: PictureKey, b: PictureKey) -> Bool { (a.node, a.network) < (b.node, b.network) }
}

/// A picture, and the state of the tables that it was made from.
struct Picture: Sendable {
  var view: NetworkView
  var endpoints: UInt64
  var gossip: UInt64
}
