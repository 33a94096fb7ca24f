import EngineTypes
import LabStore
import LiveBackend
import OSSupport

/// How far the students are. It is read from the files, so it needs no server.
package struct ClassReport: Sendable {
  package let rows: [(student: ClassRecord.Student, results: StudentResults)]
  private let record: ClassRecord
  private let folder: ClassFolder

  package init(_ record: ClassRecord, in folder: ClassFolder) {
    self.record = record
    self.folder = folder
    rows = record.students.map { ($0, StudentResults(of: folder.lab(of: $0.number))) }
  }

  /// Losses and damage, a line each, for the teacher's terminal.
  package var problems: [String] {
    let ofStudents = rows.flatMap { student, results in results.problems.map { "\(student.name): \($0)".printable } }
    let unknown = folder.storedNumbers.subtracting(record.students.map(\.number)).sorted().map(folder.lab(of:))
    let ownerless = unknown.filter(\.hasContent).map {
      "\($0.address) is the lab of a student whom class.json does not name. It and its results are given to nobody."
    }
    let damagedPath = (try? folder.recordFile.read())?.damagedPath
    let ofRecord = damagedPath.map { ["\($0) is damaged or missing; the next start of the class repairs it."] } ?? []
    return ofRecord + ofStudents + ownerless
  }

  /// `extra` gives more fields for a student, and `startFailure` why that student's lab does not run.
  package func json(
    extra: (ClassRecord.Student) -> JSON = { _ in [:] }, startFailure: (ClassRecord.Student) -> String? = { _ in nil }
  ) -> JSON {
    let students = rows.map { student, results in
      JSON.merging(
        ["number": .int(Int64(student.number)), "name": .string(student.name)], results.json, extra(student),
        ["problem": results.problem(after: startFailure(student))])
    }
    return [
      "joinURL": .string(record.joinURL), "open": .bool(record.isOpen), "seats": .int(Int64(record.seats)),
      "lesson": .string(record.lesson), "students": .array(students),
    ]
  }

  /// A line for each exercise of each student. Spreadsheets know UTF-8 by the byte order mark.
  package var csv: String {
    var lines = ["\u{FEFF}student,lesson,exercise,result,checks,used_solution,last_failure"]
    for (student, results) in rows {
      // A spreadsheet would make a number of `007` and a date of `3/4`.
      let isNumeric = student.name.first?.isNumber == true || Double(student.name) != nil
      let name = ((isNumeric ? "'" : "") + student.name).csvCell
      if results.isIncomplete { lines.append(name + ",,,lost,,,\(StudentResults.lossNotice.csvCell)") }
      if results.exercises.isEmpty { lines.append(name + ",\(results.lesson.csvCell),,,,,") }
      for exercise in results.exercises {
        let cells = [
          name, exercise.lesson.csvCell, exercise.name.csvCell, exercise.result, String(exercise.checkCount),
          String(exercise.usedSolution), exercise.failure.csvCell,
        ]
        lines.append(cells.joined(separator: ","))
      }
    }
    return lines.joined(separator: "\r\n") + "\r\n"
  }
}

extension StudentResults {
  /// The field `problem` of the student's page and of the roster.
  func problem(after startFailure: String?) -> JSON {
    let sentences = (startFailure.map { [$0] } ?? []) + problems
    return sentences.isEmpty ? .null : .string(sentences.joined(separator: " "))
  }
}

extension JSON {
  /// One object with the fields of several.
  package static func merging(_ objects: JSON...) -> JSON { .object(objects.flatMap { $0.fields ?? [] }) }
}
