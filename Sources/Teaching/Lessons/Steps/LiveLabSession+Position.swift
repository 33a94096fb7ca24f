import ClusterControl
import LabFiles
import LiveBackend

/// Works out where in the lesson a student is.
extension LiveLabSession {
  private var lessonPosition: LessonPosition? { lesson.map { LessonPosition(in: $0.document, done: done) } }

  /// The index of the lesson item that the student should do next.
  var position: Int { lessonPosition?.index ?? 0 }

  /// The 1-based number of the section that the lab has reached.
  var labSectionNumber: Int { lessonPosition?.sectionNumber ?? 1 }

  /// The section of the exercise that the student has just checked, or else of the next thing to do.
  var currentSection: LabSection? {
    var current = lessonPosition?.nextItem ?? 0
    if let checked = progress.checkedItem { current = done.contains(checked) ? max(current, checked) : checked }
    return lesson?.document.sections.last { $0.firstItem <= current }
  }

  /// The unsolved exercises that the lab is ready for, and the one that the student has just checked. Others could pass
  /// by accident, for example before the lesson has broken what they ask to repair.
  var openExercises: [ExerciseCheck] {
    func changesLab(_ index: Int) -> Bool { items[index].command.map { !LabCommand.onlyReads($0.script) } ?? false }
    let start = (0..<position).last(where: changesLab) ?? 0
    let end = items.indices.dropFirst(position).first(where: changesLab) ?? items.count
    var open: [ExerciseCheck] = []
    for case (let index, .check(let check)) in items.enumerated() where !done.contains(index) {
      let isNext = open.isEmpty || lesson?.document.hasIndependentExercises == true
      if index == progress.checkedItem || (start..<end).contains(index) && isNext { open.append(check) }
    }
    return open
  }

  /// Returns the first file or lab-changing command before a line that has not been done.
  func skippedItem(beforeLine line: Int) -> RunnableLabItem? {
    let earlier = items.enumerated().dropFirst(setupItemCount).prefix { $0.element.firstLine < line }
    return earlier.first { $0.element.isPrerequisite && !done.contains($0.offset) }?.element
  }

  /// Returns whether a file or lab-changing command after a line has been done.
  func hasMovedOn(afterLine line: Int) -> Bool {
    items.enumerated().contains { $1.firstLine > line && $1.isPrerequisite && done.contains($0) }
  }
}
