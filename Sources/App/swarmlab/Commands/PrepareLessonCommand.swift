import ArgumentParser
import ClusterControl
import LabStore
import Lessons

/// A hidden command that runs a lesson's set-up in a new lab, and optionally the lesson up to a section.
struct PrepareLessonCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "prepare", abstract: "Prepare a new lab for its lesson. Recreating a lab runs this.",
    shouldDisplay: false)

  @OptionGroup var lab: LabNameOption
  @Argument var section: Int?

  func run() throws {
    let folder = try lab.existingLabFolder()
    StudentLimits.limitProcessResources(for: try folder.readConfiguration())
    try LiveLabSession.prepareLab(folder, for: LessonLabNameOption.loadLesson(nil, of: folder), section: section)
  }
}
