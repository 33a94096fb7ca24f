import EngineTypes
import LiveBackend
import OSSupport

/// How far the students are. It is read from the files, so it needs no server.
package struct ClassReport: Sendable {
  package let rows: [(student: ClassRecord.Student, results: StudentResults)]
  private let record: ClassRecord

  package init(_ record: ClassRecord, in folder: ClassFolder) {
    self.record = record
    rows = record.students.map { ($0, StudentResults(of: folder.lab(of: $0.number))) }
  }

  /// `extra` gives more fields for a student.
  package func json(extra: (ClassRecord.Student) -> JSON = { _ in [:] }) -> JSON {
    let students = rows.map { student, results in
      JSON.merging(
        ["number": .int(Int64(student.number)), "name": .string(student.name)], results.json, extra(student))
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

extension JSON {
  /// One object with the fields of several.
  package static func merging(_ objects: JSON...) -> JSON { .object(objects.flatMap { $0.fields ?? [] }) }
}
