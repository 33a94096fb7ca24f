import ClusterControl
import EngineTypes
import InProcessBackend
import LabFiles
import LabStore
import OSSupport
import Simulation

/// Checks an exercise on a copy of a running lab's simulation, in the lab's server.
///
/// A check may send requests and wait. On a copy, it moves neither the lab's clock nor its load balancers, and leaves
/// nothing in its logs or its history.
package final class IsolatedExerciseCheck: LessonProgressStore {
  private let matcher: OutputMatcher

  private init(matcher: OutputMatcher) { self.matcher = matcher }

  /// Checks an exercise of the lab's lesson, and returns `passed` and the number of `unmetGoals`.
  package static func run(exercise name: String, on copy: Simulation, of folder: LabFolder) throws -> JSON {
    guard let lesson = Lesson(of: folder), let check = lesson.document.checks.first(where: { $0.name == name }) else {
      throw LabError.malformed("the lab's lesson has no such exercise")
    }
    let stored = StoredLessonProgress(of: folder)
    let backend = InProcessBackend(continuing: copy, firstNodeNames: lesson.document.nodes.all.map(\.name))
    let prompts = LabShellSessionPool(on: backend, labName: folder.name)
    defer { prompts.close() }
    prompts.storedState = { stored.prompts[$0] }
    let bindings = IsolatedExerciseCheck(matcher: lesson.bindIDs(to: stored.progress.printed))
    defer { withExtendedLifetime(bindings) {} }
    let result = LabRunner(lesson.document, file: lesson.path, at: prompts, progress: bindings).evaluateCheck(check)
    return ["passed": .bool(result.isPassed), "unmetGoals": .int(Int64(result.failures.count))]
  }

  package func makeOutputMatcher(for text: String) -> OutputMatcher { matcher }

  /// Does nothing, because a check runs none of the lesson's items.
  package func recordItemRun(_ item: RunnableLabItem, result step: LabCommandResult?) {}
}
