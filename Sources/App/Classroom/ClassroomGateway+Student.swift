import Dashboard
import EngineTypes
import HTTP
import LabStore
import Lessons
import NIOCore

/// The HTTP routes for a student. Most requests are forwarded to the dashboard of the student's lab. Two routes are not
/// forwarded, so they work even when that lab is not running.
extension ClassroomGateway {
  private static let maxConcurrentRequests: Int = 24
  private static let maxOpenPages: Int = 4
  private static let socketHeaders: Set<String> = [
    "connection", "upgrade", "sec-websocket-key", "sec-websocket-version",
  ]

  func handleStudentRequest(_ request: EngineRequest, path: Substring, lab: StudentLab, client: HTTPConnection)
    throws(ClassroomRequestError)
  {
    try checkRateLimits(request, to: lab)
    switch (request.method, path) {
    case ("GET", "about"):
      client.respond(json: [
        "lessons": .array(classroom.lessons.map(\.json)), "student": .string(lab.student.name),
        "sites": .string("../../site/\(lab.student.siteKey)/"),
        "problem": StudentResults(of: lab.folder).problemMessagesJSON(including: lab.startFailure),
      ])
    case ("POST", "lesson"):
      let lesson = try request.object["id"].isNull ? classroom.currentLesson(of: lab) : requestedLesson(in: request)
      if !lab.renewalLimit.tryConsume() {
        throw ClassroomRequestError(429, "This lab was reset too often. Try again in 20 seconds.")
      }
      client.respondWhenFinished(with: lab.recreate(for: lesson))
    case ("GET", _), ("POST", _):
      let isPage = path == "desk"
      if isPage, lab.pageCount >= Self.maxOpenPages {
        throw ClassroomRequestError(429, "this lab is open in too many pages")
      }
      let headers = isPage ? request.headers.filter { Self.socketHeaders.contains($0.name.lowercased()) } : []
      relayToLab(
        EngineRequest(request.method, "/" + path, headers: headers, body: request.body), isTerminalConnection: isPage,
        to: lab, client: client)
    default: throw .notFound
    }
  }

  func checkRateLimits(_ request: EngineRequest, to lab: StudentLab) throws(ClassroomRequestError) {
    if lab.requestCount >= Self.maxConcurrentRequests || !lab.requestLimit.tryConsume()
      || !lab.byteLimit.tryConsume(request.body.count)
    {
      throw ClassroomRequestError(429, "too many requests for this lab. Close some of its pages")
    }
  }

  func requestedLesson(in request: EngineRequest) throws(ClassroomRequestError) -> ClassroomLesson {
    guard let lesson = classroom.lesson(withID: try request.object["id"].string) else {
      throw ClassroomRequestError(400, "the class has no lesson of this `id`")
    }
    return lesson
  }

  private func relayToLab(
    _ request: EngineRequest, isTerminalConnection isPage: Bool, to lab: StudentLab, client: HTTPConnection
  ) {
    func adjustActiveRequestCounts(by step: Int) {
      lab.requestCount += step
      if isPage { lab.pageCount += step }
    }
    let startsProcess = isPage || request.target == "/history"
    adjustActiveRequestCounts(by: 1)
    lab.openConnection(to: \.page).whenComplete { [self] result in
      switch result {
      case .success(let call) where startsProcess && !lab.helperLimit.tryConsume():
        call.cancel()
        client.respondWithError(
          ClassroomRequestError(429, "this lab's page was opened too often. Try again in ten seconds"))
      case .success(let call) where client.isWaiting:
        relays[ObjectIdentifier(client)] = (call, lab)
        return call.proxyRequest(request, to: client) { [self] in
          relays[ObjectIdentifier(client)] = nil
          adjustActiveRequestCounts(by: -1)
        }
      case .success(let call): call.cancel()
      case .failure(let error): client.respondWithError(error)
      }
      adjustActiveRequestCounts(by: -1)
    }
  }
}

extension HTTPConnection {
  /// Waits for the future, then responds with `{}` if it succeeded, or with its error if it failed.
  func respondWhenFinished(with work: EventLoopFuture<Void>) {
    work.assumeIsolated().whenComplete { [self] result in
      if case .failure(let error) = result { respondWithError(error) } else { respond(json: [:]) }
    }
  }
}
