import Engine
import SimBase
import SimKernel
import SimSockets

/// Parses fault commands such as `kill node1`, `cut worker* --for 30s` or `partition leader | followers`. Lab servers,
/// in-process labs and lab files all use this parser.
public enum FaultParser {
  /// An invalid fault command.
  public struct ParseError: Error, Sendable, Equatable {
    /// The error message, with a hint at the correct usage.
    public var reason: String
    /// Whether the verb or the syntax is wrong, as opposed to a target that this cluster does not have.
    public var isUsage = false

    public init(reason: String, isUsage: Bool = false) { (self.reason, self.isUsage) = (reason, isUsage) }
  }

  /// A verb of the table.
  public struct Verb: Sendable {
    /// The word.
    public let word: String
    /// What it takes.
    public let usage: String
    /// What it does.
    public let sentence: String
  }

  /// The verbs.
  public static let verbs: [Verb] = [
    Verb(word: "kill", usage: "NODES", sentence: "kill all processes; disks stay"),
    Verb(word: "power-cut", usage: "NODES", sentence: "kill silently, and lose unsynced writes"),
    Verb(word: "stop", usage: "NODES", sentence: "shut down gracefully"),
    Verb(word: "restart", usage: "NODES", sentence: "start the nodes again"),
    Verb(word: "freeze", usage: "NODES", sentence: "suspend all processes; connections stay"),
    Verb(word: "thaw", usage: "NODES", sentence: "resume frozen nodes"),
    Verb(word: "wipe", usage: "NODES", sentence: "kill, and erase the disks"),
    Verb(word: "cut", usage: "NODES", sentence: "disconnect from the network"),
    Verb(word: "block", usage: "NODES NODES", sentence: "drop all traffic between the two sets"),
    Verb(word: "block-one-way", usage: "NODES NODES", sentence: "stop the first connecting to the second"),
    Verb(word: "unblock", usage: "NODES NODES", sentence: "undo block or block-one-way"),
    Verb(word: "partition", usage: "NODES | NODES", sentence: "split the network into two sides"),
    Verb(word: "block-port", usage: "NODES PORT[/udp]", sentence: "drop traffic to a port"),
    Verb(word: "reject-port", usage: "NODES PORT[/udp]", sentence: "reject traffic to a port at once"),
    Verb(word: "unblock-port", usage: "NODES PORT[/udp]", sentence: "undo block-port or reject-port"),
    Verb(word: "slow", usage: "NODES DURATION", sentence: "add latency in each direction"),
    Verb(word: "lossy", usage: "NODES PERCENT", sentence: "lose this share of the packets"),
    Verb(word: "mtu", usage: "NODES BYTES", sentence: "silently drop larger packets"),
    Verb(word: "fill-disk", usage: "NODES", sentence: "make the disks full"),
    Verb(word: "skew", usage: "NODES DURATION", sentence: "set the clocks ahead; -2h sets them back"),
    Verb(word: "kill-task", usage: "TASKS", sentence: "send SIGKILL to the tasks' programs"),
    Verb(word: "oom", usage: "TASKS", sentence: "kill the tasks as out of memory"),
    Verb(word: "hang", usage: "TASKS", sentence: "accept connections, but never answer"),
    Verb(word: "unhealthy", usage: "TASKS", sentence: "fail the tasks' health checks"),
    Verb(word: "registry-down", usage: "[ADDRESS | all]", sentence: "a registry answers 503; default Docker Hub"),
    Verb(word: "registry-limit", usage: "[ADDRESS | all]", sentence: "a registry refuses pulls by rate limit"),
    Verb(word: "heal", usage: "ID | NODES | all", sentence: "end one fault, those of some nodes, or all"),
  ]

  /// A fault or remedy to apply, with its optional duration.
  public struct Order: Sendable, Equatable {
    public var fault: Fault
    /// The time after which the fault is healed automatically; nil for never.
    public var span: Duration?
    /// The selectors that chose the fault's nodes, such as `leader`.
    public var selectors: [String] = []
  }

  /// Parses a fault command and resolves its targets in the cluster. The faults are returned in node order.
  public static func orders(_ words: [String], in world: any FaultContext) throws(ParseError) -> [Order] {
    var (words, span) = try takeSpan(from: words)
    guard let verb = words.first else { throw ParseError(reason: "which fault? \(list)", isUsage: true) }
    words.removeFirst()
    let isRemedy = ["restart", "start", "thaw", "unblock", "unblock-port", "heal"].contains(verb)
    if span != nil && (isRemedy || ContainerFault(rawValue: verb)?.lasts == false) {
      throw ParseError(reason: "chaos \(verb) does not last, so it takes no --for", isUsage: true)
    }
    var targets = FaultTargets(world, forRemedy: isRemedy)
    return try faults(verb, words, &targets, in: world).map { fault in
      let selectors = fault.hosts.count == 1 ? fault.hosts.flatMap { targets.selectors[$0] ?? [] } : []
      return Order(fault: fault, span: span, selectors: selectors)
    }
  }

  private static func faults(
    _ verb: String, _ words: [String], _ targets: inout FaultTargets, in world: any FaultContext
  ) throws(ParseError)
    -> [Fault]
  {
    if let fault = ContainerFault(rawValue: verb) { return try taskFaults(fault, words, &targets) }
    if let failure = Fault.RegistryFailure(rawValue: verb) {
      if words.count > 1 || words.contains(where: { $0.contains("/") || $0.isEmpty }) { throw misused(verb) }
      return [.registry(words.first.flatMap { $0 == "hub" ? nil : $0 } ?? "docker.io", failure)]
    }
    switch verb {
    case "kill": return try each(words, verb, &targets).map(Fault.kill)
    case "power-cut": return try each(words, verb, &targets).map(Fault.powerCut)
    case "stop": return try each(words, verb, &targets).map(Fault.stop)
    case "fill-disk": return try each(words, verb, &targets).map(Fault.fullDisk)
    case "mtu":
      guard words.count >= 2, let size = words.last.flatMap({ Int($0) }), (68..<1500).contains(size) else {
        throw misused(verb)
      }
      return try each(words.dropLast(), verb, &targets).map { .narrowMTU($0, size) }
    case "skew":
      let text = words.last ?? ""
      guard words.count >= 2, let span = Duration(span: String(text.drop { "+-".contains($0) })), span > .zero,
        span <= InputLimits.virtualTime
      else { throw misused(verb) }
      return try each(words.dropLast(), verb, &targets).map { .skew($0, text.hasPrefix("-") ? .zero - span : span) }
    case "restart", "start": return try each(words, verb, &targets).map(Fault.restart)
    case "freeze": return try each(words, verb, &targets).map(Fault.freeze)
    case "thaw": return try each(words, verb, &targets).map(Fault.thaw)
    case "wipe": return try each(words, verb, &targets).map(Fault.wipe)
    case "slow":
      guard words.count >= 2, let delay = words.last.flatMap({ Duration(span: $0) }), delay > .zero else {
        throw misused(verb)
      }
      return try each(words.dropLast(), verb, &targets).map { .slow($0, delay) }
    case "lossy":
      let percent = words.last.flatMap { text in Int(text.hasSuffix("%") ? text.dropLast() : text[...]) }
      guard words.count >= 2, let percent, (1...99).contains(percent) else { throw misused(verb) }
      return try each(words.dropLast(), verb, &targets).map { .lossy($0, percent: percent) }
    case "cut": return try each(words, verb, &targets).map(Fault.cut)
    case "block", "block-one-way", "unblock":
      guard words.count == 2 else { throw misused(verb) }
      let (some, others) = (try targets.hosts(words[0]), try targets.hosts(words[1]))
      let make = verb == "block" ? Fault.block : verb == "unblock" ? Fault.unblock : Fault.blockOneWay
      let faults = some.flatMap { a in others.filter { $0 != a }.map { make(a, $0) } }
      if faults.isEmpty { throw ParseError(reason: "\(words[0]) and \(words[1]) are the same node: name two") }
      return faults
    case "partition":
      let sides = words.split(separator: "|", omittingEmptySubsequences: false)
      guard sides.count == 2 else { throw misused(verb) }
      let (some, others) = (try each(Array(sides[0]), verb, &targets), try each(Array(sides[1]), verb, &targets))
      if let both = some.first(where: others.contains) {
        throw ParseError(reason: "\(world.hostname(of: both)) is on both sides of the partition")
      }
      return [.partition(some, others)]
    case "block-port", "reject-port", "unblock-port":
      let parts = (words.last ?? "").split(separator: "/", omittingEmptySubsequences: false).map(String.init)
      let transport = parts.count == 2 ? Transport(name: parts[1]) : nil
      guard words.count >= 2, let port = UInt16(parts[0]), parts.count == 1 || transport != nil else {
        throw misused(verb)
      }
      let make = verb == "block-port" ? Fault.blockPort : verb == "reject-port" ? Fault.rejectPort : Fault.unblockPort
      return try each(words.dropLast(), verb, &targets).map { make($0, port, transport) }
    case "heal": return try healing(words, world, &targets)
    default: throw ParseError(reason: "there is no fault '\(verb)': \(list)", isUsage: true)
    }
  }

  private static func taskFaults(
    _ fault: ContainerFault, _ words: [String], _ targets: inout FaultTargets
  ) throws(ParseError) -> [Fault] {
    if words.isEmpty { throw misused(fault.rawValue) }
    var faults: [Fault] = []
    for word in words {
      for (name, task) in try targets.tasks(word) {
        if fault == .unhealthy, !task.hasHealthCheck {
          throw ParseError(reason: "\(name) has no health check that could fail: give it one, or try `hang \(name)`")
        }
        faults += task.container.map { [.task(fault, task.host, $0, name: name)] } ?? []
      }
    }
    return faults
  }

  /// Returns the remedies for `chaos heal`, whose arguments are fault IDs, nodes, tasks, registries or `all`.
  private static func healing(
    _ words: [String], _ world: any FaultContext, _ targets: inout FaultTargets
  ) throws(ParseError) -> [Fault] {
    if words == ["all"] { return world.lastingFaults.map { .mend($0.id) } }
    var ids: [FaultID] = []
    for word in words where word.hasPrefix("f") {
      guard let fault = world.lastingFaults.first(where: { $0.id.description == word }) else { continue }
      ids.append(fault.id)
    }
    var others = words.filter { word in !ids.contains { $0.description == word } }
    for word in others where world.host(named: word) == nil {
      let named = world.lastingFaults.filter { active in
        switch active.fault {
        case .task(_, _, _, let name): name == word || name.hasPrefix(word + ".")
        case .registry(let name, _): name == word
        default: false
        }
      }
      ids += named.map(\.id)
      if !named.isEmpty { others.removeAll { $0 == word } }
    }
    if let gone = others.first(where: { $0.hasPrefix("f") && UInt32($0.dropFirst()) != nil }),
      world.host(named: gone) == nil
    {
      throw ParseError(reason: "no fault \(gone) lasts now: `chaos ls` lists those that do")
    }
    if !others.isEmpty || words.isEmpty {
      let hosts = try each(others, "heal", &targets)
      for fault in world.lastingFaults where fault.fault.hosts.contains(where: hosts.contains) {
        ids.append(fault.id)
      }
    }
    return ids.sorted().map(Fault.mend)
  }

  private static var list: String { verbs.map(\.word).joined(separator: ", ") }

  private static func misused(_ verb: String) -> ParseError {
    let usage = verbs.first { $0.word == verb }?.usage ?? ""
    let example =
      switch verb {
      case "partition": "'leader | followers'` (quote it: a shell takes | for its own)"
      case "block-port", "reject-port", "unblock-port": "leader 2377`"
      case "mtu": "worker1 1350`"
      case "skew": "worker1 -2h`"
      case "kill-task", "oom", "hang", "unhealthy": "web.1`"
      case "registry-down", "registry-limit": "ghcr.io`"
      case "slow": "worker1 200ms`"
      case "lossy": "worker1 20%`"
      default: "leader worker1`"
      }
    return ParseError(reason: "chaos \(verb) takes \(usage): `chaos \(verb) \(example)", isUsage: true)
  }

  private static func takeSpan(from words: [String]) throws(ParseError) -> (words: [String], span: Duration?) {
    // A quoted `partition 'a | b'` arrives as a single argument.
    var rest = words.flatMap { word in
      word.contains("|") ? word.replacing("|", with: " | ").split(separator: " ").map(String.init) : [word]
    }
    guard let index = rest.firstIndex(where: { $0 == "--for" || $0.hasPrefix("--for=") }) else { return (rest, nil) }
    var text = String(rest.remove(at: index).dropFirst("--for=".count))
    if text.isEmpty && index < rest.count { text = rest.remove(at: index) }
    guard let span = Duration(span: text), span > .zero else {
      throw ParseError(reason: "--for takes a span of time: 500ms, 30s, 2m, 1d", isUsage: true)
    }
    return (rest, span)
  }

  private static func each(
    _ words: [String], _ verb: String, _ targets: inout FaultTargets
  ) throws(ParseError) -> [HostID] {
    if words.isEmpty { throw ParseError(reason: "chaos \(verb) takes a node: `chaos \(verb) node1`", isUsage: true) }
    var hosts: [HostID] = []
    for word in words { hosts += try targets.hosts(word) }
    return hosts.sorted().reduce(into: []) { if $0.last != $1 { $0.append($1) } }
  }

  /// Returns whether a name matches a glob pattern in which `*` stands for any text.
  public static func matches(_ pattern: String, _ name: String) -> Bool {
    PathPattern(pattern).matches(name)
  }
}
