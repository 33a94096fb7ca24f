import ArgumentParser
import Classroom
import LabFiles
import LabStore
import Lessons
import OSSupport

/// The `swarmlab class add` command, which offers more lessons in a class without stopping it.
struct AddClassroomLessonCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "add", abstract: "Add lessons to a class, even while it runs.",
    discussion: "Example:\n  swarmlab class add mine.lab.md")

  @OptionGroup var group: ClassroomNameOption
  @Argument(help: ArgumentHelp("A lesson, as a file or a built-in lesson's number.", valueName: "file"))
  var files: [String]

  func run() throws {
    let folder = try group.existingClassFolder()
    let lock = try FileLock(waitingFor: folder.server.absolutePath + "/lessons.lock")
    defer { withExtendedLifetime(lock) {} }
    let record = try PersistedClassroomState(reading: folder)
    var catalog = try ClassroomLessonCatalog(folder, record)
    let lessons = try files.map { try catalog.load(LabFileLoader.readLesson($0).path) }
    try folder.storeAddedLessons(catalog.chosenPaths.filter { !record.lessonPaths.contains($0) })
    catalog.warnings.forEach(CommandLineIO.writeError)
    for lesson in lessons {
      CommandLineIO.printLine("\(group.title) now offers \(lesson.id): \(lesson.document.title)".printable)
    }
    CommandLineIO.printLine("To start a lesson for all students, choose Next lesson on the teacher's page.")
  }
}
