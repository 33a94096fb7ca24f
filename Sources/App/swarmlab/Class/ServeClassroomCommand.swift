import ArgumentParser
import Classroom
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
    let catalog = try ClassroomLessonCatalog(folder, record)
    let credentials = try record.tls.map {
      DockerTLSCredentials(
        authority: "", certificate: try UserEditedFile(path: $0.certificate).readText(),
        privateKey: try UserEditedFile(path: $0.key).readText())
    }
    self.init(folder, catalog: catalog, credentials: credentials)
  }
}

extension ClassroomLessonCatalog {
  /// Loads the lessons of a class.
  init(_ folder: ClassroomFolder, _ record: PersistedClassroomState) throws {
    if let lost = record.lessonPaths.first(where: { $0.hasPrefix("/") && !Files.exists($0) }) {
      throw LabError.refused("the class's lesson \(lost) is gone. Put it back, or name the lessons again with --lab.")
    }
    try self.init(paths: record.lessonPaths, in: folder, read: LabFileLoader.readLesson) { lesson in
      try LabUpCommand.makeLabConfiguration(for: lesson, in: folder.server, addressBlock: 0)
    }
  }
}
