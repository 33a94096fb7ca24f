import ClusterControl
import Dashboard
import EngineTypes
import HTTP
import LabStore
import Lessons
import NIOCore
import SimBase

/// The teacher's routes; `docs/reference/class.md` lists them.
extension ClassGateway {
  func handleTeacherRequest(_ request: EngineRequest, _ path: Substring, _ client: HTTPConnection)
    throws(ClassRequestError)
  {
    switch (request.method, path) {
    case ("GET", "roster"): withReport(for: client) { [self] in client.answer(json: rosterJSON($0)) }
    case ("GET", "results.csv"):
      withReport(for: client) { report in
        var head = EngineResponse.secureResponseHead("text/csv; charset=utf-8")
        head.headers.append(HTTPHeader("Content-Disposition", "attachment; filename=results.csv"))
        client.sendResponse(head, Array(report.csv.utf8))
      }
    case ("POST", "joins"):
      guard let isOpen = try request.object["open"].bool else {
        throw ClassRequestError(400, "send `open`: true or false")
      }
      try classroom.updateRecord { $0.isOpen = isOpen }
      client.answer(json: [:])
    case ("POST", "lesson"): try assignToAllStudents(requestedLesson(in: request), client)
    case ("POST", "fault"): try injectFaultInAllLabs(request.object["words"].strings, client)
    case ("POST", "reset"):
      let lab = try requestedLab(in: request)
      client.answer(after: lab.recreate(for: classroom.currentLesson(of: lab)))
    case ("POST", "remove"): client.answer(after: try classroom.removeStudent(requestedLab(in: request)))
    default: throw .notFound
    }
  }

  private func requestedLab(in request: EngineRequest) throws(ClassRequestError) -> StudentLab {
    guard let number = try request.object["student"].int, let lab = classroom.labs[Int(number)] else {
      throw ClassRequestError(400, "the class has no `student` of this number")
    }
    return lab
  }

  private func withReport(for client: HTTPConnection, _ use: @escaping (ClassReport) -> Void) {
    let record = classroom.record
    let folder = classroom.folder
    classroom.loop.offload { ClassReport(record, in: folder) }.assumeIsolated().whenSuccess(use)
  }

  private func rosterJSON(_ report: ClassReport) -> JSON {
    let students = report.json { [self] student in
      let lab = classroom.labs[student.number]
      return ["lab": .string("../../lab/\(student.key)/"), "online": .bool(lab?.pageCount ?? 0 > 0)]
    } startFailure: { [self] student in
      classroom.labs[student.number]?.startFailure
    }
    return .merging(
      students,
      [
        "lessons": .array(classroom.lessons.map(\.json)), "now": .int(date.unixNanoseconds / 1_000_000_000),
        "next": classroom.nextLesson.map { .string($0.lesson.id) } ?? .null,
      ])
  }

  /// Assigns a lesson to every student. Students who already have it keep their labs.
  private func assignToAllStudents(_ lesson: ClassLesson, _ client: HTTPConnection) throws(ClassRequestError) {
    try classroom.updateRecord { $0.lesson = lesson.lesson.id }
    runOnAllLabs(client) { [classroom] lab in
      if StudentResults(of: lab.folder).lesson == lesson.lesson.name {
        return classroom.loop.makeFailedFuture(ClassRequestError(409, "has this lesson already"))
      }
      return lab.recreate(for: lesson)
    }
  }

  private func injectFaultInAllLabs(_ words: [String], _ client: HTTPConnection) throws(ClassRequestError) {
    if words.isEmpty { throw ClassRequestError(400, "name a fault, as after `swarmlab chaos`: kill leader") }
    let request = EngineRequest("POST", "/chaos", body: Array((["words": .strings(words)] as JSON).text.utf8))
    runOnAllLabs(client, failsIfNone: true) { lab in
      lab.openConnection(\.page).flatMap { $0.fetch(request) }.flatMapThrowing { answer in
        let body = try JSON.parse(answer.body)
        if answer.status >= 400 { throw ClassRequestError(answer.status, body["message"].string ?? "refused") }
        if body["moot"] == true { throw ClassRequestError(409, body["reason"].string ?? "that is already the case") }
      }.nonisolated()
    }
  }

  /// Runs `work` on every student's lab. The JSON response has the number of successes in `done`, and lists the other
  /// students in `skipped`, each with a reason.
  private func runOnAllLabs(
    _ client: HTTPConnection, failsIfNone: Bool = false, _ work: (StudentLab) -> EventLoopFuture<Void>
  ) {
    let labs = classroom.record.students.compactMap { classroom.labs[$0.number] }
    EventLoopFuture.whenAllComplete(labs.map(work), on: classroom.loop).assumeIsolated().whenSuccess { results in
      var skipped: [JSON] = []
      for case (let lab, .failure(let error)) in zip(labs, results) {
        skipped.append(["name": .string(lab.student.name), "reason": .string("\(error)")])
      }
      if failsIfNone, skipped.count == labs.count {
        let reason = skipped.first?["reason"].string ?? "no student has joined"
        return client.refuse(ClassRequestError(409, "No lab was changed: \(reason)"))
      }
      client.answer(json: ["done": .int(Int64(labs.count - skipped.count)), "skipped": .array(skipped)])
    }
  }
}
