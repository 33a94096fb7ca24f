import EngineTypes
import SimBase

/// A program that talks over the network: a command such as `ping` or `curl`, or what a container serves on its ports.
///
/// It is stepped like any machine: whoever runs it tells it what has happened, wakes it at `nextDeadline`, and obeys its
/// orders. The first event is `.started`; after `.exit` nothing more is told. It knows the network by what it is told alone.
public protocol NetProgram: Sendable {
  /// When it goes on by itself; nil while it only waits.
  var nextDeadline: Instant? { get }
  /// The port on which it waits for others; nil for most commands, and for servers whose owner knows their ports.
  var openPort: ListeningPort? { get }
  /// Takes what has happened, and says what it wants done.
  mutating func step(_ event: NetEvent, in place: NetPlace, at now: Instant, into out: inout Outbox<NetOrder>)
}

extension NetProgram {
  /// It waits for nobody.
  public var openPort: ListeningPort? { nil }
}

/// A port on which a program waits for others.
public struct ListeningPort: Hashable, Sendable {
  /// Its number.
  public var number: UInt16
  /// Its protocol.
  public var transport: Transport

  /// A port.
  public init(_ number: UInt16, _ transport: Transport = .tcp) {
    self.number = number
    self.transport = transport
  }
}

/// What a program finds around it.
public struct NetPlace {
  /// The machine's or container's host name.
  public var hostname: String
  /// Its addresses in the order of its interfaces, loopback left out.
  public var addresses: [IPv4Address]
  /// Who answers its questions for names: `127.0.0.11` on most networks.
  public var nameserver: IPv4Address
  /// The words that the program, or the container's first process, was started with.
  public var arguments: [String]
  /// `NAME=value`, later ones first.
  public var environment: [String]
  /// What a file says; nil where there is none.
  public var read: (String) -> [UInt8]?
  /// The names in a folder; nil where there is none.
  public var list: (String) -> [String]?

  /// A place.
  public init(
    hostname: String, addresses: [IPv4Address], nameserver: IPv4Address = IPv4Address(127, 0, 0, 11),
    arguments: [String] = [], environment: [String] = [], read: @escaping (String) -> [UInt8]? = { _ in nil },
    list: @escaping (String) -> [String]? = { _ in nil }
  ) {
    self.hostname = hostname
    self.addresses = addresses
    self.nameserver = nameserver
    self.arguments = arguments
    self.environment = environment
    self.read = read
    self.list = list
  }

  /// The value of a variable; nil where it is not set.
  public func variable(_ name: String) -> String? {
    environment.last { $0.hasPrefix(name + "=") }.map { String($0.dropFirst(name.count + 1)) }
  }
}

/// Names a connection within one program. The program numbers those that it opens, its machine those that it accepts.
public enum SocketNumber: Hashable, Comparable, Sendable {
  /// One that the program opened.
  case own(Int)
  /// One that somebody opened to it.
  case accepted(Int)
}

/// What a program wants of its machine.
public enum NetOrder: Sendable, Equatable {
  /// To know what a name stands for; `.resolved` follows.
  case resolve(NameQuestion)
  /// To open a connection; `.connected` or `.failed` follows.
  case dial(SocketNumber, to: SocketAddress, over: Transport = .tcp)
  /// To send bytes.
  case send(SocketNumber, [UInt8])
  /// To say that nothing more will be sent; what the other side still sends is heard.
  case finish(SocketNumber)
  /// To close a connection; nothing more is heard of it.
  case close(SocketNumber)
  /// To close a connection at once, so that the other side hears a reset.
  case reset(SocketNumber)
  /// To ping an address, with a number of the program's own and for so many hops at most; `.echoed` follows, or nothing.
  case echo(Int, to: IPv4Address, hops: Int = 64, size: Int = 56)
  /// To ask the machine's own Docker something; `.answered` follows. Where the answer `streams`, it is the head, and the rest
  /// comes as on a connection, on which the program may also send.
  case ask(SocketNumber, EngineRequest, streams: Bool)
  /// To be given its standard input.
  case readInput
  /// To write on its standard output or error.
  case write(Output, [UInt8])
  /// To write a file, as a whole.
  case save(path: String, [UInt8])
  /// To end with this code.
  case exit(Int32)

  /// One of its two ways out.
  public enum Output: Sendable, Hashable {
    /// Standard output.
    case output
    /// Standard error.
    case error
  }
}

/// What a program is told.
public enum NetEvent: Sendable, Equatable {
  /// It begins.
  case started
  /// Its `nextDeadline` has come.
  case due
  /// Bytes on its standard input.
  case input([UInt8])
  /// Its standard input has ended.
  case inputEnded
  /// It is sent a signal that it may handle: 2 for ^C, 15 to stop.
  case signal(Int)
  /// The answer to a question for a name.
  case resolved(NameQuestion, NameAnswer)
  /// A connection that it opened is up.
  case connected(SocketNumber)
  /// A connection that it opened came to nothing.
  case failed(SocketNumber, ConnectFailure)
  /// Somebody has connected to one of its ports.
  case accepted(SocketNumber, port: UInt16, from: SocketAddress)
  /// Bytes have come.
  case received(SocketNumber, [UInt8])
  /// The other side will send nothing more.
  case finished(SocketNumber)
  /// The connection was reset: the other side is gone.
  case reset(SocketNumber)
  /// What the machine's Docker says; nil where none answers.
  case answered(SocketNumber, EngineResponse?)
  /// A ping was answered: by the address itself, or, `isExpired`, by the hop where its life ended.
  case echoed(Int, from: IPv4Address, after: Duration, isExpired: Bool)
}

/// The protocol of a connection.
public enum Transport: UInt8, Hashable, Comparable, Sendable {
  /// TCP.
  case tcp
  /// UDP: it is "connected" at once, and each send is a datagram.
  case udp
  /// SCTP.
  case sctp

  /// The protocol of this name, in any case.
  public init?(name: String) {
    switch name.lowercased() {
    case "tcp": self = .tcp
    case "udp": self = .udp
    case "sctp": self = .sctp
    default: return nil
    }
  }

  /// `tcp`, `udp`, `sctp`.
  public var name: String {
    switch self {
    case .tcp: "tcp"
    case .udp: "udp"
    case .sctp: "sctp"
    }
  }

  /// TCP first.
  public static func < (a: Transport, b: Transport) -> Bool { a.rawValue < b.rawValue }
}

/// Why a connection came to nothing.
public enum ConnectFailure: Sendable, Hashable {
  /// The address answers, but nobody listens on the port.
  case refused
  /// Nobody has the address.
  case noRoute
  /// Nothing was heard for as long as the kernel tries.
  case timedOut
}

/// A question for a name.
public struct NameQuestion: Sendable, Hashable {
  /// What is asked for.
  public enum Kind: Sendable, Hashable {
    /// Any address, as most programs ask: the hosts file counts, then the resolver.
    case host
    /// The resolver's A records.
    case a
    /// Its AAAA records.
    case aaaa
    /// The name of an address: `name` is the address.
    case pointer
    /// Records of another type: `MX`, `TXT`.
    case other(String)
  }

  /// The name.
  public var name: String
  /// What is asked for.
  public var kind: Kind

  /// A question.
  public init(_ name: String, _ kind: Kind = .host) {
    self.name = name
    self.kind = kind
  }
}

/// What is known of a name.
public enum NameAnswer: Sendable, Hashable {
  /// These addresses, in the order of the answer.
  case addresses([IPv4Address])
  /// These names, for a pointer.
  case names([String])
  /// The name is there, but has no record of the kind.
  case nothing
  /// There is no such name: NXDOMAIN.
  case unknown
  /// Nobody who was asked could answer: SERVFAIL.
  case failure
  /// Nobody answered in time.
  case silence
}
