import SimBase
import SimKernel

/// Resolves the selectors of a fault command (names, patterns, roles and functions of them) to nodes and tasks.
///
/// | Selector | Nodes |
/// |---|---|
/// | `node1`, `worker*` | the node of this name; those whose names match |
/// | `all` | every node |
/// | `leader`, `followers` | the Raft leader; the other managers |
/// | `managers`, `workers` | the nodes that currently have this role |
/// | `label:zone=a`, `label:gpu` | those with this node label or engine label |
/// | `one(X)` | a random node of X |
/// | `random(2,X)`, `random(30%,X)` | this number or share of X, chosen at random |
/// | `majority(X)`, `minority(X)` | a random smallest majority, or largest minority, of X |
/// | `node-of(web.2)` | where this task runs; `node-of(web)` for all tasks of a service |
struct FaultTargetResolver {
  private let cluster: any FaultContext
  private var rng: SeededRNG

  /// Whether the selectors belong to a remedy. Roles and labels then also match nodes that are down.
  private let areForRemedy: Bool
  /// The selectors that chose each node.
  private(set) var selectors: SortedMap<HostID, [String]> = [:]

  init(_ cluster: any FaultContext, forRemedy: Bool = false) {
    (self.cluster, rng, areForRemedy) = (cluster, cluster.targetRNG, forRemedy)
  }

  /// Returns the nodes that a selector matches, in node order. Throws if it matches none.
  mutating func resolveHosts(_ word: String) throws(FaultParser.ParseError) -> [HostID] {
    // `heal leader` after `cut leader` targets the node that was cut, even if another node leads now.
    let earlier =
      areForRemedy ? cluster.activeFaults.filter { $0.selectors.contains(word) }.flatMap(\.fault.hosts) : []
    let others: [HostID] =
      if earlier.isEmpty { try evaluateSelector(word) } else if word.contains("(") { [] } else {
        (try? evaluateSelector(word)) ?? []
      }
    let found = SortedMap((earlier + others).map { ($0, true) }).keys
    for host in found { selectors[host, default: []].append(word) }
    return found
  }

  /// Returns the running tasks, with short names, that a selector such as `web`, `web.1` or `random(2,web)` matches.
  mutating func resolveTasks(_ word: String) throws(FaultParser.ParseError) -> [(name: String, task: TaskTarget)] {
    var name = word
    var amount = "100%"
    if word.hasPrefix("one("), word.hasSuffix(")") {
      name = String(word.dropFirst(4).dropLast())
      amount = "1"
    }
    if word.hasPrefix("random("), word.hasSuffix(")"), let comma = word.firstIndex(of: ",") {
      name = String(word[comma...].dropFirst().dropLast()).trimmed()
      amount = String(word[..<comma].dropFirst(7))
    }
    var found = try runningTasks(name)
    if found.isEmpty { throw FaultParser.ParseError(reason: "no task of \(name) runs now: see `docker service ps`") }
    rng.shuffle(&found)
    return found.prefix(try parseCount(amount, of: found.count)).sorted { $0.name < $1.name }
  }

  private mutating func evaluateSelector(_ word: String) throws(FaultParser.ParseError) -> [HostID] {
    if word.utf8.count(where: { $0 == UInt8(ascii: "(") }) > InputLimits.nesting {
      throw FaultParser.ParseError(reason: "the selector is \(InputLimits.tooDeep)")
    }
    let found = try matchingHosts(by: word)
    if found.isEmpty && word.contains("*") { throw FaultParser.ParseError(reason: "no node's name matches \(word)") }
    if found.isEmpty { throw FaultParser.ParseError(reason: "no node is \(word) now") }
    return found
  }

  private mutating func matchingHosts(by word: String) throws(FaultParser.ParseError) -> [HostID] {
    let all = cluster.machines
    let candidates = all.filter { areForRemedy || cluster.isUp($0) }
    if word.hasPrefix("label:") {
      let label = String(word.dropFirst("label:".count))
      return candidates.filter { cluster.labels(of: $0).contains { $0 == label || $0.hasPrefix(label + "=") } }
    }
    switch word {
    case "all": return all
    case "leader": return candidates.filter { cluster.role(of: $0) == .leader }
    case "followers": return candidates.filter { cluster.role(of: $0) == .follower }
    case "managers": return candidates.filter { [.leader, .follower].contains(cluster.role(of: $0)) }
    case "workers": return candidates.filter { cluster.role(of: $0) == .worker }
    default: break
    }
    if word.utf8.last == UInt8(ascii: ")"), let open = word.firstIndex(of: "(") {
      let inner = String(word[word.index(after: open)...].dropLast())
      return try evaluateFunction(String(word[..<open]), inner)
    }
    if word.utf8.contains(UInt8(ascii: "*")) {
      return all.filter { FaultParser.matches(word, cluster.hostname(of: $0)) }
    }
    if let host = cluster.host(named: word) { return [host] }
    if (try? runningTasks(word))?.isEmpty == false {
      throw FaultParser.ParseError(
        reason: "\(word) is not a node: write node-of(\(word)), or `kill-task \(word)` for the task")
    }
    let names = all.map { cluster.hostname(of: $0) }
    throw FaultParser.ParseError(
      reason: "there is no node \(word): the lab has \(names.joined(separator: ", ")); or say leader, followers, "
        + "managers, workers, all, label:zone=a, one(X), random(2,X), majority(X), minority(X), node-of(web.1)")
  }

  private mutating func evaluateFunction(_ function: String, _ inner: String) throws(FaultParser.ParseError) -> [HostID]
  {
    switch function {
    case "one": return pickRandom(1, of: try evaluateSelector(inner))
    case "majority":
      let set = try evaluateSelector(inner)
      return pickRandom(set.count / 2 + 1, of: set)
    case "minority":
      let set = try evaluateSelector(inner)
      return pickRandom((set.count - 1) / 2, of: set)
    case "random":
      guard let comma = inner.firstIndex(of: ",") else {
        throw FaultParser.ParseError(
          reason: "random takes a count or a percentage and nodes: random(2,workers), random(30%,all)")
      }
      let set = try evaluateSelector(String(inner[inner.index(after: comma)...]).trimmed())
      return pickRandom(try parseCount(String(inner[..<comma]).trimmed(), of: set.count), of: set)
    case "node-of":
      let hosts = try runningTasks(inner).map(\.task.host)
      return cluster.machines.filter(hosts.contains)
    default:
      throw FaultParser.ParseError(
        reason: "\(function)(…) is not a node selector. The selectors are one, random, majority, minority, node-of")
    }
  }

  private func parseCount(_ text: String, of whole: Int) throws(FaultParser.ParseError) -> Int {
    if text.hasSuffix("%"), let share = Int(text.dropLast()), (0...100).contains(share) {
      // A nonzero percentage selects at least one.
      return share == 0 ? 0 : max(1, whole * share / 100)
    }
    if let count = Int(text), count >= 0 { return min(count, whole) }
    throw FaultParser.ParseError(reason: "\(text) is not a count or a percentage: write 2 or 30%")
  }

  private mutating func pickRandom(_ count: Int, of set: [HostID]) -> [HostID] {
    var mixed = set
    rng.shuffle(&mixed)
    return mixed.prefix(count).sorted()
  }

  /// Returns the running tasks of a service (`web`) or of one of its slots (`web.1`).
  private func runningTasks(_ text: String) throws(FaultParser.ParseError) -> [(name: String, task: TaskTarget)] {
    var name = text
    var tasks = try cluster.runningTasks(ofService: text)
    if tasks == nil, let dot = text.lastIndex(of: ".") {
      name = String(text[..<dot])
      tasks = try cluster.runningTasks(ofService: name)?.filter { $0.slot == text[dot...].dropFirst() }
    }
    guard let tasks else { throw FaultParser.ParseError(reason: "there is no service \(name)") }
    return tasks.map { ("\(name).\($0.slot)", $0) }
  }
}
