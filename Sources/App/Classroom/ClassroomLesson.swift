import EmbeddedFiles
import EngineTypes
import Incidents
import LabFiles
import LabStore
import Lessons
import OSSupport
import SimBase

/// A lesson that a classroom offers. It includes the configuration of the sandboxed lab that each student gets for the
/// lesson.
package struct ClassroomLesson: Sendable {
  package let lesson: Lesson
  private(set) var plan: LabConfiguration

  package init(_ lesson: Lesson, plan: LabConfiguration) throws(LabError) {
    if plan.nodes.count > StudentLimits.nodes {
      throw .refused(
        "\(lesson.path) has \(plan.nodes.count) nodes, and a student's lab has \(StudentLimits.nodes) at most.")
    }
    self.lesson = lesson
    self.plan = plan
    self.plan.isConfined = true
    self.plan.real = nil
  }

  /// Returns the lesson for one student's lab. For an incident, that is the student's own, the same until it is solved.
  /// This call blocks.
  func lesson(forLabIn folder: LabFolder) throws(LabError) -> Lesson {
    guard let level = BuiltInLabs.incidentLevel(of: lesson.path) else { return lesson }
    let solved = StudentResults(of: folder).solvedIncidentSeeds
    var seed = FNV.hash("\(folder.absolutePath) \(level)") % Incident.randomSeeds.upperBound
    while solved.contains(seed) { seed += 1 }
    let file = folder.absolutePath + "." + lesson.id
    try Files.removeFile(file)
    let failure = try HelperCommand.runReturningFailure(["lab", "incident", "--seed=\(seed)", "--level=\(level)", file])
    if let failure { throw .refused(failure) }
    let text = String(decoding: try Files.read(file), as: UTF8.self)
    try Files.removeFile(file)
    return try Lesson(incident: lesson.id, text: text)
  }

  /// Returns the section number that a request gives, or throws if the lesson has no such section.
  func validatedSection(_ value: JSON) throws(ClassroomRequestError) -> Int {
    let count = lesson.document.sections.count
    guard let number = value.int, number >= 1, number <= count else {
      throw ClassroomRequestError(
        400, "the lesson has \(count) sections: send the number of one as `section`, counting from 1")
    }
    return Int(number)
  }

  var json: JSON { ["id": .string(lesson.id), "title": .string(lesson.document.title)] }
}

extension StudentResults {
  /// Returns the 1-based number of the student's section, 0 before the first, or nil if its heading has been edited.
  /// The heading may be that of any of the lesson's `versions`, since each page chooses its own language.
  func sectionNumber(in versions: [ClassroomLesson]) -> Int? {
    if section.isEmpty { return 0 }
    let indices = versions.compactMap { version in version.lesson.document.sections.lastIndex { $0.title == section } }
    return indices.first.map { $0 + 1 }
  }
}
