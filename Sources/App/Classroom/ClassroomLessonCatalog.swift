import LabFiles
import ClusterControl
import EmbeddedFiles
import EngineTypes
import LabStore
import Lessons
import OSSupport

/// The lessons that a class offers: those of `class up --lab`, those of `class add`, and then the built-in ones.
package struct ClassroomLessonCatalog: Sendable {
  package typealias Reader = @Sendable (_ path: String) throws -> Lesson
  package typealias Planner = @Sendable (Lesson) throws -> LabConfiguration

  private static let studentsCopyNotice: String =
    "Until the file is corrected, the class uses the students' copy of it."

  /// The paths of the lessons that the teacher has named, in order.
  package private(set) var chosenPaths: [String] = []
  /// Why lessons' files could not be loaded.
  package private(set) var warnings: [String] = []
  private(set) var lessons: [ClassroomLesson] = []
  private let folder: ClassroomFolder
  private let read: Reader
  private let plan: Planner
  /// The state of each file when it was last read, by path.
  private var fingerprints: [String: String] = [:]

  package init(paths: [String], in folder: ClassroomFolder, read: @escaping Reader, plan: @escaping Planner) throws {
    self.folder = folder
    self.read = read
    self.plan = plan
    for path in paths {
      fingerprints[path] = FileChangeFingerprint(path)?.description ?? ""
      do { try load(path) } catch {
        guard try tryOfferStudentsCopy(of: path) else { throw error }
        warnings.append("\(error)\n" + Self.studentsCopyNotice)
      }
    }
    warnings += reloadChangedFiles()
  }

  /// Offers a lesson as a student's lab has stored it, so that a file which is no longer valid stops no class.
  private mutating func tryOfferStudentsCopy(of path: String) throws -> Bool {
    guard !chosenPaths.contains(path),
      let stored = folder.labs.labs.lazy.compactMap(Lesson.init(of:)).first(where: { $0.path == path })
    else { return false }
    try offer(stored)
    chosenPaths.append(path)
    sortLessons()
    return true
  }

  /// Adds the built-in lessons whose names are still free. Parsing them takes time, so only the server does it.
  mutating func addBuiltInLessons() throws {
    let taken = Set(lessons.map(\.lesson.id))
    let builtIn = BuiltInLabs.lessons.filter { !taken.contains($0) }.compactMap(Lesson.init(builtIn:))
      .filter { !$0.document.hasRealContainers }
    let incidents = try BuiltInLabs.incidents.filter { !taken.contains($0) }.compactMap(Lesson.outline(ofIncident:))
    for lesson in builtIn + incidents { lessons.append(try ClassroomLesson(lesson, plan: plan(lesson))) }
  }

  /// Validates a lesson and offers it, together with its translation. It replaces a built-in lesson of its name.
  @discardableResult
  package mutating func load(_ path: String) throws -> Lesson {
    // A built-in lesson's name must not be taken for a file in the working directory.
    let lesson = try Lesson(builtIn: path) ?? Lesson.outline(ofIncident: path) ?? read(path)
    let namesake = lessons.map(\.lesson).first { $0.id == lesson.id && $0.path != lesson.path }
    if let namesake, chosenPaths.contains(namesake.path) {
      throw LabError.refused(
        "\(namesake.path) and \(lesson.path) have the same file name, and results are stored by that name. Rename one.")
    }
    try offer(lesson)
    if !chosenPaths.contains(lesson.path) { chosenPaths.append(lesson.path) }
    if lesson.path.hasPrefix("/"), let translation = lesson.translation { try offer(translation) }
    sortLessons()
    return lesson
  }

  private mutating func sortLessons() {
    let order = chosenPaths
    lessons.sort { order.firstIndex(of: $0.lesson.path) ?? .max < order.firstIndex(of: $1.lesson.path) ?? .max }
  }

  /// Loads the lessons that were added or edited since the last call. Returns a message for each that is invalid; its
  /// last valid version stays on offer.
  mutating func reloadChangedFiles() -> [String] {
    var failures: [String] = []
    var paths = chosenPaths
    do { paths += try folder.addedLessonPaths() } catch { failures.append("\(error)") }
    for path in paths {
      let fingerprint = FileChangeFingerprint(path)?.description ?? ""
      if fingerprints.updateValue(fingerprint, forKey: path) == fingerprint { continue }
      do { try load(path) } catch {
        let hasCopy: Bool = (try? tryOfferStudentsCopy(of: path)) == true
        failures.append(
          hasCopy ? "\(error)\n" + Self.studentsCopyNotice : "A lesson of the class cannot be loaded: \(error)")
      }
    }
    return failures
  }

  private mutating func offer(_ lesson: Lesson) throws {
    if lesson.document.hasRealContainers {
      throw LabError.refused(
        "\(lesson.path) needs real containers. A class stays simulated, since a real lab is no sandbox. Students can "
          + "run it on their own computers, with `swarmlab up --lab`.")
    }
    let offered = try ClassroomLesson(lesson, plan: plan(lesson))
    lessons.removeAll { $0.lesson.id == lesson.id }
    lessons.insert(offered, at: 0)
  }
}

extension ClassroomFolder {
  /// The list that `class add` writes. It is not part of `class.json`, which only a running server may write.
  private var addedLessonsFile: JSONFileWithBackup { JSONFileWithBackup(path: server.absolutePath + "/lessons.json") }

  fileprivate func addedLessonPaths() throws(LabError) -> [String] {
    guard addedLessonsFile.exists else { return [] }
    guard let content = try addedLessonsFile.read().content else {
      throw .refused("\(addedLessonsFile.path) is damaged. Add its lessons again with `swarmlab class add`.")
    }
    return content["paths"].strings
  }

  /// Stores the paths of the lessons that were added to the class.
  package func storeAddedLessons(_ paths: [String]) throws(LabError) {
    try addedLessonsFile.write(["paths": .stringArray(paths)])
  }
}
