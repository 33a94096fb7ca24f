import EngineTypes
import LabStore
import OSSupport
import SimBase

/// The cookies that a student's services have set through port links, stored in the lab's folder.
///
/// The class keeps them in place of the browser, where all students' services share one host name. A cookie goes back
/// only to the published port that set it, on any node of that lab.
///
/// Source: RFC 6265, 5.
struct CookieJar {
  private struct Cookie: Equatable {
    var port: Int64
    var name: String
    var value: String
    var path: String
    /// Seconds since 1970; `Int64.max` for a cookie that lasts as long as the lab.
    var expiresAt: Int64 = .max
  }

  private static let capacity: Int = 32
  private static let maxCookieBytes: Int = 4096

  private let filePath: String
  private let now: Timestamp
  /// The cookies that have not expired, oldest first.
  private var cookies: [Cookie]

  init(of folder: LabFolder, now: Timestamp) {
    filePath = folder.studentCookiesPath
    self.now = now
    let stored = (try? JSON.parse(Files.read(filePath)))?.array ?? []
    cookies = stored.map {
      Cookie(
        port: $0["port"].int ?? 0, name: $0["name"].string ?? "", value: $0["value"].string ?? "",
        path: $0["path"].string ?? "/", expiresAt: $0["expiresAt"].int ?? 0)
    }
    cookies.removeAll { $0.expiresAt <= now.wholeSeconds }
  }

  /// Returns the `Cookie` header for a request, or nil if no cookie applies.
  func header(forPort port: UInt16, path: String) -> HTTPHeader? {
    let matching = cookies.filter { cookie in
      let folder = cookie.path.hasSuffix("/") ? cookie.path : cookie.path + "/"
      return cookie.port == port && (path == cookie.path || path.hasPrefix(folder))
    }
    if matching.isEmpty { return nil }
    let pairs = matching.sorted { $0.path.count > $1.path.count }.map { "\($0.name)=\($0.value)" }
    return HTTPHeader("Cookie", pairs.joined(separator: "; "))
  }

  /// Applies a response's `Set-Cookie` headers. A full jar drops its oldest cookies.
  mutating func storeCookies(of response: EngineResponse, port: UInt16, path: String) throws(LabError) {
    let before = cookies
    // `Expires` refers to the lab's virtual clock.
    let serverTime = response.header("Date").flatMap(Self.parseDate) ?? now
    for header in response.headers.filter({ $0.name.lowercased() == "set-cookie" }).suffix(Self.capacity) {
      guard let cookie = parse(header.value, port: port, requestPath: path, serverTime: serverTime) else { continue }
      cookies.removeAll { $0.port == cookie.port && $0.name == cookie.name && $0.path == cookie.path }
      if cookie.expiresAt > now.wholeSeconds { cookies.append(cookie) }
    }
    cookies = cookies.suffix(Self.capacity)
    if cookies == before { return }
    let stored = cookies.map { cookie -> JSON in
      [
        "port": .int(cookie.port), "name": .string(cookie.name), "value": .string(cookie.value),
        "path": .string(cookie.path), "expiresAt": .int(cookie.expiresAt),
      ]
    }
    try Files.write(Array(JSON.array(stored).text.utf8), to: filePath, flushesToDisk: false)
  }

  /// Parses a `Set-Cookie` header. Returns nil for a cookie that a browser would not accept over plain HTTP.
  private func parse(_ header: String, port: UInt16, requestPath: String, serverTime: Timestamp) -> Cookie? {
    guard header.utf8.count <= Self.maxCookieBytes, header == header.printable else { return nil }
    let fields = header.split(separator: ";").map { field in
      (name: field.prefix { $0 != "=" }.trimmed(), value: field.drop { $0 != "=" }.dropFirst().trimmed())
    }
    func attribute(_ name: String) -> String? { fields.dropFirst().last { $0.name.lowercased() == name }?.value }
    guard let pair = fields.first, !pair.name.isEmpty, attribute("secure") == nil else { return nil }

    let requestFolder =
      "/"
      + requestPath.split(separator: "/", omittingEmptySubsequences: false).dropFirst().dropLast().joined(
        separator: "/")
    var cookie = Cookie(port: Int64(port), name: pair.name, value: pair.value, path: requestFolder)
    if let path = attribute("path"), path.hasPrefix("/") { cookie.path = path }
    if let lifetime = attribute("max-age").flatMap({ Int32($0) }) {
      cookie.expiresAt = now.wholeSeconds + Int64(lifetime)
    } else if let expiry = attribute("expires").flatMap(Self.parseDate) {
      cookie.expiresAt = now.wholeSeconds + expiry.wholeSeconds - serverTime.wholeSeconds
    }
    return cookie.path.utf8.count <= Self.maxCookieBytes ? cookie : nil
  }

  /// Parses `Thu, 01 Jan 1970 00:00:00 GMT`, also with hyphens in the date.
  private static func parseDate(_ text: String) -> Timestamp? {
    let months = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"]
    let words = text.lowercased().split { " ,-:".contains($0) }.map(String.init)
    let numbers = words.compactMap { UInt16($0) }.map { Int($0) }
    guard numbers.count >= 5, let month = months.firstIndex(where: words.contains) else { return nil }
    var year = numbers[1]
    if year < 100 { year += year < 70 ? 2000 : 1900 }
    return Timestamp(
      year: year, month: month + 1, day: numbers[0], hour: numbers[2], minute: numbers[3], second: numbers[4])
  }
}
