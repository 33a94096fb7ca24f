import SimBase
import SimKernel

/// Four hosts on a network whose every latency is 1 ms, and the queue that drives them.
///
/// A transcript's commands are its methods; `perform` lists them. `run` lets time pass and prints what hosts receive;
/// `quietly` before a command suppresses its output.
struct TextNetwork {
  private enum Event: BitwiseCopyable {
    case network(NetworkEvent)
    case alarm(Int)
  }

  private var network = SimNetwork<String>(
    link: .init(latency: .milliseconds(1), jitter: .zero), rng: SeededRNG(seed: 1, label: "transcript"))
  private var queue = EventQueue<Event>()
  private var now = Instant.zero
  private var lines: [String] = []

  init() { for number in 1...4 { network.assignAddress(to: HostID(number), ip: "h\(number)") } }

  /// Runs one command and returns its output.
  mutating func run(_ command: String) -> [String] {
    lines = []
    var words = command.split(separator: " ").map(String.init)
    let isQuiet = words.first == "quietly"
    if isQuiet { words.removeFirst() }
    perform(words[0], Array(words.dropFirst()))
    for (event, instant) in network.schedule { queue.schedule(.network(event), at: instant, causedBy: 0) }
    network.clearScheduledEvents()
    return isQuiet ? [] : lines
  }

  private mutating func perform(_ verb: String, _ words: [String]) {
    let hosts = words.compactMap { Self.number($0, "h").map { HostID($0) } }
    let connection = words.first.flatMap { Self.number($0, "c") }.map { ConnectionID(number: UInt64($0)) }
    let address = words.last.flatMap { $0.contains(":") ? NetAddress($0, defaultPort: 0) : nil }
    let owner = address.flatMap { Self.number($0.ip, "h") }.map { HostID($0) }
    let duration = words.lazy.compactMap { Duration(parsing: $0) }.first ?? .zero
    switch (verb, connection, address, owner) {
    case ("listen", _, let address?, let owner?): network.listen(owner, at: address)
    case ("unlisten", _, let address?, let owner?): network.stopListening(owner, at: address)
    case ("dial", _, let address?, _): lines.append("c\(network.dial(from: hosts[0], to: address, at: now).number)")
    case ("send", let id?, _, _): for word in words[2...] { network.send(word, on: id, from: hosts[0], at: now) }
    case ("flood", let id?, _, _):
      for number in 1...(Int(words[2]) ?? 1) { network.send("\(number)", on: id, from: hosts[0], at: now) }
    case ("backlog", let id?, _, _): lines.append("\(network.queuedMessageCount(on: id, from: hosts[0])) wait")
    case ("close", let id?, _, _): network.close(id, from: hosts[0], at: now)
    case ("cut", _, _, _): network.disconnect(hosts[0])
    case ("heal", _, _, _): network.reconnect(hosts[0], at: now)
    case ("block", _, _, _): network.blockTraffic(between: hosts[0], and: hosts[1])
    case ("unblock", _, _, _): network.unblockTraffic(between: hosts[0], and: hosts[1], at: now)
    case ("block-port", _, let address?, let owner?): network.blockPort(address.port, of: owner)
    case ("unblock-port", _, let address?, let owner?): network.unblockPort(address.port, of: owner, at: now)
    case ("slow", _, _, _): network.degradeLink(of: hosts[0], addedLatency: duration, lossPercent: 0)
    case ("lossy", _, _, _): network.degradeLink(of: hosts[0], addedLatency: .zero, lossPercent: Int(words[1]) ?? 0)
    case ("crash", _, _, _): network.crash(hosts[0], isPowerLoss: false, at: now)
    case ("power-cut", _, _, _): network.crash(hosts[0], isPowerLoss: true, at: now)
    case ("power-on", _, _, _): network.powerOn(hosts[0])
    case ("reach", _, _, _): lines.append(network.canExchangePackets(between: hosts[0], and: hosts[1]) ? "yes" : "no")
    case ("stopped", _, _, _): lines.append("\(network.blockedMessageCount(at: [hosts[0]])) stopped")
    case ("lost", _, _, _): lines.append("\(network.lostMessageCount(at: [hosts[0]])) lost")
    case ("alarm", _, _, _):
      for number in words.dropFirst().compactMap({ Int($0) }) {
        queue.schedule(.alarm(number), at: now + duration, causedBy: 0)
      }
    case ("run", _, _, _): pass(duration)
    default: lines.append("no such command: \(verb) \(words.joined(separator: " "))")
    }
  }

  private static func number(_ word: String, _ letter: Character) -> Int? {
    word.first == letter ? Int(word.dropFirst()) : nil
  }

  private mutating func pass(_ duration: Duration) {
    let end = now + duration
    while let entry = queue.popFirst(upTo: end) {
      now = Instant(nanoseconds: entry.instant)
      switch entry.event {
      case .alarm(let number): lines.append("\(now - Instant.zero) alarm \(number)")
      case .network(let event):
        if let (host, notice) = network.handleEvent(event, at: now) {
          lines.append("\(now - Instant.zero) h\(host.number) \(Self.text(notice))")
        }
      }
      for (event, instant) in network.schedule {
        queue.schedule(.network(event), at: instant, causedBy: entry.sequence)
      }
      network.clearScheduledEvents()
    }
    now = end
  }

  private static func text(_ notice: ConnectionNotification<String>) -> String {
    switch notice {
    case .accepted(let id, let from): "accepts c\(id.number) from h\(from.number)"
    case .connected(let id): "is connected by c\(id.number)"
    case .failed(let id, let failure): "gets no c\(id.number): \(failure)"
    case .received(let id, let message): "hears \(message) on c\(id.number)"
    case .closed(let id): "loses c\(id.number)"
    }
  }
}
