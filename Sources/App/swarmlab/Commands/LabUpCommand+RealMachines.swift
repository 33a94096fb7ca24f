import ArgumentParser
import Engine
import LabClient
import LabFiles
import LabStore
import Lessons
import OSSupport
import SimBase

/// The parts of `up` for `--real` and `--project`.
extension LabUpCommand {
  func validateProject() throws {
    try project?.validate()
    if project != nil, empty || file != nil || from != nil {
      throw ValidationError("--project is for nodes that `up` makes; leave out --empty, -f and --from.")
    }
  }

  /// Asks before a lesson uses the real engine, unless an option says where containers run.
  func requireConsent(to lesson: Lesson, in folder: LabFolder, isForNewLab: Bool) throws(LabError) {
    guard !real.areGiven, lesson.needsConsent(in: folder, isForNewLab: isForNewLab) else { return }
    try Consent.require(toRun: lesson.id)
  }

  /// Gives machines to a stopped real lab that has none: an experiment's, or one from an older swarmlab or engine.
  func addMachines(toStoppedLab folder: LabFolder) throws {
    guard Files.exists(folder.formedPath), let settings = try? folder.readConfiguration().real,
      settings.machines == nil,
      let hold = try folder.acquireLock(holdingGlobalLock: folder.folders.acquireGlobalLock())
    else { return }
    defer { withExtendedLifetime(hold) {} }
    let plan: LabConfiguration = try folder.readConfiguration().addingMachines(image: real.machineImage())
    if plan.real?.machines != nil { try folder.saveConfiguration(plan) }
  }

  /// Returns the command that starts a lab as it is.
  func resuming(_ folder: LabFolder) throws -> LabUpCommand {
    var command = try Self.parse(["--name", folder.name])
    command.foreground = foreground
    command.allowOtherUsers = allowOtherUsers
    command.json = json
    command.project = project
    return command
  }

  /// Throws if the lab exists, and has its project elsewhere or has none.
  func requireProjectPathOfLab() throws {
    let folder = try lab.labFolder()
    guard let project, Files.exists(folder.formedPath), case let path = try folder.readConfiguration().projectPath,
      path != project.path
    else { return }
    throw LabError.refused(
      "lab \(folder.name) has \(path.map { "its project at \($0.printable)" } ?? "no project"), and only a new lab can "
        + "choose that. Start another one with --name, or copy the files with `scp` in `\(CommandLineIO.program) shell`."
    )
  }

  /// Copies the project into a running lab again. Returns false without `--project`.
  func tryCopyProject(into folder: LabFolder) throws -> Bool {
    guard let project, lesson == nil else { return false }
    try requireLabMatchesOptions(folder, configuration: folder.readConfiguration(), for: nil)
    try project.copy(into: folder)
    printRemark("Lab \(folder.name) has your project's present files at \(project.path.printable).")
    return true
  }
}
