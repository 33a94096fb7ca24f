import Foundation
import SimBase
import SimServers
import Testing
import Workloads
import YAML

@testable import Personas

@Suite("Services that a user describes")
struct ServiceFileTests {
  private func services(_ text: String) throws -> [ContainerServiceDefinition] {
    try #require(try ImagePersonaFile(name: "web.yml", text: "image: a\n" + text).parseImageDefinitions().first).persona
      .services
  }

  private func site(_ text: String) throws -> WebServerDefinition {
    let service = try #require(try services("serves:\n  80:\n    " + text.replacing("\n", with: "\n    ")).first)
    guard case .site(let site) = service.server else { throw YAMLFileError("", line: nil, "no site") }
    return site
  }

  private func failure(_ text: String) -> String? {
    do { _ = try ImagePersonaFile(name: "web.yml", text: "image: a\n" + text).parseImageDefinitions() } catch {
      return error.description
    }
    return nil
  }

  @Test("the short forms of a persona's service definition keep their meaning")
  func shortForms() throws {
    let text = """
      serves:
        1: {page: "{hostnam} on {hostname}"}
        2: {page: "<p>hi", type: text/html}
        3: {visits-in: store}
        4: echoed-text
        5: request-back
        6: redis
        7: registry
        8: opaque
      """
    let servers: [SimulatedServerDefinition] = [
      .singlePageServer("{hostnam} on {hostname}", contentType: "text/plain; charset=utf-8"),
      .singlePageServer("<p>hi", contentType: "text/html"),
      .visitCounter(redisHost: "store"), .httpEcho, .whoami, .redis, .registry, .opaque,
    ]
    #expect(
      try services(text) == servers.enumerated().map { ContainerServiceDefinition(UInt16($0.offset + 1), $0.element) })
  }

  @Test("a persona's HTTP service can define routes, files, logging and exit behaviour")
  func wholeSite() throws {
    let site = try site(
      """
      like: apache
      folder: /srv/www/
      log: "{method} {path} {status}"
      crash: {after: 100, exit: 3}
      paths:
        GET /users/{id}: {type: application/json, body: '{"id": {json:id}}', delay: 200ms}
        /: "hello from {hostname}"
        /health: {status: 503, body: warming up}
        /ws: echo-socket
      """)
    var user = HTTPServerRoute("GET", "/users/{id}", .json("{\"id\": {json:id}}"), delay: .milliseconds(200))
    user.methods = ["GET"]
    var socket = HTTPServerRoute(nil, "/ws", HTTPResponseTemplate(400, "Bad Request\n"))
    socket.echoesSocket = true
    let routes = [
      HTTPServerRoute(nil, "/", "hello from {hostname}"),
      HTTPServerRoute(nil, "/health", HTTPResponseTemplate(503, "warming up")), socket, user,
    ]
    let log = AccessLogFormat("{method} {path} {status}")
    #expect(
      site
        == WebServerDefinition(
          .apache, routes: routes, folder: StaticFileDirectory("/srv/www"), log: log, crash: .init(after: 100, code: 3))
    )
    #expect(try self.site("like: nginx\nfolder: /a").log == .nginx)
    #expect(try self.site("like: nginx\nfolder: /a\nlog: none").log == nil)
  }

  @Test("a route defines its upstream calls, its log output and its response when they fail")
  func calls() throws {
    let site = try site(
      """
      paths:
        POST /vote:
          at: store:6380
          calls:
            quote: GET http://quotes/api
            seen: {do: INCR hits, else: none, within: 2s}
            saved: {do: "PUT votes {id} {form:vote}", at: rows}
          says: "got {form:vote}"
          headers: {Set-Cookie: "seen={id}", content-type: text/x}
          body: "{quote} {seen}"
          failure: no quotes
      """)
    var reply = HTTPResponseTemplate(type: "text/x", headers: [.init("Set-Cookie", "seen={id}")], "{quote} {seen}")
    reply.line = "got {form:vote}"
    var seen = OutgoingServiceRequest.redisCall(named: "seen", command: "INCR hits", at: "store:6380", fallback: "none")
    seen.timeout = .seconds(2)
    let calls = [
      OutgoingServiceRequest.httpCall(named: "quote", method: "GET", url: "http://quotes/api"), seen,
      .databaseCall(named: "saved", line: "PUT votes {id} {form:vote}", at: "rows"),
    ]
    let route = try #require(site.routes.first)
    #expect(route.calls == calls && route.reply == reply)
    #expect(route.failure == HTTPResponseTemplate(502, "no quotes"))
  }

  @Test("the more specific route matches first, whatever the order in the file")
  func order() throws {
    let paths = "/*: a, /users/*: b, '/users/{id}': c, 'GET /users/{id}': d, /users/me: e, /: f"
    #expect(try site("paths: {\(paths)}").routes.map(\.reply.body) == ["f", "e", "d", "c", "b", "a"])
  }

  @Test("the content type is inferred from the body unless it is specified")
  func types() throws {
    let paths = #"/a: "<h1>x", /b: '{"a": 1}', /c: "[]", /d: "{hostname}", /e: {status: 204}"#
    #expect(
      try site("paths: {\(paths)}").routes.map(\.reply.type) == [
        "text/html; charset=utf-8", "application/json", "application/json", "text/plain; charset=utf-8", "",
      ])
  }

  @Test("a queue worker persona consumes jobs and forwards them")
  func worker() throws {
    let text = """
      works:
        takes: {job: BLPOP votes 30}
        calls: {saved: "PUT votes {job.voter_id} {job.vote}"}
        at: store:5432
        says: "Processing {job.vote}"
      """
    var job = OutgoingServiceRequest.redisCall(named: "job", command: "BLPOP votes 30")
    job.timeout = .seconds(35)
    let work = OutgoingServiceRequest.databaseCall(
      named: "saved", line: "PUT votes {job.voter_id} {job.vote}", at: "store:5432")
    let worker = QueueWorkerDefinition(job: job, work: [work], line: "Processing {job.vote}")
    #expect(try services(text) == [ContainerServiceDefinition(nil, .worker(worker))])
  }

  @Test("a persona with a service gets a default command, and overrides its base image's responses")
  func program() throws {
    func persona(_ text: String) throws -> Persona {
      try #require(try ImagePersonaFile(name: "web.yml", text: "image: a\n" + text).parseImageDefinitions().first)
        .persona
    }
    for base in ["", "from: alpine\n"] {
      let served = try persona(base + "serves: {80: {page: hi}}")
      #expect(served.config.command == ["/app"])
      #expect(try served.resolveCommand(["/app"]) == .program(Shared(SimulatedProgram())))
    }
    let mine = try persona("from: nginx\nserves: {80: {page: hi}}")
    #expect(mine.config.command == ["nginx", "-g", "daemon off;"])
    #expect(
      mine.services == [
        ContainerServiceDefinition(80, .singlePageServer("hi", contentType: "text/plain; charset=utf-8"))
      ])
    #expect(try persona("command: [x]\nserves: {80: rows}").files.map(\.path) == ["/var/lib/postgresql/data/rows"])
  }

  @Test(
    "an invalid service definition is reported with its position and a suggested fix",
    arguments: [
      (
        "80: hello",
        "`serves.80`: 'hello' is none of echoed-text, request-back, redis, registry, rows, opaque; write a page as {page: TEXT}."
      ),
      ("80: {like: go}", "`serves.80`: it answers nothing yet; write `page: TEXT`, `paths` or `folder`."),
      ("80: {paths: {/: 503}}", "`serves.80.paths./`: write {status: 503}, or \"503\" in quotes if that is the text."),
      (
        "80: {paths: {/: 'on {hostnam}'}}",
        "`serves.80.paths./`: there is no {hostnam}; write {hostname}."
      ),
      (
        "80: {paths: {'/{who}': 'hi {you}'}}",
        "`serves.80.paths./{who}`: there is no {you} here; known here are {who}; literal braces need a space: { you }."
      ),
      (
        "80: {paths: {/: '{hedaer:Host}'}}",
        "`serves.80.paths./`: there is no {hedaer:Host}; write {header:Host}."
      ),
      (
        "80: {paths: {users: x}}",
        "`serves.80.paths.users`: a path begins with '/', perhaps with a method before it: `GET /users/{id}`."
      ),
      (
        "80: {paths: {GTE /a: x}}",
        "`serves.80.paths.GTE /a`: 'GTE' is none of GET, HEAD, POST, PUT, PATCH, DELETE, OPTIONS."
      ),
      (
        "80: {paths: {'/a?b=1': x}}",
        "`serves.80.paths./a?b=1`: a path ends before the '?'; templates have {query:NAME}."
      ),
      ("80: {paths: {'/{a}': x, '/{b}': y}}", "`serves.80.paths./{b}`: another path fits the same requests already."),
      (
        "80: {paths: {'/{a}.json': x}}",
        "`serves.80.paths./{a}.json`: '{a}.json' is not a path segment; {NAME} stands alone between two '/'."
      ),
      (
        "80: {paths: {/: {calls: {n: INCRR hits}}}}",
        "`serves.80.paths./.calls.n`: 'INCRR' is not a command; write `GET http://quotes:8080/`, one of redis such as `INCR hits`, or `COUNT votes`."
      ),
      ("80: {paths: {/: {calls: {n: INCR}}}}", "`serves.80.paths./.calls.n`: INCR has the wrong number of arguments."),
      (
        "80: {paths: {/: {calls: {q: GET quotes/api}}}}",
        "`serves.80.paths./.calls.q`: 'quotes/api' is not an address; write it as in `http://quotes:8080/api`."
      ),
      (
        "80: {paths: {/: {failure: x}}}",
        "`serves.80.paths./.failure`: it answers where one of `calls` fails, and there are none."
      ),
      (
        "80: {page: x, log: ngnix}",
        "`serves.80.log`: 'ngnix' is none of nginx, combined, common, python, none, and no line such as \"{method} {path} {status}\"."
      ),
      ("80: {page: x, crash: {exit: 1}}", "`serves.80.crash`: `after` is missing: the number of the last answer."),
      ("80: {folder: www}", "`serves.80.folder`: a folder's path begins with '/'."),
    ])
  func failures(text: String, message: String) { #expect(failure("serves:\n  \(text)") == "web.yml:3: " + message) }

  @Test(
    "a queue worker's templates cannot refer to an HTTP request",
    arguments: [
      ("says: x", "`works`: `takes` is missing: how it gets a job, as `{job: BLPOP votes 30}`."),
      ("takes: {a: LPOP x, b: LPOP y}", "`works.takes`: it takes its jobs by one call, as `{job: BLPOP votes 30}`."),
      (
        "{takes: {job: LPOP x}, says: 'got {form:x}'}",
        "`works.says`: there is no {form:x} here; known here are {job}; literal braces need a space: { form:x }."
      ),
    ])
  func workerFailures(text: String, message: String) {
    #expect(failure("works:\n  \(text)") == "web.yml:3: " + message)
  }
}
