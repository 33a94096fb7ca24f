import ClusterControl
import SimBase

/// The machines of an ordinary tutorial: their names, which of them are in the swarm, and where the reader is typing.
struct TutorialMachines {
  private(set) var names: [String] = []
  /// The 1-based number of the machine to which the reader has logged in; nil at the reader's own computer.
  var login: Int?
  /// The machine that has formed the swarm.
  var manager: Int?
  var members: Set<Int> = []
  /// Whether the last `join-token` asked for a manager's.
  var hasManagerToken: Bool = false
  /// The machine on which the text begins without a swarm, if the others are only guessed.
  private(set) var onlyCertainName: String?
  /// The machines that the text shows as managers in `docker node ls`.
  private var listedManagers: Set<String> = []
  /// The addresses to which the reader logs in, in the order of the machines.
  private let loginAddresses: [String]

  /// Takes `given`, or else the names in the page's prompts, machine commands and lists of nodes.
  init(given: [String], page lines: [String], entries: [TutorialTranscript.Entry]) {
    let rows = Self.nodeRows(in: lines)
    listedManagers = Set(rows.filter { $0.role != nil }.map(\.name))
    let scripts = entries.map { Self.removingSudo(from: $0.script) }
    loginAddresses = Self.loginAddresses(in: scripts)
    let prompted = zip(entries, scripts).compactMap { $1.hasPrefix("docker ") ? $0.host : nil }
    let initiator = zip(entries, scripts).first { $1.hasPrefix("docker swarm init") }?.0.host
    var found = [initiator].compactMap(\.self) + scripts.compactMap(Self.createdMachine) + prompted
    // A list of nodes may come from another swarm than the prompts.
    if found.allSatisfy({ name in found.count < 2 || rows.contains { $0.name == name } }) {
      found += (rows.filter { $0.role == "Leader" } + rows).map(\.name).filter { !$0.hasSuffix("...") }
    }
    let joinCount = scripts.count { $0.hasPrefix("docker swarm join ") }
    let needsSwarm = scripts.first { Self.needsManager($0) || $0.hasPrefix("docker swarm init") }.map(Self.needsManager)
    let mentioned = scripts.compactMap(Self.mentionedNode).filter(Self.isValidName)
    let showsSeveral = joinCount > 0 || Set(found).count > 1 || loginAddresses.count > 1
    if given.isEmpty, !showsSeveral, Self.beginsWithoutSwarm(entries) {
      onlyCertainName = found.first(where: Self.isValidName) ?? mentioned.first(where: Self.isNamedAsManager) ?? "node1"
    }
    if found.isEmpty, !mentioned.isEmpty { found = [mentioned.first(where: Self.isNamedAsManager) ?? "manager1"] }
    for name in given.isEmpty ? found + mentioned : given where Self.isValidName(name) && !names.contains(name) {
      if names.count < ImportedLesson.maximumNodeCount { names.append(name) }
    }
    // Other machines could not get an image that is built and never pushed.
    let hasLocalImages = scripts.contains { $0.includes(" build") } && !scripts.contains { $0.includes(" push") }
    let assumesSeveral = joinCount > 0 || needsSwarm == true && !hasLocalImages
    let assumed = max(assumesSeveral ? 3 : 1, min(loginAddresses.count, ImportedLesson.maximumNodeCount))
    let wanted = given.isEmpty && names.count < 2 ? assumed : 1
    for number in 1... where !names.contains("node\(number)") {
      if names.count >= wanted { break }
      names.append("node\(number)")
    }
  }

  var outsiders: [Int] { (1...names.count).filter { !members.contains($0) } }

  func number(of name: some StringProtocol) -> Int? { names.firstIndex { $0 == name }.map { $0 + 1 } }

  /// Returns the machine whose name is in a host name or a placeholder, as in `node1.example.com` and `<ip-of-node1>`,
  /// or else the one that stands for the author's address.
  func machine(atHost host: Substring) -> Int? {
    let words = host.split { !$0.isLetter && !$0.isNumber }
    let named = number(of: host) ?? number(of: host.prefix { $0 != "." }) ?? words.lazy.compactMap(number).first
    return named ?? loginAddresses.prefix(names.count).firstIndex(of: String(host)).map { $0 + 1 }
  }

  func isManager(_ number: Int) -> Bool {
    listedManagers.contains(names[number - 1]) || Self.isNamedAsManager(names[number - 1])
  }

  /// Returns the one machine that a paragraph names; nil if it names none or several.
  func machine(namedIn paragraph: String) -> Int? {
    let named = Set(paragraph.split { !$0.isLetter && !$0.isNumber && $0 != "-" }.compactMap(number))
    return named.count == 1 ? named.first : nil
  }

  static func isValidName(_ name: String) -> Bool { name.wholeMatch(of: /[A-Za-z0-9][A-Za-z0-9.-]{0,62}/) != nil }

  static func removingSudo(from script: String) -> String { String(script.trimmingPrefix("sudo ")) }

  /// Returns whether only a manager can run a command.
  static func needsManager(_ script: String) -> Bool {
    script.contains(/^docker +(?:node|service|stack|secret|config|swarm +(?:join-token|update|ca))\b/)
      && !script.includes("--help") || script.hasPrefix("docker network create") && script.includes("overlay")
  }

  /// Returns the name of the machine that a command creates.
  static func createdMachine(_ script: String) -> String? {
    if script.hasPrefix("docker-machine create") {
      // The name may stand before or after the options. The last option may have no value.
      let words = script.split { $0.isWhitespace || $0 == "\\" }.dropFirst()
      let operands = zip(words, words.dropFirst()).filter {
        !$1.hasPrefix("-") && (!$0.hasPrefix("-") || $0.contains("="))
      }
      return (operands.last?.1 ?? words.last).map(String.init)
    }
    return script.firstMatch(of: /^multipass launch .*(?:-n|--name)[ =](\S+)/).map { String($0.1) }
  }

  /// Returns whether the text forms its swarm, or shows the error for a missing one.
  private static func beginsWithoutSwarm(_ entries: [TutorialTranscript.Entry]) -> Bool {
    if entries.contains(where: \.formsSwarm) { return true }
    let first = entries.first { needsManager(removingSudo(from: $0.script)) }
    return first?.output.contains { $0.includes("not a swarm manager") } == true
  }

  /// Returns the addresses in `ssh` commands, and the placeholders for them. That of the swarm's first manager leads.
  private static func loginAddresses(in scripts: [String]) -> [String] {
    func address(in script: String) -> String? {
      let login = /^ssh(?: +-[ip] +\S+)* +(?:[\w-]+@)?([\w.-]+|<[^<>]+>)/
      guard let host = TutorialPlaceholders.usingAngleBrackets(in: script).firstMatch(of: login)?.1 else { return nil }
      let isPlaceholder = host.lowercased().split { !$0.isLetter }.contains("ip")
      return isPlaceholder || IPv4Address(String(host)) != nil ? String(host) : nil
    }
    var addresses: [String] = []
    if let start = scripts.firstIndex(where: { $0.includes("docker swarm init") }) {
      let advertised = scripts[start].firstMatch(of: /--advertise-addr[ =]+([\d.]+)/).map { String($0.1) }
      addresses = [scripts[...start].compactMap(address).last ?? advertised ?? ""]
    }
    for address in scripts.compactMap(address) where !addresses.contains(address) { addresses.append(address) }
    return addresses
  }

  /// Returns the rows of the page's samples of `docker node ls`. A node that was renamed has its last name in all.
  private static func nodeRows(in lines: [String]) -> [(name: String, role: Substring?)] {
    let row = /^\s*([\w.]{6,})\s+\*?\s*(\S+)\s+Ready\s+(?:Active|Drain|Pause)\s*(Leader|Reachable)?/
    let matches = lines.filter { $0.includes("Ready") }.compactMap { $0.firstMatch(of: row) }
    let lastRows = Dictionary(matches.map { ($0.1, $0) }) { _, last in last }
    return matches.map { match in
      // A shorter ID is a placeholder, which all rows may have.
      let newest = match.1.count == 25 && Set(match.1).count > 5 ? lastRows[match.1] : nil
      return (String((newest ?? match).2), match.3)
    }
  }

  private static func mentionedNode(_ line: String) -> String? {
    guard line.includes("node") else { return nil }
    let script = line.replacing(/\s+#.*/, with: "")
    if let match = script.firstMatch(of: /node\.hostname *== *([\w.-]+)/) { return String(match.1) }
    guard script.contains(/^docker node (?:update|inspect|promote|demote|ps|rm)\s/),
      let last = script.split(separator: " ").last, last.count < 20, last.contains(where: \.isLowercase),
      last != "self", !last.hasPrefix("-"), !script.contains(/\s--(?:label-add|label-rm|availability|role) \S+$/)
    else { return nil }
    return String(last)
  }

  private static func isNamedAsManager(_ name: String) -> Bool {
    ["manager", "master", "mgr"].contains(where: name.lowercased().includes)
  }
}
