import EngineTypes
import LabFiles
import LabStore
import Lessons

/// What a student is doing, and whether the student seems to need the teacher.
struct StudentActivity {
  /// The reasons to help a student, most urgent first.
  private enum StuckReason: String {
    case hand, lab, checks, commands, idle
  }

  /// How many failed checks of one exercise, or failed commands in a row, mark a student as stuck.
  private static let failureThreshold: Int = 2
  private static let idleThresholdMinutes: Int = 5

  let student: PersistedClassroomState.Student
  let results: StudentResults
  /// The student's lesson in each language.
  let lessonVersions: [ClassroomLesson]
  let failedCommandCount: Int
  let isOnline: Bool
  let hasLabFailed: Bool
  /// Seconds since 1970.
  let now: Int64

  var json: JSON {
    [
      "online": .bool(isOnline), "handRaised": .bool(student.handRaisedAt != nil),
      "sectionNumber": .int(Int64(results.sectionNumber(in: lessonVersions) ?? 0)),
      "failedCommands": .int(Int64(failedCommandCount)),
      "stuck": stuck.map { ["reason": .string($0.reason.rawValue), "count": .int(Int64($0.count))] } ?? .null,
    ]
  }

  /// The most urgent reason, with its number of minutes or failures.
  private var stuck: (reason: StuckReason, count: Int)? {
    if let raisedAt = student.handRaisedAt { return (.hand, minutes(since: raisedAt)) }
    if hasLabFailed { return (.lab, 1) }
    let unsolved = results.exercises.filter { $0.lesson == results.lesson && !$0.isPassed }
    if let failing = unsolved.first(where: { $0.name == results.failingExercise }),
      failing.checkCount >= Self.failureThreshold
    {
      return (.checks, failing.checkCount)
    }
    if failedCommandCount >= Self.failureThreshold { return (.commands, failedCommandCount) }
    let idleMinutes = minutes(since: results.activeAt ?? now)
    if isOnline, !unsolved.isEmpty, idleMinutes >= Self.idleThresholdMinutes { return (.idle, idleMinutes) }
    return nil
  }

  private func minutes(since time: Int64) -> Int { Int(max(0, now - time) / 60) }
}
