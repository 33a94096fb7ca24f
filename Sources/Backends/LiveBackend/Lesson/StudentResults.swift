import Control
import EngineTypes
import LabStore
import OSSupport
import Scenario
import SimBase

/// What the teacher learns of one student. The file lies beside the student's lab, and outlives it.
package struct StudentResults: Equatable, Sendable {
  package struct Exercise: Equatable, Sendable {
    /// `Lesson.name`.
    package var lesson: String
    package var name: String
    /// Once passed, it stays so.
    package var isPassed: Bool = false
    package var checkCount: Int = 0
    /// Whether the solution was run before it was passed.
    package var usedSolution: Bool = false
    /// What its last check missed; empty if that passed.
    package var failure: String = ""

    package var result: String { isPassed ? "passed" : checkCount > 0 ? "failed" : "not checked" }
  }

  /// `Lesson.id` and `Lesson.name` of the lesson that the lab is made for.
  package var lessonID: String = ""
  package var lesson: String = ""
  /// The heading under which the student's next command stands.
  package var section: String = ""
  package var lastCommand: String = ""
  /// The exercise whose check failed last, unless it has passed since.
  package var failingExercise: String = ""
  /// When the student last ran a command or a check, in seconds since 1970.
  package var activeAt: Int64?
  /// Those of all lessons that the student has had.
  package var exercises: [Exercise] = []
  /// Whether earlier results were lost, with the file and its copy.
  package private(set) var isIncomplete: Bool = false
  /// What has happened to the present lab: crashes, damage and losses.
  private var notices: [String] = []

  package static let lossNotice: String = "Earlier results are lost: their file was damaged or missing."
  private static let mostNotices: Int = 8

  /// What the student and the teacher must be told.
  package var problems: [String] { notices + (isIncomplete ? [Self.lossNotice] : []) }

  package static func file(of folder: LabFolder) -> MirroredFile { MirroredFile(path: folder.address + ".results") }

  /// Writes the empty results of a student who joins. From then on, their absence is a loss.
  package static func create(for folder: LabFolder) throws(LabError) {
    try file(of: folder).write(StudentResults().stored)
  }

  private init() {}

  package init(of folder: LabFolder) { self.init((try? Self.file(of: folder).read())?.content, of: folder) }

  private init(_ stored: JSON?, of folder: LabFolder) {
    guard let stored, Self.hasAllFields(stored) else {
      isIncomplete = true
      if let lesson = Lesson(of: folder) { begin(lesson) }
      return
    }
    isIncomplete = stored["incomplete"] == true
    notices = stored["notices"].strings
    (lessonID, lesson) = (stored["lessonID"].string ?? "", stored["lesson"].string ?? "")
    (section, lastCommand) = (stored["section"].string ?? "", stored["lastCommand"].string ?? "")
    (failingExercise, activeAt) = (stored["failingExercise"].string ?? "", stored["activeAt"].int)
    exercises = (stored["exercises"].array ?? []).map {
      Exercise(
        lesson: $0["lesson"].string ?? "", name: $0["name"].string ?? "", isPassed: $0["result"] == "passed",
        checkCount: Int($0["checks"].int ?? 0), usedSolution: $0["usedSolution"] == true,
        failure: $0["failure"].string ?? "")
    }
  }

  /// The only check that a file of format 1 allows.
  private static func hasAllFields(_ stored: JSON) -> Bool {
    guard let exercises = stored["exercises"].array, stored["lessonID"].string != nil, stored["lesson"].string != nil
    else { return false }
    return exercises.allSatisfy { exercise in
      ["lesson", "name", "checks", "usedSolution"].allSatisfy { !exercise[$0].isNull }
        && ["passed", "failed", "not checked"].contains(exercise["result"].string)
    }
  }

  private var stored: JSON {
    let own = [JSON.Field("incomplete", .bool(isIncomplete)), JSON.Field("notices", .strings(notices))]
    return .object((json.fields ?? []) + own)
  }

  package var json: JSON {
    let exercises = exercises.map { exercise -> JSON in
      [
        "lesson": .string(exercise.lesson), "name": .string(exercise.name), "result": .string(exercise.result),
        "checks": .int(Int64(exercise.checkCount)), "usedSolution": .bool(exercise.usedSolution),
        "failure": .string(exercise.failure),
      ]
    }
    return [
      "lessonID": .string(lessonID), "lesson": .string(lesson), "section": .string(section),
      "lastCommand": .string(lastCommand), "failingExercise": .string(failingExercise),
      "activeAt": activeAt.map(JSON.int) ?? .null, "exercises": .array(exercises),
    ]
  }

  /// Changes the file under a lock, since each open page has a process that may do so. That also repairs it.
  package static func update(of folder: LabFolder, _ change: (inout StudentResults) -> Void) throws(LabError) {
    // Without the lab's folder there is no page either.
    let lock = Files.isFolder(folder.address) ? try FileLock(waitingFor: folder.address) : nil
    defer { withExtendedLifetime(lock) {} }
    let file = file(of: folder)
    let reading = try file.read()
    let before = StudentResults(reading.content, of: folder)
    var results = before
    change(&results)
    let isReadable = reading.content.map(hasAllFields) == true
    if !isReadable, let remains = try? Files.read(file.path) { try Files.write(remains, to: damagedPath(of: folder)) }
    let isWhole = isReadable && reading.damagedPath == nil && reading.content?["format"].int == MirroredFile.format
    if isWhole, results == before { return }
    let isMinor =
      results.exercises == before.exercises && results.notices == before.notices && results.lessonID == before.lessonID
    try file.write(results.stored, durable: !isWhole || !isMinor)
  }

  package static func remove(of folder: LabFolder) throws(LabError) {
    try file(of: folder).remove()
    try Files.removeFile(damagedPath(of: folder))
  }

  /// Where the remains of lost results are left, for the teacher to read.
  private static func damagedPath(of folder: LabFolder) -> String { file(of: folder).path + ".damaged" }

  /// The notice stays until the lab is made anew.
  package mutating func add(notice: String) {
    if !notices.contains(notice) { notices = (notices + [notice]).suffix(Self.mostNotices) }
  }

  /// The lab was made anew for a lesson.
  package mutating func begin(_ lesson: Lesson) {
    (lessonID, self.lesson) = (lesson.id, lesson.name)
    (section, lastCommand, failingExercise) = ("", "", "")
    notices = []
    for check in lesson.document.checks { change(exercise: check.name) { _ in } }
  }

  mutating func note(_ finding: LabFinding) {
    if !finding.isPassed {
      failingExercise = finding.name
    } else if failingExercise == finding.name {
      failingExercise = ""
    }
    change(exercise: finding.name) {
      $0.checkCount += 1
      $0.isPassed = $0.isPassed || finding.isPassed
      $0.failure = finding.failures.map(\.sentence).joined(separator: " ")
    }
  }

  mutating func noteSolution(of name: String) {
    change(exercise: name) { if !$0.isPassed { $0.usedSolution = true } }
  }

  private mutating func change(exercise name: String, _ change: (inout Exercise) -> Void) {
    let known = exercises.firstIndex { $0.lesson == lesson && $0.name == name }
    if known == nil { exercises.append(Exercise(lesson: lesson, name: name)) }
    change(&exercises[known ?? exercises.count - 1])
  }
}

extension LiveSession {
  /// The index of what the student does next.
  private var nextItem: Int {
    items.indices.dropFirst(position).first { index in
      switch items[index] {
      case .command, .file, .check: true
      case .solution, .wrong: false
      }
    } ?? items.count
  }

  /// Tells the teacher, if the lab is a student's.
  func report(_ change: (inout StudentResults) -> Void) {
    guard backend.plan.isConfined else { return }
    let next = nextItem
    do {
      try StudentResults.update(of: backend.folder) {
        $0.activeAt = WallClock.system.date().unixNanoseconds / 1_000_000_000
        $0.section = lesson?.document.sections.last { $0.firstItem <= next }?.title ?? ""
        change(&$0)
      }
    } catch { ProcessFacts.log("the results could not be stored: \(error)") }
  }
}
