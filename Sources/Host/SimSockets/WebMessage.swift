/// An HTTP/1.x message as a value: a request or an answer.
///
/// What it says of itself is not checked against its body: who makes one sets `Content-Length`.
public struct WebMessage: Hashable, Sendable {
  /// One line of the head.
  public struct Header: Hashable, Sendable {
    /// `Content-Type`, with the capitals that were sent.
    public var name: String
    /// What stands after the colon, without the blanks around it.
    public var value: String

    /// A header.
    public init(_ name: String, _ value: String) {
      self.name = name
      self.value = value
    }
  }

  /// The first line: `GET / HTTP/1.1`, `HTTP/1.1 200 OK`.
  public var start: String
  /// The headers in their order.
  public var headers: [Header]
  /// The body, put together where it came in chunks.
  public var body: [UInt8]

  /// A message.
  public init(start: String, headers: [Header] = [], body: [UInt8] = []) {
    self.start = start
    self.headers = headers
    self.body = body
  }

  /// The value of the first header of this name, in any letter case; nil where there is none.
  public func header(_ name: String) -> String? {
    for header in headers where header.name.isHeader(name) { return header.value }
    return nil
  }

  /// Whether a header that lists words, such as `Connection`, has this one.
  public func lists(_ word: String, in name: String) -> Bool {
    for header in headers where header.name.isHeader(name) {
      for part in header.value.utf8.split(separator: UInt8(ascii: ",")) {
        let bare = part.drop { $0 == 32 || $0 == 9 }.prefix { $0 != 32 && $0 != 9 && $0 != UInt8(ascii: ";") }
        if bare.isAlike(word.utf8) { return true }
      }
    }
    return false
  }

  /// A request's method: `GET`.
  public var method: String { String(Substring(start.utf8.prefix { $0 != 32 })) }

  /// What a request asks for, with its query: `/api/who?n=1`.
  public var target: String {
    let words = start.utf8.split(separator: 32, maxSplits: 2)
    return words.count > 1 ? String(Substring(words[1])) : ""
  }

  /// An answer's status; nil for a request.
  public var status: Int? {
    if !start.utf8.starts(with: "HTTP/".utf8) { return nil }
    return Int(String(decoding: start.utf8.drop { $0 != 32 }.drop { $0 == 32 }.prefix { $0 != 32 }, as: UTF8.self))
  }

  /// Whether the connection may carry another message after this one.
  ///
  /// Source: RFC 9112, 9.3.
  public var keepsAlive: Bool {
    let isOld = start.utf8.starts(with: "HTTP/1.0".utf8) || start.utf8.suffix(8).elementsEqual("HTTP/1.0".utf8)
    return isOld ? lists("keep-alive", in: "Connection") : !lists("close", in: "Connection")
  }

  /// The message as it is sent. A body that is said to be `chunked` goes out as one chunk.
  public var bytes: [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(
      headers.reduce(start.utf8.count + 24) { $0 + $1.name.utf8.count + $1.value.utf8.count + 4 } + body.count)
    bytes.append(contentsOf: start.utf8)
    bytes.append(contentsOf: [13, 10])
    for header in headers {
      bytes.append(contentsOf: header.name.utf8)
      bytes.append(contentsOf: [58, 32])
      bytes.append(contentsOf: header.value.utf8)
      bytes.append(contentsOf: [13, 10])
    }
    bytes.append(contentsOf: [13, 10])
    if !lists("chunked", in: "Transfer-Encoding") {
      bytes.append(contentsOf: body)
      return bytes
    }
    if !body.isEmpty {
      bytes.append(contentsOf: String(body.count, radix: 16).utf8)
      bytes.append(contentsOf: [13, 10])
      bytes.append(contentsOf: body)
      bytes.append(contentsOf: [13, 10])
    }
    bytes.append(contentsOf: "0\r\n\r\n".utf8)
    return bytes
  }
}

/// Why bytes are no HTTP message that anybody takes.
public enum WebTrouble: Error, Hashable, Sendable {
  /// The first line is not HTTP's.
  case notHTTP
  /// A header, a length or a chunk is not as it must be.
  case malformed
  /// The first line and the headers are longer than allowed.
  case headTooLarge
  /// The body is longer than allowed.
  case bodyTooLarge

  /// What a server answers: 400, 431 or 413.
  public var status: Int {
    switch self {
    case .notHTTP, .malformed: 400
    case .headTooLarge: 431
    case .bodyTooLarge: 413
    }
  }
}

extension String {
  /// Whether two names of headers are the same one.
  fileprivate func isHeader(_ name: String) -> Bool { utf8.isAlike(name.utf8) }
}

extension Collection<UInt8> {
  /// Whether two texts are the same but for the case of ASCII letters; no new text is made for it.
  fileprivate func isAlike(_ other: some Collection<UInt8>) -> Bool {
    count == other.count
      && zip(self, other).allSatisfy { a, b in
        a == b || (a ^ b == 32 && (97...122).contains(a | 32))
      }
  }
}
