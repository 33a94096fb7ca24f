import ArgumentParser
import Control
import Engine
import EngineTypes
import LabClient
import LabServer
import LabStore
import LiveBackend
import OSSupport
import Personas
import RealContainers
import Scenario
import SimBase

/// Makes a lab, or resumes one.
struct Up: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "up", abstract: "Make a lab and start it, or start a stopped one again.",
    discussion: """
      Without options: 1 manager and 3 workers, a swarm formed, all Ready. With --bare: the named nodes and no swarm, \
      for learning `docker swarm init` and `join`. With -f: the docker:dind services of a compose file are the nodes. \
      With --lab: the machines, seed and images of a lab file, whose text the dashboard then shows.
      """)

  @OptionGroup var lab: LabOption
  @Option(parsing: .unconditional, help: "How many managers, manager1 and up.") var managers: Int?
  @Option(parsing: .unconditional, help: "How many workers, worker1 and up.") var workers: Int?
  @Flag(help: "Nodes without a swarm.") var bare = false
  @Flag(help: "No nodes, only the laptop: for tutorials that make their own machines.") var empty: Bool = false
  @Option(
    help: ArgumentHelp("A node's name, and its address if it matters. May be given many times.", valueName: "name[=ip]")
  )
  var node: [String] = []
  @Option(
    name: [.customShort("f"), .customLong("file")], help: ArgumentHelp("Nodes from a compose file.", valueName: "file"))
  var file: String?
  @Option(
    name: .customLong("lab"),
    help: ArgumentHelp("The lab file to work through, or a built-in one's number: see `lab ls`.", valueName: "file"))
  var lesson: String?
  @Option(
    help: ArgumentHelp(
      "What engines are started with: \"worker*=--label disk=ssd --node-generic-resource gpu=2\". May be given many times.",
      valueName: "nodes=flags"))
  var dockerd: [String] = []
  @Option(help: ArgumentHelp("Open a lab that `save` has written.", valueName: "file")) var from: String?
  @OptionGroup var images: ImageOptions
  @OptionGroup var real: RealOptions
  @Option(parsing: .unconditional, help: "What all chance comes from, 0 or more; drawn and printed if left out.")
  var seed: UInt64?
  @Option(parsing: .unconditional, help: "Virtual seconds per second.") var speed: Double?
  @Option(help: ArgumentHelp("Addresses of the nodes.", valueName: "cidr")) var subnet: String?
  @Flag(help: "Serve in this process; ^C stops the lab.") var foreground = false
  @Flag(help: "Let every user of this machine command the nodes on port 2375, until the lab stops.")
  var allowOtherUsers: Bool = false

  /// Whether an option says what the lab is to be made of.
  private var describesLab: Bool {
    managers != nil || workers != nil || bare || file != nil || subnet != nil || !dockerd.isEmpty || images.areGiven
      || real.areGiven || lesson != nil || empty
  }

  func validate() throws {
    if from != nil, describesLab || seed != nil || speed != nil {
      throw ValidationError("--from takes the whole lab from its file; leave out the options that describe one.")
    }
    if let managers, managers < 1 {
      throw ValidationError(
        "--managers \(managers): a swarm has at least 1 manager; --bare makes nodes without a swarm.")
    }
    if let workers, workers < 0 { throw ValidationError("--workers \(workers): a swarm has 0 workers or more.") }
    // One by one first: their sum may be more than a number holds.
    let asked = [managers ?? 0, workers ?? 0]
    if asked.contains(where: { $0 > InputLimits.nodes }) || asked.reduce(0, +) > InputLimits.nodes {
      throw ValidationError(
        "--managers \(asked[0]) --workers \(asked[1]): a lab holds at most \(InputLimits.nodes) nodes in all.")
    }
    if let speed, !ClockLimits.speeds.contains(speed) {
      throw ValidationError("--speed \(speed): write a number from 0.001 to 1000000, virtual seconds per second.")
    }
    if let speed, speed != 1, real.areWanted {
      throw ValidationError("--speed \(speed): real containers live in real time; leave out one of the two.")
    }
    if lesson != nil && (managers != nil || workers != nil || bare || file != nil || subnet != nil) {
      throw ValidationError(
        "--lab takes the nodes from its file; leave out --managers, --workers, --bare, --subnet and -f.")
    }
    if empty && (managers != nil || workers != nil || bare || file != nil || subnet != nil || lesson != nil) {
      throw ValidationError("--empty makes no nodes; leave out --managers, --workers, --bare, --subnet, --lab and -f.")
    }
    if bare && node.isEmpty && file == nil {
      throw ValidationError("--bare needs nodes: --node node1 --node node2=10.99.0.12")
    }
    if !bare && !node.isEmpty { throw ValidationError("--node goes with --bare; managers and workers are counted.") }
    if (bare || file != nil) && (managers != nil || workers != nil) {
      throw ValidationError(
        "\(bare ? "--bare" : "-f") makes nodes without a swarm; --managers and --workers do not go with it.")
    }
    if file != nil && !node.isEmpty { throw ValidationError("-f and --node both name the nodes; give one of them.") }
  }

  func run() throws {
    if (managers ?? 0) + (workers ?? 0) >= 200 { QuickBuild.suggestOptimising() }
    try start(saved: from.map(SavedLab.init(at:)), then: welcome)
  }

  /// Starts the lab, and calls `ready` once it answers. With `saved` it is a new one that goes on from there.
  func start(
    saved: SavedLab? = nil, original: LabFolder? = nil, then ready: (LabFolder, LabPlan, _ isNew: Bool) -> Void
  ) throws {
    // In the foreground ^C is for the lab.
    if !foreground { Interrupt.watch() }
    let folder = try lab.folder()
    try folder.folders.prepare()
    folder.awaitEnd()
    if folder.isRunning, managers != nil || workers != nil, try grow(folder) { return }
    let book = try lesson.map(LabSources.lesson)
    func opened(_ plan: LabPlan, _ isNew: Bool) {
      // A session moves the files that an earlier build kept at the nodes' prompts.
      do { if Files.exists(folder.progressPath) { _ = try LiveSession(folder, lesson: nil) } } catch {
        Terminal.complain("swarmlab: the prompts' files could not be moved to their nodes: \(error)")
      }
      ready(folder, plan, isNew)
    }
    let (hold, plan, isNew) = try take(folder, for: book, saved: saved)
    defer { withExtendedLifetime(hold) {} }
    if isNew && seed == nil && book == nil && saved == nil { Terminal.complain("seed \(plan.seed)") }
    do {
      do throws(RealEngineError) { try plan.realEngine?.check() } catch { throw LabError.refused("\(error).") }
      try book?.remember(in: folder)
      try saved?.unpack(into: folder, original: original)
      if foreground {
        let process = ServerProcess(
          try folder.entered(), report: { Terminal.complain($0) }, remark: { Terminal.complain($0) })
        try process.run(hold, allowingOtherUsers: allowOtherUsers, isForeground: true) { opened(plan, isNew) }
      } else {
        try ServerLauncher(folder, allowingOtherUsers: allowOtherUsers).launch(
          hold, progress: { Terminal.progress($0) }, remark: { Terminal.complain($0) })
        Terminal.progress("")
        if isNew, let file { try ComposeCompanions(file: file, services: companions(in: file)).start(beside: folder) }
        opened(plan, isNew)
        if !isNew { _ = try grow(folder) }
      }
    } catch {
      Terminal.progress("")
      if isNew && !isOthers(error) { removeUnmade(folder, isCopy: saved != nil) }
      throw error
    }
  }

  private func companions(in file: String) throws -> [String] { try ComposeNodes(at: file).others }

  /// Adds the nodes that are asked for beyond those that there are; false where there are none.
  private func grow(_ folder: LabFolder) throws -> Bool {
    let plan = try folder.plan()
    if plan.isBare || managers == nil && workers == nil { return false }
    let added = try LabGrowth(folder).grow(managers: managers ?? plan.managers, workers: workers ?? plan.workers)
    if added.isEmpty { return false }
    Terminal.say("Lab \(plan.name) has grown: \(added.joined(separator: ", ")).")
    return true
  }

  /// Takes the lab, and makes its folder if there is none. One that is there must be of the same make.
  private func take(_ folder: LabFolder, for book: Lesson?, saved: SavedLab?) throws -> (LabLock, LabPlan, isNew: Bool)
  {
    let lock = try folder.folders.lock()
    defer { withExtendedLifetime(lock) {} }
    if var plan = saved?.plan {
      plan.name = folder.name
      plan.block = try folder.folders.freeBlock()
      guard let hold = try folder.beginCopy(plan, under: lock) else {
        throw LabError.refused(
          "there is a lab \(folder.name) already. Choose another name, or remove it: `\(Terminal.program) down\(lab.typed)`."
        )
      }
      return (hold, plan, true)
    }
    if let holder = folder.holder { throw LabError.alreadyRunning(folder.name, pid: holder.pid) }
    let kept = folder.hasContent ? try folder.plan() : nil
    if let kept { try checkMake(folder, kept, for: book) }
    let plan =
      try kept
      ?? newPlan(
        folder, for: book, block: folder.folders.freeBlock(),
        seed: seed ?? book.map { LabSources.seed(of: $0.document) } ?? UInt64.random(in: 1...999_999_999))
    guard let hold = try folder.take(under: lock) else {
      throw LabError.alreadyRunning(folder.name, pid: folder.holder?.pid)
    }
    if kept == nil {
      do {
        try folder.create(plan)
      } catch {
        _ = try? folder.remove(under: lock)
        throw error
      }
    }
    return (hold, plan, kept == nil)
  }

  /// Refuses to take a lab for another that is asked for.
  private func checkMake(_ folder: LabFolder, _ plan: LabPlan, for book: Lesson?) throws {
    let isSame =
      try !describesLab || isLarger(than: plan)
      || sameMake(plan, try newPlan(folder, for: book, block: plan.block, seed: plan.seed))
    if !isSame || (seed ?? plan.seed) != plan.seed {
      throw LabError.madeDifferently(folder.name, what: "\(plan.summary) and seed \(plan.seed)")
    }
  }

  /// Whether nothing is asked for but at least as many nodes as there are: the lab grows then.
  private func isLarger(than plan: LabPlan) -> Bool {
    let asksForMore = (managers ?? plan.managers) >= plan.managers && (workers ?? plan.workers) >= plan.workers
    return !plan.isBare && !bare && !empty && file == nil && subnet == nil && dockerd.isEmpty && !images.areGiven
      && !real.areGiven && lesson == nil && asksForMore
  }

  /// Whether the start did not fail but is somebody else's by now: the server's own, or of who ended it.
  private func isOthers(_ error: any Error) -> Bool {
    switch error as? LabError {
    case .interrupted, .endedWhileStarting: true
    default: false
    }
  }

  /// Removes a new lab whose start has failed: a lab that never was leaves nothing behind.
  private func removeUnmade(_ folder: LabFolder, isCopy: Bool) {
    do {
      let lock = try folder.folders.lock()
      if isCopy || !Files.exists(folder.formedPath) { _ = try folder.remove(under: lock) }
    } catch { Terminal.complain("swarmlab: the unfinished lab \(folder.name) could not be removed: \(error)") }
  }

  private func sameMake(_ kept: LabPlan, _ asked: LabPlan) -> Bool {
    kept.nodes == asked.nodes && kept.managers == asked.managers && kept.shelf == asked.shelf && kept.real == asked.real
  }

  /// What a new lab is made of.
  func newPlan(_ folder: LabFolder, for book: Lesson?, block: Int, seed: UInt64) throws -> LabPlan {
    let nodes: [LabPlan.Node]
    var leading = 0
    if let book {
      leading = book.managers
      nodes = try numbered(
        book.machines().map { ($0.name, $0.address) },
        started: book.machines().map { book.document.daemons[$0.name] ?? DaemonFlags() })
    } else if let file {
      let compose = try ComposeNodes(at: file)
      nodes = try numbered(compose.nodes.map { ($0.name, nil) }, started: compose.nodes.map(\.daemon))
    } else if bare || empty {
      nodes = try numbered(node.map(splitNode))
    } else {
      leading = managers ?? 1
      let names = LabPlan.names(managers: leading, workers: workers ?? 3)
      nodes = try numbered(names.map { ($0, nil) })
    }
    return LabPlan(
      name: folder.name, seed: seed, nodes: nodes, managers: leading, speed: speed ?? 1, block: block,
      shelf: try book.map { try images.shelf(of: $0.document, in: $0.path) } ?? images.shelf(),
      real: try real.settings(for: folder))
  }

  private func splitNode(_ text: String) throws -> (String, String?) {
    guard let equals = text.firstIndex(of: "=") else { return (text, nil) }
    let address = String(text[text.index(after: equals)...])
    if IPv4Address(address) == nil {
      throw LabError.malformed("--node \(text): '\(address)' is no IPv4 address.")
    }
    return (String(text[..<equals]), address)
  }

  /// Gives addresses to those that have none, and makes sure that names differ.
  private func numbered(
    _ named: [(name: String, address: String?)], started daemons: [DaemonFlags] = []
  ) throws -> [LabPlan.Node] {
    let addresses = try NodeAddresses(subnet: subnet ?? "192.168.99.0/24".widened(for: named.count))
    var nodes: [LabPlan.Node] = []
    var seen: Set<String> = []
    for (index, entry) in named.enumerated() {
      try LabName.check(entry.name, "node")
      if !seen.insert(entry.name).inserted {
        throw LabError.malformed("two nodes are called \(entry.name): give each a name of its own.")
      }
      let own = index < daemons.count ? daemons[index] : DaemonFlags()
      let daemon = try NodeFlags.flags(of: entry.name, added: dockerd, to: own)
      nodes.append(
        LabPlan.Node(name: entry.name, address: try entry.address ?? addresses.address(index), daemon: daemon))
    }
    try NodeFlags.check(dockerd, name: nodes.map(\.name))
    return nodes
  }

  // MARK: What a person sees

  private func welcome(_ folder: LabFolder, _ plan: LabPlan, isNew: Bool) {
    Terminal.say("Lab \(plan.name) is up: \(plan.summary), seed \(plan.seed).")
    if let real = plan.real { Terminal.say("Its real containers run on \(real.host).") }
    if !isNew, let now = try? folder.plan(), now.block != plan.block {
      Terminal.complain(
        "its loopback addresses have changed, since another program has the old ones: tcp://\(plan.loopback(of: 0)):2375 "
          + "is now tcp://\(now.loopback(of: 0)):2375. `\(Terminal.program) ports\(lab.typed)` shows all.")
    }
    let sockets = folder.sockets
    var rows = [["NODE", "ADDRESS", "DOCKER_HOST"]]
    let status = try? ControlClient(folder).get("/status")
    for node in plan.nodes.prefix(20) {
      let address = status?["nodes"].array?.first { $0["name"].string == node.name }?["address"].string
      rows.append([node.name, address ?? node.address, sockets.host(node.name)])
    }
    if !plan.nodes.isEmpty { Terminal.table(rows) }
    if plan.nodes.count > 20 {
      Terminal.say("… and \(plan.nodes.count - 20) more: \(Terminal.program) ports\(lab.typed)")
    }
    Terminal.say("")
    if let page = status?["dashboard"].string { Terminal.say("Dashboard: \(page)") }
    Terminal.say("Next:")
    guard lesson == nil, let first = plan.nodes.first?.name else {
      return Terminal.say("  \(Terminal.program) \(lesson == nil ? "shell" : "dashboard")\(lab.typed)")
    }
    let docker = plan.isBare ? "docker swarm init" : "docker node ls"
    if Terminal.hasProgram("docker") {
      Terminal.say("  \(ShellDialect.ofCaller.evaluating("\(Terminal.program) env\(lab.typed) \(first)")) && \(docker)")
    } else {
      Terminal.say("  \(Terminal.program) exec\(lab.typed) \(first) \(docker)")
    }
  }
}

extension String {
  /// The standard subnet, or one wide enough that keeps its beginning.
  fileprivate func widened(for count: Int) -> String { count <= 150 ? self : "10.99.0.0/16" }
}
