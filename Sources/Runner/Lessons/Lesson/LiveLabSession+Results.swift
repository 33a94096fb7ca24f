import LabFiles
import LabStore
import LiveBackend
import OSSupport
import SimBase

extension LiveLabSession {
  /// The index of the student's next command, file or check.
  private var nextItem: Int {
    items.indices.dropFirst(position).first { index in
      switch items[index] {
      case .command, .file, .check: true
      case .solution, .wrong: false
      }
    } ?? items.count
  }

  /// Updates the student's results file. Does nothing unless the lab belongs to a student in a class.
  func updateStudentResults(_ change: (inout StudentResults) -> Void) {
    guard backend.plan.isConfined else { return }
    let next = nextItem
    do {
      try StudentResults.updateStoredResults(in: backend.folder) {
        $0.activeAt = SystemTimeSource.system.date().unixNanoseconds / 1_000_000_000
        $0.section = lesson?.document.sections.last { $0.firstItem <= next }?.title ?? ""
        change(&$0)
      }
    } catch { CurrentProcess.log("the results could not be stored: \(error)") }
  }
}
