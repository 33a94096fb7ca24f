/// What the lab's proxy reads of a connection: the head of its first request, and where that is to go.
///
/// Source: RFC 9112, 3.2 (forms of a request's target); RFC 9110, 9.3.6 (CONNECT).
struct ProxyRequest: Equatable {
  /// The host that is asked for, small, without its port.
  var host: String
  /// The port.
  var port: UInt16
  /// Whether the client wants a pipe and speaks for itself.
  var isConnect: Bool
  /// What the host is to hear first: the head as a server knows it, and what came behind it.
  var onward: [UInt8]

  /// Why a request goes nowhere.
  struct Refusal: Error, Equatable {
    var status: Int
    var words: String
  }

  /// A head may be so long.
  private static let headLimit = 64 << 10

  /// Reads a request; nil while its head is not whole.
  static func read(_ bytes: [UInt8]) throws(Refusal) -> ProxyRequest? {
    guard let end = headEnd(bytes) else {
      if bytes.count > headLimit { throw Refusal(status: 431, words: "the request's head is too long") }
      return nil
    }
    var lines = String(decoding: bytes[..<end], as: UTF8.self).split(separator: "\r\n", omittingEmptySubsequences: true)
    let words = lines.isEmpty ? [] : lines.removeFirst().split(separator: " ")
    guard words.count == 3, words[2].hasPrefix("HTTP/1.") else {
      throw Refusal(status: 400, words: "this is the lab's proxy, and that was no request of HTTP/1")
    }
    let rest = Array(bytes[end...])
    if words[0] == "CONNECT" {
      guard let place = place(words[1], usual: 443) else { throw unclear(words[1]) }
      return ProxyRequest(host: place.host, port: place.port, isConnect: true, onward: rest)
    }
    guard words[1].lowercased().hasPrefix("http://") else {
      throw Refusal(
        status: 400,
        words:
          "this is the lab's proxy: give its address to a program as http_proxy, as `swarmlab env NODE --proxy` does")
    }
    let target = words[1].dropFirst(7)
    let authority = target.prefix { $0 != "/" && $0 != "?" }
    guard let place = place(authority, usual: 80) else { throw unclear(authority) }
    let path = target.dropFirst(authority.count)
    let head = ["\(words[0]) \(path.hasPrefix("/") ? "" : "/")\(path) \(words[2])"] + headers(lines) + ["", ""]
    return ProxyRequest(
      host: place.host, port: place.port, isConnect: false, onward: Array(head.joined(separator: "\r\n").utf8) + rest)
  }

  /// What the server is to know: nothing of the proxy, and that the connection ends with its answer, as the client's next
  /// request may be for another host. A connection that is to change its protocol goes on.
  private static func headers(_ lines: [Substring]) -> [String] {
    func name(_ line: Substring) -> String { line.prefix { $0 != ":" }.lowercased() }
    let isUpgrade = lines.contains { name($0) == "upgrade" }
    let own = ["proxy-connection", "proxy-authorization"] + (isUpgrade ? [] : ["connection", "keep-alive"])
    return lines.filter { !own.contains(name($0)) }.map(String.init) + (isUpgrade ? [] : ["Connection: close"])
  }

  private static func unclear(_ text: Substring) -> Refusal {
    Refusal(status: 400, words: "'\(text)' names no host and port")
  }

  private static func place(_ authority: Substring, usual: UInt16) -> (host: String, port: UInt16)? {
    let authority = authority.split(separator: "@", omittingEmptySubsequences: false).last ?? authority
    let parts = authority.split(separator: ":", omittingEmptySubsequences: false)
    guard let host = parts.first, !host.isEmpty, parts.count <= 2 else { return nil }
    if parts.count == 1 { return (host.lowercased(), usual) }
    guard let port = UInt16(parts[1]), port > 0 else { return nil }
    return (host.lowercased(), port)
  }

  /// Where the head ends, with the empty line behind it.
  private static func headEnd(_ bytes: [UInt8]) -> Int? {
    var place = 3
    while place < bytes.count {
      if bytes[place] == 0x0A, bytes[place - 1] == 0x0D, bytes[place - 2] == 0x0A, bytes[place - 3] == 0x0D {
        return place + 1
      }
      place += 1
    }
    return nil
  }
}
