import LabFiles
import ArgumentParser
import LabClient
import LabStore
import Lessons
import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A hidden command that recreates a lab for another lesson. The lab's server runs it, in the lab's folder, when the
/// user switches lessons in the dashboard.
struct RecreateLabCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "renew", abstract: "Recreate a lab for a lesson. The lab's server runs this.", shouldDisplay: false)

  @Argument var lesson: String?
  @Option var link: String?
  @Option var section: Int?
  @Option var replaced: Int64?

  func run() throws {
    // The server reads this process's standard error, and is stopped during the command.
    signal(SIGPIPE, SIG_IGN)
    let folder = try LabFolder.fromCurrentDirectory()
    setenv("SWARMLAB_HOME", folder.folders.state, 1)
    chdir(folder.folders.state)
    if let replaced {
      let page = try? Files.read(folder.dashboardPath)
      return try folder.bringBackReplacedLab(withID: replaced) {
        if let page { try Files.write(page, to: folder.dashboardPath) }
      }
    }
    var lesson = try lesson.map(LabFileLoader.readLesson) ?? LessonLabNameOption.loadLesson(nil, of: folder)
    if let link { lesson = try lesson.linkedLesson(at: link) }
    if lesson.needsConsent(in: folder, isForNewLab: true) {
      let command = "swarmlab lab goto --name \(folder.name) --fresh --real \(lesson.path.shellWord) 1"
      try Consent.require(toRun: lesson.id, action: "run `\(command)`")
    }
    try RecreateLabCommand.recreateLab(folder, for: lesson, section: section)
  }

  /// Replaces the lab with a new one that has the lesson's required nodes. The dashboard's URL stays the same.
  static func recreateLab(_ folder: LabFolder, for lesson: Lesson, section: Int? = nil) throws {
    try folder.folders.createDirectories()
    let old = try? folder.readConfiguration()
    // The plan is built before the lab is removed, because the lesson's machines or images may be rejected.
    var plan = try LabUpCommand.makeLabConfiguration(
      for: lesson, in: folder, addressBlock: old?.block ?? folder.folders.findFreeLoopbackAddressBlock())
    // Real containers that only the last lesson asked for end with it.
    if !lesson.document.hasRealContainers, Lesson(of: folder)?.document.hasRealContainers != true {
      plan.real = old?.real
      plan.real?.machines = nil
      try plan.planMachines(image: old?.real?.machines?.image ?? RealContainerOptions.parse([]).machineImage())
    }
    // The old lab keeps its containers and volumes.
    plan.real?.identity = RealLabIdentity(newFor: folder)
    plan.tlsSecret = old?.tlsSecret ?? plan.tlsSecret
    let page = try? Files.read(folder.dashboardPath)
    let hadShell = Files.exists(folder.shellPath)
    // Real containers outlive a server that was killed.
    if folder.holder == nil { _ = StopLabCommand.stopProgramsOfKilledServer(in: folder) }
    let earlierNames = ReplacedLabs(of: folder).visibleNames
    var keptName: String?
    var hasStarted = false
    do {
      let failure = try lesson.recreateLab(in: folder, plan: plan, section: section) { name in
        keptName = name
        if hadShell { try LabDockerConfig(of: folder).update() }
        if let page { try Files.write(page, to: folder.dashboardPath) }
      } onStart: {
        hasStarted = true
        if let keptName { announce(keptName) }
      }
      if let failure { throw LabError.refused(failure) }
    } catch  where !hasStarted {
      guard let name = ReplacedLabs(of: folder).visibleNames.first(where: { !earlierNames.contains($0) }) else {
        throw error
      }
      if !tryUndoReplacement(of: folder, keptAs: name, dashboard: page, after: error) { announce(name) }
      throw error
    }
  }

  private static func announce(_ keptName: String) {
    CommandLineIO.writeError(
      "Your lab is stopped and kept as \(keptName). `\(CommandLineIO.program) up --name \(keptName)` starts it again.")
  }

  /// Puts the old lab back after the new one has failed to start. Returns whether it is back.
  private static func tryUndoReplacement(
    of folder: LabFolder, keptAs name: String, dashboard: [UInt8]?, after failure: any Error
  ) -> Bool {
    switch failure {
    // The new lab goes on starting, or a `down` is at work that would delete the old one too.
    case LabError.interrupted, LabError.endedWhileStarting: return false
    default: break
    }
    var isBack = false
    do {
      // A server reports its failure before it exits.
      try folder.waitUntilStarted()
      folder.waitUntilStopped()
      isBack = try ReplacedLabs(of: folder).tryUndoReplacement(keptAs: name)
      guard isBack else { return false }
      CommandLineIO.writeError(
        "Your lab is stopped, and was not replaced. `\(CommandLineIO.program) up --name \(folder.name)` starts it again."
      )
      if let dashboard { try Files.write(dashboard, to: folder.dashboardPath) }
    } catch { CommandLineIO.writeError("warning: \(error)") }
    return isBack
  }
}

extension LabUpCommand {
  /// Returns the lab configuration that `swarmlab up --lab` would create for a lesson.
  static func makeLabConfiguration(for lesson: Lesson, in folder: LabFolder, addressBlock block: Int) throws
    -> LabConfiguration
  {
    try parse([]).makeLabConfiguration(
      folder, for: lesson, addressBlock: block, seed: LabFileLoader.seedOfExpectedOutputs(of: lesson.document))
  }
}
