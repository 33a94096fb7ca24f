import EngineTypes
import LabFiles
import LabStore
import Lessons
import OSSupport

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

  var json: JSON { ["id": .string(lesson.id), "title": .string(lesson.document.title)] }
}
