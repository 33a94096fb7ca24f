import ClusterControl
import Dashboard
import EngineTypes
import HTTP
import LabStore
import Lessons
import NIOCore
import SimBase

/// The teacher's routes; `docs/reference/class.md` lists them.
extension ClassroomGateway {
  func handleTeacherRequest(_ request: EngineRequest, path: Substring, client: HTTPConnection)
    throws(ClassroomRequestError)
  {
    switch (request.method, path) {
    case ("GET", "roster"): loadProgressReport(for: client) { [self] in client.respond(json: rosterJSON($0)) }
    case ("GET", "results.csv"):
      loadProgressReport(for: client) { report in
        var head = EngineResponse.secureResponseHead(contentType: "text/csv; charset=utf-8")
        head.headers.append(HTTPHeader("Content-Disposition", "attachment; filename=results.csv"))
        client.sendResponse(head, body: Array(report.csv.utf8))
      }
    case ("POST", "joins"):
      guard let isOpen = try request.object["open"].bool else {
        throw ClassroomRequestError(400, "send `open`: true or false")
      }
      try classroom.updateAndPersistState { $0.isOpen = isOpen }
      client.respond(json: [:])
    case ("POST", "lesson"): try assignToAllStudents(requestedLesson(in: request), respondingTo: client)
    case ("POST", "fault"): try injectFaultInAllLabs(arguments: request.object["words"].strings, respondingTo: client)
    case ("POST", "reset"):
      let lab = try requestedLab(in: request)
      client.respondWhenFinished(with: lab.recreate(for: classroom.currentLesson(of: lab)))
    case ("POST", "remove"): client.respondWhenFinished(with: try classroom.removeStudent(requestedLab(in: request)))
    default: throw .notFound
    }
  }

  private func requestedLab(in request: EngineRequest) throws(ClassroomRequestError) -> StudentLab {
    guard let number = try request.object["student"].int, let lab = classroom.labs[Int(number)] else {
      throw ClassroomRequestError(400, "the class has no `student` of this number")
    }
    return lab
  }

  private func loadProgressReport(
    for client: HTTPConnection, completion use: @escaping (ClassroomProgressReport) -> Void
  ) {
    let record = classroom.record
    let folder = classroom.folder
    classroom.loop.runOnSeparateThread { ClassroomProgressReport(record, in: folder) }.assumeIsolated().whenSuccess(use)
  }

  private func rosterJSON(_ report: ClassroomProgressReport) -> JSON {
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
  private func assignToAllStudents(_ lesson: ClassroomLesson, respondingTo client: HTTPConnection)
    throws(ClassroomRequestError)
  {
    try classroom.updateAndPersistState { $0.lesson = lesson.lesson.id }
    runOnAllStudentLabs(respondingTo: client) { [classroom] lab in
      if StudentResults(of: lab.folder).lesson == lesson.lesson.name {
        return classroom.loop.makeFailedFuture(ClassroomRequestError(409, "has this lesson already"))
      }
      return lab.recreate(for: lesson)
    }
  }

  private func injectFaultInAllLabs(arguments: [String], respondingTo client: HTTPConnection)
    throws(ClassroomRequestError)
  {
    if arguments.isEmpty { throw ClassroomRequestError(400, "name a fault, as after `swarmlab chaos`: kill leader") }
    let request = EngineRequest("POST", "/chaos", body: Array((["words": .stringArray(arguments)] as JSON).text.utf8))
    runOnAllStudentLabs(respondingTo: client, failsIfNoneSucceeds: true) { lab in
      lab.openConnection(to: \.page).flatMap { $0.fetchCompleteResponse(request) }.flatMapThrowing { answer in
        let body = try JSON.parse(answer.body)
        if answer.status >= 400 { throw ClassroomRequestError(answer.status, body["message"].string ?? "refused") }
        if body["moot"] == true {
          throw ClassroomRequestError(409, body["reason"].string ?? "that is already the case")
        }
      }.nonisolated()
    }
  }

  /// Runs `work` on every student's lab, and responds with JSON. The field `done` counts the labs where the work
  /// succeeded, and `skipped` lists the other students, each with a reason.
  private func runOnAllStudentLabs(
    respondingTo client: HTTPConnection, failsIfNoneSucceeds failsIfNone: Bool = false,
    _ work: (StudentLab) -> EventLoopFuture<Void>
  ) {
    let labs = classroom.record.students.compactMap { classroom.labs[$0.number] }
    EventLoopFuture.whenAllComplete(labs.map(work), on: classroom.loop).assumeIsolated().whenSuccess { results in
      var skipped: [JSON] = []
      for case (let lab, .failure(let error)) in zip(labs, results) {
        skipped.append(["name": .string(lab.student.name), "reason": .string("\(error)")])
      }
      if failsIfNone, skipped.count == labs.count {
        let reason = skipped.first?["reason"].string ?? "no student has joined"
        return client.respondWithError(ClassroomRequestError(409, "No lab was changed: \(reason)"))
      }
      client.respond(json: ["done": .int(Int64(labs.count - skipped.count)), "skipped": .array(skipped)])
    }
  }
}
