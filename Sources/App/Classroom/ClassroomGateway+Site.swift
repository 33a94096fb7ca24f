import EngineTypes
import HTTP
import LabStore
import NIOCore
import OSSupport
import SimBase

/// Serves a student's published ports through the lab's proxy, which can reach only that lab's nodes.
///
/// The teacher may open these pages, whose content the student controls. Every response is therefore sandboxed: the
/// page has no origin, storage or cookies, and cannot load anything from other sites. A service's cookies stay in
/// the lab's `CookieJar`.
extension ClassroomGateway {
  private static let sandboxHeaders: [HTTPHeader] = [
    HTTPHeader(
      "Content-Security-Policy",
      "sandbox allow-scripts allow-forms; default-src 'self' 'unsafe-inline' data:; form-action 'self'; frame-ancestors 'none'"
    ),
    HTTPHeader("Referrer-Policy", "no-referrer"), HTTPHeader("X-Content-Type-Options", "nosniff"),
    HTTPHeader("Cache-Control", "no-store"),
  ]

  /// Proxies a request to a published port. `path` is `NODE/PORT/…`.
  func proxyToPublishedPort(_ request: EngineRequest, path: Substring, of lab: StudentLab, client: HTTPConnection)
    throws(ClassroomRequestError)
  {
    try checkRateLimits(request, to: lab)
    let parts = path.split(separator: "/", maxSplits: 2, omittingEmptySubsequences: false)
    guard parts.count == 3, let port = UInt16(parts[1]),
      ["GET", "POST", "PUT", "PATCH", "DELETE"].contains(request.method)
    else { throw .notFound }
    let host = "\(parts[0]):\(port)"
    let servicePath = "/\(parts[2])"
    var headers = request.headers.filter { ["accept", "content-type", "user-agent"].contains($0.name.lowercased()) }
    if let cookies = CookieJar(of: lab.folder, now: date).header(forPort: port, path: servicePath) {
      headers.append(cookies)
    }
    let onward = EngineRequest(
      request.method, "http://\(host)\(servicePath)\(request.target.drop { $0 != "?" })",
      headers: headers + [HTTPHeader("Host", host)], body: request.body)
    let root = "./" + String(repeating: "../", count: parts[2].count { $0 == "/" })
    lab.requestCount += 1
    lab.openConnection(to: \.proxy).flatMap { $0.fetchCompleteResponse(onward) }.whenComplete { [self] result in
      lab.requestCount -= 1
      switch result {
      case .success(let answer) where !lab.byteLimit.tryConsume(answer.body.count):
        client.respondWithError(
          ClassroomRequestError(429, "this lab's ports have reached their traffic limit. Try again in a few seconds"))
      case .success(let answer):
        // The jar is read again, because another response may have changed it.
        var jar = CookieJar(of: lab.folder, now: date)
        do { try jar.storeCookies(of: answer, port: port, path: servicePath) } catch { CurrentProcess.log("\(error)") }
        Self.forwardResponseRewritingLinks(answer, fromHost: host, linkRoot: root, to: client)
      case .failure(let error): client.respondWithError(error)
      }
    }
  }

  /// Forwards a response from a student's published port to the browser. Links and redirects that start with `/` are
  /// rewritten to start with `root`.
  private static func forwardResponseRewritingLinks(
    _ answer: EngineResponse, fromHost host: String, linkRoot root: String, to client: HTTPConnection
  ) {
    let type = answer.header("Content-Type") ?? "text/plain"
    var headers = sandboxHeaders + [HTTPHeader("Content-Type", type)]
    var body = answer.body
    if let location = answer.header("Location") {
      // Compare only the host, because a server knows only the port inside its container.
      let isOwn = location.urlParts.host.split(separator: ":").first == host.split(separator: ":").first
      let path = isOwn ? location.urlParts.path : location
      // Anything else could lead the browser to the teacher's own machine.
      guard path.hasPrefix("/") || !path.contains(":") else {
        return client.sendErrorAndClose(
          status: 502, message: "the service redirects to \(location), which is outside this port")
      }
      headers.append(HTTPHeader("Location", path.hasPrefix("/") ? root + path.dropFirst() : "./" + path))
    }
    if type.lowercased().hasPrefix("text/html"), var text = String(validating: body, as: UTF8.self) {
      for attribute in ["href", "src", "action"] {
        for quote in ["\"", "'"] {
          text = text.replacing("\(attribute)=\(quote)/", with: "\(attribute)=\(quote)\(root)")
        }
      }
      body = Array(text.utf8)
    }
    client.sendResponse(EngineResponse(status: answer.status < 200 ? 502 : answer.status, headers: headers), body: body)
  }
}
