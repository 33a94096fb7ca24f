import ArgumentParser
import Classroom
import EmbeddedFiles
import EngineTypes
import LabStore
import Lessons
import OSSupport
import SimBase

/// The hidden command with which `class up` starts the class server in the background.
struct ServeClassroomCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "serve", abstract: "Serve a class; `class up` starts this.", shouldDisplay: false)

  @OptionGroup var group: ClassroomNameOption

  func run() throws {
    try ServeLabCommand.runDetachedServer { ready in
      let folder = try group.existingClassFolder()
      guard let hold = LabLock.inheritedFromParentProcess(folder.server) else {
        throw LabError.refused("`\(group.suggestedCommandLine(subcommand: "up"))` starts a class.")
      }
      try ClassroomServerProcess(folder, PersistedClassroomState(reading: folder)).run(holding: hold, onReady: ready)
    }
  }
}

extension ClassroomServerProcess {
  /// Creates a classroom server, loading the lessons and the TLS certificate that its stored settings name.
  init(_ folder: ClassroomFolder, _ record: PersistedClassroomState) throws {
    if let lost = record.lessonPaths.first(where: { $0.hasPrefix("/") && !Files.exists($0) }) {
      throw LabError.refused("the class's lesson \(lost) is gone. Put it back, or name the lessons again with --lab.")
    }
    var lessons = try record.lessonPaths.map(LabFileLoader.readLesson)
    for lesson in lessons {
      guard let other = lessons.first(where: { $0.id == lesson.id && $0.path != lesson.path }) else { continue }
      throw LabError.refused(
        "\(lesson.path) and \(other.path) have the same file name, and results are stored by that name. Rename one.")
    }
    let chosen = Set(lessons.map(\.id))
    // `LabFileLoader` is not used here, because it would prefer a file in the working directory.
    lessons += BuiltInLabs.lessons.filter { !chosen.contains($0) }.compactMap(Lesson.init(builtIn:))
    let credentials = try record.tls.map {
      DockerTLSCredentials(
        authority: "", certificate: try UserEditedFile(path: $0.certificate).read().text,
        privateKey: try UserEditedFile(path: $0.key).read().text)
    }
    self.init(
      folder,
      lessons: try lessons.map {
        try ClassroomLesson($0, plan: LabUpCommand.makeLabConfiguration(for: $0, in: folder.server, addressBlock: 0))
      },
      credentials: credentials)
  }
}
