import Lessons
import ArgumentParser
import LabStore
import OSSupport
import RealContainers

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The hidden command that a lab's server runs when the dashboard switches lessons. Its working directory is the lab's folder.
struct Renew: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "renew", abstract: "Recreate a lab for a lesson. The lab's server runs this.", shouldDisplay: false)

  @Argument var lesson: String?

  func run() throws {
    // The server reads this process's standard error, and is stopped during the command.
    signal(SIGPIPE, SIG_IGN)
    let folder = try LabFolder.ofWorkingDirectory()
    let lesson = try RunningLabOption.lesson(lesson, of: folder)
    setenv("SWARMLAB_HOME", folder.folders.state, 1)
    chdir(folder.folders.state)
    try Renew.renew(folder, for: lesson)
  }

  /// Replaces the lab by a new one with the lesson's machines. The dashboard keeps its address.
  static func renew(_ folder: LabFolder, for lesson: Lesson) throws {
    try folder.folders.createDirectories()
    let old = try? folder.readPlan()
    // The plan is built before the lab is removed, because the lesson's machines or images may be rejected.
    var plan = try Up.plan(for: lesson, in: folder, block: old?.block ?? folder.folders.findFreeLoopbackBlock())
    plan.real = old?.real
    plan.tlsSecret = old?.tlsSecret ?? plan.tlsSecret
    let page = try? Files.read(folder.dashboardPath)
    let hadShell = Files.exists(folder.shellPath)
    try lesson.startAfresh(in: folder, plan: plan) {
      try old?.realEngine?.removeLabResources()
      if hadShell { try ShellPrograms.link(in: folder) }
      if let page { try Files.write(page, to: folder.dashboardPath) }
    }
  }
}

extension Up {
  /// Returns the plan that `up --lab` would create for a lesson.
  static func plan(for lesson: Lesson, in folder: LabFolder, block: Int) throws -> LabPlan {
    try parse([]).newPlan(folder, for: lesson, block: block, seed: LabSources.seed(of: lesson.document))
  }
}
