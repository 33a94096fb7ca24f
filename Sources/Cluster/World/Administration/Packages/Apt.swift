import Engine
import EngineTypes
import Shell
import SimBase
import Workloads

/// Simulates a node's package manager, with which Docker is upgraded: `apt`, its relatives, and `dpkg`.
///
/// Source: docker/docs `content/manuals/engine/install/debian.md`.
struct Apt {
  private let command: NodeAdminCommand
  private let database: NodePackageDatabase
  private var files: FileTree
  private let isDiskFull: Bool
  private let now: Instant
  /// What the command has written to the node's files.
  private(set) var writes: FileTreeChanges?
  private(set) var restartsDocker: Bool = false

  init(_ command: NodeAdminCommand, database: NodePackageDatabase, files: FileTree, isDiskFull: Bool, at now: Instant) {
    self.command = command
    self.database = database
    self.files = files
    self.isDiskFull = isDiskFull
    self.now = now
  }

  mutating func run() throws(NodeAdminCommandError) -> NodeAdminCommandResult {
    switch (command.name, command.arguments.first { !$0.hasPrefix("-") }) {
    case ("apt-cache", _), ("apt", "policy"):
      return NodeAdminCommandResult(output: try database.describeVersions(command))
    case ("apt", "list"): return NodeAdminCommandResult(output: try database.list(command))
    case ("dpkg", _): return NodeAdminCommandResult(output: try database.runDpkg(command))
    case ("apt-mark", _): return NodeAdminCommandResult(output: try runAptMark())
    default: return try runAptGet()
    }
  }

  private mutating func runAptGet() throws(NodeAdminCommandError) -> NodeAdminCommandResult {
    let options: ParsedToolArguments = try command.parse(PackageCommand.Tool.apt.syntax)
    if let setting = PackageCommand.unmodelledAptSetting(in: options) {
      throw command.unsupportedError("the setting \(setting)", use: "leave it out")
    }
    let verb: String = options.operands.first ?? ""
    let names: ArraySlice<String> = options.operands.dropFirst()
    var reply = NodeAdminCommandResult(output: "Reading package lists...\n")
    switch verb {
    case "update", "clean", "autoclean":
      if !names.isEmpty { throw AptTransaction.error("The \(verb) command takes no arguments") }
      reply.output = verb == "update" ? "Hit:1 \(NodePackageDatabase.repository) trixie InRelease\n" + reply.output : ""
    case "remove", "purge", "autoremove":
      if let name = names.first(where: { database.isInstalled($0) || !DockerPackage.matching($0).isEmpty }) {
        throw command.unsupportedError(
          "removing \(name)", use: "`apt-get install docker-ce=VERSION` changes Docker's version without that")
      }
      reply.output += names.map { "Package '\($0)' is not installed, so not removed\n" }.joined()
    case "install", "reinstall", "upgrade", "dist-upgrade", "full-upgrade":
      let transaction = try AptTransaction(options, in: database)
      let plan: String = reply.output + transaction.summary
      if let refusal = transaction.refusal {
        return NodeAdminCommandResult(output: plan, error: transaction.notices + refusal, code: 100)
      }
      if !options.hasOption("s") { try install(transaction) }
      reply.output = plan + transaction.progress
      reply.error = transaction.notices
    default:
      throw command.unsupportedError(
        "this form", use: "there are update, install and upgrade, `apt list` and `apt policy`")
    }
    if options.allValues(of: "q").count > 1, !options.hasOption("s") { reply.output = "" }
    return reply
  }

  private mutating func install(_ transaction: AptTransaction) throws(NodeAdminCommandError) {
    if transaction.changes.isEmpty, transaction.newPackages.isEmpty { return }
    try changeFiles { [database, now] (files: inout FileTree) throws(FileError) in
      try SimulatedPackageManager.install(transaction.newPackages, on: &files, at: now)
      for change in transaction.changes {
        try files.writeLines([change.version], to: change.package.versionPath, at: now)
      }
      if transaction.changedHolds.isEmpty { return }
      try files.writeLines(
        database.holds.filter { !transaction.changedHolds.contains($0) }, to: NodePackageDatabase.holdsPath, at: now)
    }
    restartsDocker = transaction.changes.contains { $0.package == .engine }
  }

  private mutating func runAptMark() throws(NodeAdminCommandError) -> String {
    let operands: [String] = try command.parse(ToolSyntax()).operands
    let names: [String] = operands.dropFirst().flatMap { pattern -> [String] in
      let matches: [String] = DockerPackage.matching(pattern).map(\.rawValue)
      return matches.isEmpty ? [pattern] : matches
    }
    if operands.first == "showhold" {
      return database.holds.filter { names.isEmpty || names.contains($0) }.map { $0 + "\n" }.joined()
    }
    guard ["hold", "unhold"].contains(operands.first), !names.isEmpty else {
      throw command.unsupportedError("this form", use: "there are `hold PACKAGE`, `unhold PACKAGE` and `showhold`")
    }
    var holds: [String] = database.holds
    var text: String = ""
    for name in names {
      if !database.isInstalled(name) { throw AptTransaction.error("Unable to locate package \(name)") }
      let wasHeld: Bool = holds.contains(name)
      holds.removeAll { $0 == name }
      if operands[0] == "hold" {
        holds.append(name)
        text += wasHeld ? "\(name) was already set on hold.\n" : "\(name) set on hold.\n"
      } else {
        text += wasHeld ? "Canceled hold on \(name).\n" : "\(name) was already not on hold.\n"
      }
    }
    try changeFiles { [now] (files: inout FileTree) throws(FileError) in
      try files.writeLines(holds.sorted(), to: NodePackageDatabase.holdsPath, at: now)
    }
    return text
  }

  /// Records all the writes of `change`, or none.
  private mutating func changeFiles(_ change: (inout FileTree) throws(FileError) -> Void) throws(NodeAdminCommandError)
  {
    if isDiskFull { throw AptTransaction.error("Write error - write (28: No space left on device)") }
    files.startRecordingWrites()
    do { try change(&files) } catch { throw AptTransaction.error("Could not write to /var/lib/dpkg: \(error.message)") }
    writes = files.takeRecordedWrites()
  }
}

extension FileTree {
  fileprivate mutating func writeLines(_ lines: [String], to path: String, at now: Instant) throws(FileError) {
    try makeDirectory(FileTree.parentDirectory(of: path), createsParents: true, at: now)
    try write(path, contents: Array(lines.map { $0 + "\n" }.joined().utf8), at: now)
  }
}
