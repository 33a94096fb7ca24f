import EngineTypes
import Shell
import SimBase
import SimSockets
import Workloads

/// What a machine and its engine are like: valid by default.
public struct EngineConfig: Sendable {
  /// How long things take.
  public var costs = EngineCosts()
  /// How many processors the machine has.
  public var cpus = 2
  /// How much memory it has, in bytes.
  public var memory: UInt64 = 25_276_510_208
  /// What its engine was started with.
  public var daemon = DaemonFlags()
  /// The images that its registries have.
  public var library = Shared(PersonaLibrary())
  /// The images that a new machine has on its disk already.
  public var imagesAtHand: [ImageReference] = []
  /// Whether somebody carries what it asks of registries; else all that they have is made up.
  public var reachesLab = false
  /// Blocks of addresses that are around the machine itself: its networks get others.
  public var surroundings: [IPv4Subnet] = []
  /// File servers and log collectors that are taken to be there, as `HOST` or `HOST:PORT`.
  public var outsideServers: [String] = []
  /// Whether containers of the image `docker:dind` are machines of the lab: so it is on the laptop's own Docker.
  public var hostsMachines = false
  /// How many of those it takes.
  public var machineLimit: Int = InputLimits.nodes
  /// How many replicas the services of its swarm may have together.
  public var taskLimit: Int = InputLimits.tasks
  /// The source of the certificates that such machines have made for their clients; nil if they have none.
  public var machineAuthority: DockerAuthority.KeySource?
  /// Programs that machines have beside their own: `docker`.
  public var commands = CommandShelf()
  /// Which containers a real engine runs; nil if there is none.
  public var real: RealChoice?
  /// How long `docker stop` waits if neither it nor the container says.
  public var stopTimeout = Duration.seconds(10)
  /// Whether the swarm behaves as it did in labs of format 1, whose histories are repeated: tasks stop without the pause of
  /// their runner, at once where they are unhealthy, and leave their networks behind; updates go by the numbers of slots.
  public var behavesAsInFormat1 = false
  /// How many bytes the logs of all its containers may take together. Beyond that, the largest loses its oldest lines.
  public var logSpace = 128 << 20
  /// How many bytes its containers may write into files and volumes before its disk is full.
  public var fileSpace = 256 << 20

  /// The machine's own address, on which ports may be bound; nil where any will do.
  public var address: IPv4Address?

  /// A small machine with the built-in images.
  public init() {}

  /// Keeps the files of images as they were up to format 3: what such a lab has stored is laid over those.
  public mutating func keepImagesSparse() {
    var sparse = library.value
    sparse.isFurnished = false
    library = Shared(sparse)
  }
}

/// Commands that are written for people's terminals, and that containers may have as well: whoever makes a lab brings them.
public struct CommandShelf: Sendable {
  /// The program that a command line calls; nil where it calls none of them.
  public var program: @Sendable (ExternalCommand, _ hasTerminal: Bool) -> (any NetProgram)?

  /// These programs, or none.
  public init(
    _ program: @escaping @Sendable (ExternalCommand, _ hasTerminal: Bool) -> (any NetProgram)? = { _, _ in nil }
  ) {
    self.program = program
  }
}

/// How long an engine takes for things, drawn evenly from these ranges.
///
/// Source: a real 28.5.2 swarm on one machine: a container whose process ends at once lives 0.2 s from request to
/// report, one that obeys SIGTERM is reported dead 0.19 s later, a cheap health probe takes 0.07 to 0.1 s.
public struct EngineCosts: Sendable, Hashable {
  /// From the request until the process runs.
  public var start = Duration.milliseconds(120)..<Duration.milliseconds(180)
  /// From the end of the process until it is reported.
  public var exit = Duration.milliseconds(60)..<Duration.milliseconds(120)
  /// From the request until a command in a running container runs.
  public var exec = Duration.milliseconds(50)..<Duration.milliseconds(90)
  /// What a registry takes to say what it has.
  public var manifest = Duration.milliseconds(25)..<Duration.milliseconds(45)
  /// Bytes a second that come from a registry.
  public var downloadRate: Int64 = 120_000_000
  /// Bytes a second that are unpacked.
  public var unpackRate: Int64 = 400_000_000

  /// Costs as measured.
  public init() {}

  /// Nothing takes any time: for tests that are about something else.
  public static var none: EngineCosts {
    var costs = EngineCosts()
    let nothing = Duration.zero..<Duration.zero
    (costs.start, costs.exit, costs.exec, costs.manifest) = (nothing, nothing, nothing, nothing)
    costs.downloadRate = .max
    costs.unpackRate = .max
    return costs
  }
}
