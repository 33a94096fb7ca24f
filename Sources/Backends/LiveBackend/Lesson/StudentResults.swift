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

  package static func path(of folder: LabFolder) -> String { folder.address + ".results" }

  /// Empty where there are none yet.
  package init(of folder: LabFolder) {
    guard let stored = try? JSON.parse(Files.read(Self.path(of: folder))) else { return }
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

  /// Changes the file under a lock: each open page has a process that may do so.
  package static func update(of folder: LabFolder, _ change: (inout StudentResults) -> Void) throws(LabError) {
    let lock = try FileLock(waitingFor: folder.address)
    defer { withExtendedLifetime(lock) {} }
    let before = StudentResults(of: folder)
    var results = before
    change(&results)
    try Files.write(Array(results.json.text.utf8), to: path(of: folder), synced: results.exercises != before.exercises)
  }

  /// The lab was made anew for a lesson.
  package mutating func begin(_ lesson: Lesson) {
    (lessonID, self.lesson) = (lesson.id, lesson.name)
    (section, lastCommand, failingExercise) = ("", "", "")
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
