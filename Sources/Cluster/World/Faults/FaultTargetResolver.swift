import SimBase
import SimKernel

/// Resolves the selectors of a fault command (names, patterns, roles and functions of them) to nodes and tasks.
///
/// | Selector | Nodes |
/// |---|---|
/// | `node1`, `worker*` | the node of this name; those whose names match |
/// | `X,Y` | the nodes of both |
/// | `all` | every node |
/// | `leader`, `followers` | the Raft leader; the other managers |
/// | `managers`, `workers` | the nodes that currently have this role |
/// | `label:zone=a`, `label:gpu` | those with this node label or engine label |
/// | `one(X)` | a random node of X |
/// | `random(2,X)`, `random(30%,X)` | this number or share of X, chosen at random |
/// | `majority(X)`, `minority(X)` | a random smallest majority, or largest minority, of X |
/// | `node-of(web.2)` | where this task runs; `node-of(web)` for all tasks of a service |
struct FaultTargetResolver {
  private let cluster: any FaultInjectableCluster
  private var rng: SeededRNG

  /// Whether the command being parsed heals faults rather than injecting them. If so, role and label selectors also
  /// match nodes that are down.
  private let areForRemedy: Bool
  /// For each selected node, the selectors (such as `leader`) that matched the node.
  private(set) var selectors: SortedMap<HostID, [String]> = [:]

  init(_ cluster: any FaultInjectableCluster, forRemedy: Bool = false) {
    self.cluster = cluster
    rng = cluster.targetRNG
    areForRemedy = forRemedy
  }

  /// A node of this cluster, for a message's example.
  var exampleNode: String { cluster.machines.last.map { cluster.hostname(of: $0) } ?? "node1" }

  /// Returns whether a word selects nodes otherwise than by a plain name.
  static func isSelector(_ word: String) -> Bool {
    ["all", "leader", "followers", "managers", "workers"].contains(word) || word.contains { "*,(:".contains($0) }
  }

  /// Returns the nodes that a selector matches, in node order. Throws if it matches none.
  mutating func resolveHosts(_ selector: String) throws(FaultParser.ParseError) -> [HostID] {
    // `heal leader` after `cut leader` targets the node that was cut, even if another node leads now.
    let earlier =
      areForRemedy ? cluster.activeFaults.filter { $0.selectors.contains(selector) }.flatMap(\.fault.hosts) : []
    let others: [HostID] =
      if earlier.isEmpty { try evaluateSelector(selector) } else if selector.contains("(") { [] } else {
        (try? evaluateSelector(selector)) ?? []
      }
    let found = SortedMap((earlier + others).map { ($0, true) }).keys
    for host in found { selectors[host, default: []].append(selector) }
    return found
  }

  /// Returns the running tasks, with short names, that a selector such as `web`, `web.1` or `random(2,web)` matches.
  mutating func resolveTasks(_ selector: String) throws(FaultParser.ParseError) -> [(
    name: String, task: FaultInjectableTask
  )] {
    var name = selector
    var amount = "100%"
    if selector.hasPrefix("one("), selector.hasSuffix(")") {
      name = String(selector.dropFirst(4).dropLast())
      amount = "1"
    }
    if selector.hasPrefix("random("), selector.hasSuffix(")"), let comma = selector.firstIndex(of: ",") {
      name = String(selector[comma...].dropFirst().dropLast()).trimmed()
      amount = String(selector[..<comma].dropFirst(7))
    }
    var found = try runningTasks(named: name)
    if found.isEmpty { throw FaultParser.ParseError(reason: "no task of \(name) runs now: see `docker service ps`") }
    rng.shuffle(&found)
    return found.prefix(try parseCountOrPercentage(amount, ofTotal: found.count)).sorted { $0.name < $1.name }
  }

  private mutating func evaluateSelector(_ selector: String) throws(FaultParser.ParseError) -> [HostID] {
    if selector.utf8.count(where: { $0 == UInt8(ascii: "(") }) > InputLimits.nesting {
      throw FaultParser.ParseError(reason: "the selector is \(InputLimits.tooDeep)")
    }
    let parts = Self.elements(ofList: selector)
    // A label's value may have a comma.
    let isOneLabel = selector.hasPrefix("label:") ? try !hosts(matching: selector).isEmpty : false
    if parts.count > 1 && !isOneLabel {
      var all: [HostID] = []
      for part in parts { all += try resolveHosts(part) }
      return cluster.machines.filter(all.contains)
    }
    let found = try hosts(matching: parts.count == 1 ? parts[0] : selector)
    if found.isEmpty && selector.contains("*") {
      throw FaultParser.ParseError(reason: "no node's name matches \(selector)")
    }
    if found.isEmpty, let namesake = cluster.host(named: selector) { return [namesake] }
    if found.isEmpty { throw FaultParser.ParseError(reason: "no node is \(selector) now") }
    return found
  }

  /// Splits a list at the commas outside parentheses.
  private static func elements(ofList text: String) -> [String] {
    var depth = 0
    let parts = text.split { character in
      if character == "(" { depth += 1 }
      if character == ")" { depth -= 1 }
      return character == "," && depth == 0
    }
    return parts.map { String($0).trimmed() }
  }

  private mutating func hosts(matching selector: String) throws(FaultParser.ParseError) -> [HostID] {
    let all = cluster.machines
    let candidates = all.filter { areForRemedy || cluster.isNodeUp($0) }
    if selector.hasPrefix("label:") {
      let label = String(selector.dropFirst("label:".count))
      return candidates.filter { cluster.labels(of: $0).contains { $0 == label || $0.hasPrefix(label + "=") } }
    }
    switch selector {
    case "all": return all
    case "leader": return candidates.filter { cluster.role(of: $0) == .leader }
    case "followers": return candidates.filter { cluster.role(of: $0) == .follower }
    case "managers": return candidates.filter { [.leader, .follower].contains(cluster.role(of: $0)) }
    case "workers": return candidates.filter { cluster.role(of: $0) == .worker }
    default: break
    }
    if selector.utf8.last == UInt8(ascii: ")"), let open = selector.firstIndex(of: "(") {
      let inner = String(selector[selector.index(after: open)...].dropLast())
      return try evaluateSelectorFunction(String(selector[..<open]), argumentText: inner)
    }
    if selector.utf8.contains(UInt8(ascii: "*")) {
      let pattern = PathPattern(selector)
      return all.filter { cluster.names(of: $0).contains { pattern.matches($0) } }
    }
    if let host = cluster.host(named: selector) { return [host] }
    if (try? runningTasks(named: selector))?.isEmpty == false {
      throw FaultParser.ParseError(
        reason: "\(selector) is not a node: write node-of(\(selector)), or `kill-task \(selector)` for the task")
    }
    let names = all.map { cluster.hostname(of: $0) }
    throw FaultParser.ParseError(
      reason: "there is no node \(selector): the lab has \(names.joined(separator: ", ")); or say leader, followers, "
        + "managers, workers, all, label:zone=a, one(X), random(2,X), majority(X), minority(X), node-of(web.1)")
  }

  private mutating func evaluateSelectorFunction(_ function: String, argumentText inner: String) throws(FaultParser
    .ParseError) -> [HostID]
  {
    switch function {
    case "one": return pickRandomHosts(count: 1, from: try evaluateSelector(inner))
    case "majority":
      let set = try evaluateSelector(inner)
      return pickRandomHosts(count: set.count / 2 + 1, from: set)
    case "minority":
      let set = try evaluateSelector(inner)
      return pickRandomHosts(count: (set.count - 1) / 2, from: set)
    case "random":
      guard let comma = inner.firstIndex(of: ",") else {
        throw FaultParser.ParseError(
          reason: "random takes a count or a percentage and nodes: random(2,workers), random(30%,all)")
      }
      let set = try evaluateSelector(String(inner[inner.index(after: comma)...]).trimmed())
      return pickRandomHosts(
        count: try parseCountOrPercentage(String(inner[..<comma]).trimmed(), ofTotal: set.count), from: set)
    case "node-of":
      let hosts = try runningTasks(named: inner).map(\.task.host)
      return cluster.machines.filter(hosts.contains)
    default:
      throw FaultParser.ParseError(
        reason: "\(function)(…) is not a node selector. The selectors are one, random, majority, minority, node-of")
    }
  }

  private func parseCountOrPercentage(_ text: String, ofTotal whole: Int) throws(FaultParser.ParseError) -> Int {
    if text.hasSuffix("%"), let share = Int(text.dropLast()), (0...100).contains(share) {
      // A nonzero percentage selects at least one.
      return share == 0 ? 0 : max(1, whole * share / 100)
    }
    if let count = Int(text), count >= 0 { return min(count, whole) }
    throw FaultParser.ParseError(reason: "\(text) is not a count or a percentage: write 2 or 30%")
  }

  private mutating func pickRandomHosts(count: Int, from set: [HostID]) -> [HostID] {
    var mixed = set
    rng.shuffle(&mixed)
    return mixed.prefix(count).sorted()
  }

  /// Returns the running tasks of a service (`web`) or of one of its slots (`web.1`).
  private func runningTasks(named text: String) throws(FaultParser.ParseError) -> [(
    name: String, task: FaultInjectableTask
  )] {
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
