/// Makes HTTP/1.x messages of the bytes of one direction of a connection, in whatever pieces they come: whole ones with `take`,
/// or, with `parts`, one of them as it comes.
///
/// It is between messages, within a head, or within a body, whose end is told by `Content-Length`, by its last chunk or by
/// the end of the connection. After a request that asks for another protocol (`Upgrade`), and after the answer 101, it
/// reads no further in that call: what follows may be no HTTP, and `takeRest()` hands it out. After trouble it reads nothing more.
///
/// Source: RFC 9112, 6 and 7.
public struct WebMessageReader: Sendable {
  /// One thing that was read of a message.
  public enum Part: Equatable, Sendable {
    /// The first line and the headers, without a body. Interim answers, 100 and the like, come as heads of their own.
    case head(WebMessage)
    /// Bytes of the body.
    case body(ArraySlice<UInt8>)
    /// The message is whole.
    case end
    /// What came is not HTTP, or no longer. Nothing follows.
    case trouble(WebTrouble)
  }

  private enum Stage: Sendable, Hashable {
    case head
    case body(missing: Int)
    case chunkSize
    case chunk(missing: Int)
    case chunkEnd
    case trailer
    case untilEnd
    case over
  }

  /// Whether answers come, and not requests.
  public let isAnswer: Bool
  /// Whether the next answer is to a HEAD request, and so has no body whatever it says.
  public var answersHead: Bool
  /// How long a head may be, in bytes: 64 KiB for requests, 300 KiB for answers, as curl has it.
  public var headLimit: Int
  /// How long a body may be, in bytes: 64 MiB for requests; answers are as long as they like.
  public var bodyLimit: Int
  /// How many bytes of heads were read.
  public private(set) var headSize = 0

  /// What has come and is not read yet begins at `place`.
  private var buffer: [UInt8] = []
  private var place = 0
  /// Up to where a head without an end was looked through, so that one that comes byte by byte costs no more.
  private var searched = 0
  private var stage = Stage.head
  /// The status of the answer that is being read, or was read last; 0 for a request.
  private var status = 0
  private var bodySize = 0
  private var message = WebMessage(start: "")
  private var trouble: WebTrouble?
  private var expectsContinue = false

  /// A reader for one direction.
  public init(isAnswer: Bool, answersHead: Bool = false) {
    self.isAnswer = isAnswer
    self.answersHead = answersHead
    headLimit = isAnswer ? 300 << 10 : 64 << 10
    bodyLimit = isAnswer ? .max : 64 << 20
  }

  /// Takes bytes and gives the messages that they complete, in order. `100 Continue` is a message of its own.
  ///
  /// Where good messages came before trouble, they are given, and the next call throws: call again with no bytes until
  /// nothing comes.
  public mutating func take(_ bytes: [UInt8]) throws(WebTrouble) -> [WebMessage] {
    if let trouble { throw trouble }
    add(bytes)
    var messages: [WebMessage] = []
    do throws(WebTrouble) {
      reading: while let part = try next() {
        switch part {
        case .head(let head): message = head
        // A body that came in one piece is not copied.
        case .body(let piece): if message.body.isEmpty { message.body = Array(piece) } else { message.body += piece }
        case .end:
          let leaves = isAnswer ? status == 101 : message.header("Upgrade") != nil
          messages.append(message)
          message = WebMessage(start: "")
          if leaves { break reading }
        case .trouble(let trouble): throw trouble
        }
      }
    } catch {
      trouble = error
      if messages.isEmpty { throw error }
    }
    dropRead()
    return messages
  }

  /// Takes bytes and gives what they are of the next message, up to its end. Nothing is kept but a line or a head that is not
  /// whole yet: for who shows a body that is cut off or never ends, or only counts it.
  public mutating func parts(_ bytes: [UInt8]) -> [Part] {
    if trouble != nil { return [] }
    add(bytes)
    var parts: [Part] = []
    do throws(WebTrouble) {
      while let part = try next() {
        if part == .end, isInterim { continue }
        parts.append(part)
        if part == .end { break }
      }
      dropRead()
    } catch {
      trouble = error
      parts.append(.trouble(error))
    }
    return parts
  }

  /// The other side sends no more. Gives the answer whose body lasts until then; nil if there is none, or if it was cut off.
  public mutating func end() -> WebMessage? {
    defer { stage = .over }
    return stage == .untilEnd ? message : nil
  }

  /// What has come so far of a message whose head is complete and whose body is not.
  public var unfinished: WebMessage? { stage == .head || stage == .over ? nil : message }

  /// Whether nothing has come of a next message.
  public var isBetweenMessages: Bool { stage == .head && place == buffer.count }

  /// Whether nothing has come at all.
  public var isUntouched: Bool { isBetweenMessages && headSize == 0 }

  /// Whether the end of the connection ends an answer as it should: it is whole, or lasts until then.
  public var mayEnd: Bool { stage == .untilEnd || stage == .over || (isBetweenMessages && status > 0 && !isInterim) }

  /// How many bytes of a body of known length are missing; nil where none is.
  public var missing: Int? { if case .body(let missing) = stage { missing } else { nil } }

  /// The bytes that are not read yet: after trouble, those that it is about.
  public var rest: ArraySlice<UInt8> { buffer[place...] }

  /// Takes out the bytes that are not read yet, for whoever goes on in another protocol.
  public mutating func takeRest() -> [UInt8] {
    defer { (buffer, place, searched) = ([], 0, 0) }
    return Array(rest)
  }

  /// Whether a request waits for `100 Continue` before it sends its body. Said once.
  public mutating func takeExpectation() -> Bool {
    defer { expectsContinue = false }
    return expectsContinue
  }

  /// Whether an answer only says that the real one is to come.
  private var isInterim: Bool { status / 100 == 1 && status != 101 }

  // MARK: Reading

  private mutating func add(_ bytes: [UInt8]) {
    if place == buffer.count {
      buffer = bytes
      place = 0
    } else if !bytes.isEmpty {
      buffer.removeFirst(place)
      searched = max(0, searched - place)
      place = 0
      buffer += bytes
    }
  }

  private mutating func dropRead() {
    if place == buffer.count { (buffer, place) = ([], 0) }
  }

  /// What comes next; nil if more must come first.
  private mutating func next() throws(WebTrouble) -> Part? {
    while true {
      switch stage {
      case .head:
        // A TLS handshake has no end of a head to wait for.
        if buffer[place...].starts(with: [0x16, 3]) { throw .malformed }
        guard let head = try takeHead() else { return nil }
        (status, bodySize) = (isAnswer ? head.status ?? 0 : 0, 0)
        stage = try bodyStage(of: head)
        expectsContinue =
          !isAnswer && stage != .body(missing: 0) && head.lists("100-continue", in: "Expect") && place == buffer.count
        return .head(head)
      case .body(let missing):
        if missing == 0 { return finish() }
        guard let piece = takePiece(missing) else { return nil }
        stage = .body(missing: missing - piece.count)
        return .body(piece)
      case .chunkSize:
        guard let line = try takeLine() else { return nil }
        let digits = line.prefix { $0 != UInt8(ascii: ";") && $0 != 32 }
        guard digits.first != UInt8(ascii: "+"), digits.first != UInt8(ascii: "-"),
          let size = Int(String(decoding: digits, as: UTF8.self), radix: 16)
        else { throw .malformed }
        if size > bodyLimit - bodySize { throw .bodyTooLarge }
        stage = size == 0 ? .trailer : .chunk(missing: size)
      case .chunk(let missing):
        guard let piece = takePiece(missing) else { return nil }
        stage = missing == piece.count ? .chunkEnd : .chunk(missing: missing - piece.count)
        return .body(piece)
      case .chunkEnd:
        guard let line = try takeLine() else { return nil }
        if !line.isEmpty { throw .malformed }
        stage = .chunkSize
      case .trailer:
        guard let line = try takeLine() else { return nil }
        if line.isEmpty { return finish() }
      case .untilEnd: return takePiece(.max).map { .body($0) }
      case .over: return nil
      }
    }
  }

  private mutating func finish() -> Part {
    expectsContinue = false
    stage = status == 101 ? .over : .head
    return .end
  }

  /// So many bytes of the body at most; nil if none are there.
  private mutating func takePiece(_ missing: Int) -> ArraySlice<UInt8>? {
    let count = min(missing, buffer.count - place)
    if count == 0 { return nil }
    defer { place += count }
    bodySize += count
    return buffer[place..<place + count]
  }

  /// A line without its end; nil if it is not all there. Only chunks' sizes and trailers are read by line.
  private mutating func takeLine() throws(WebTrouble) -> ArraySlice<UInt8>? {
    guard let end = buffer[place...].firstIndex(of: 10) else {
      if buffer.count - place > headLimit { throw .headTooLarge }
      return nil
    }
    defer { place = end + 1 }
    return buffer[place..<(end > place && buffer[end - 1] == 13 ? end - 1 : end)]
  }

  /// How the body of a message ends.
  private mutating func bodyStage(of head: WebMessage) throws(WebTrouble) -> Stage {
    if isAnswer, let status = head.status {
      let isBare = answersHead || (100..<200).contains(status) || status == 204 || status == 304
      // An interim answer is not yet the one to the HEAD request.
      if status >= 200 { answersHead = false }
      if isBare { return .body(missing: 0) }
    }
    let lengths = head.headers.filter { $0.name.utf8.count == 14 && $0.name.lowercased() == "content-length" }
    if head.header("Transfer-Encoding") != nil {
      // Two servers could read such a request in two ways: RFC 9112, 6.3.
      if !isAnswer && (!lengths.isEmpty || !head.lists("chunked", in: "Transfer-Encoding")) { throw .malformed }
      return head.lists("chunked", in: "Transfer-Encoding") ? .chunkSize : .untilEnd
    }
    guard let first = lengths.first else { return isAnswer ? .untilEnd : .body(missing: 0) }
    guard lengths.allSatisfy({ $0.value == first.value }), first.value.utf8.allSatisfy({ (48...57).contains($0) }),
      let length = Int(first.value)
    else { throw .malformed }
    if length > bodyLimit { throw .bodyTooLarge }
    return .body(missing: length)
  }
}

extension WebMessageReader {
  /// The next head, without a body; nil if it is not all there.
  private mutating func takeHead() throws(WebTrouble) -> WebMessage? {
    // Empty lines before a request are passed over: RFC 9112, 2.2.
    while place < buffer.count, buffer[place] == 13 || buffer[place] == 10 { place += 1 }
    guard let end = headEnd() else {
      if buffer.count - place > headLimit { throw .headTooLarge }
      // Nobody waits for the end of a line that cannot be HTTP's.
      if isAnswer, !zip(buffer[place...], "HTTP/".utf8).allSatisfy({ $0 == $1 }) { throw .notHTTP }
      return nil
    }
    if end - place > headLimit { throw .headTooLarge }
    let head = try buffer.withUnsafeBufferPointer { bytes throws(WebTrouble) in
      try WebMessage(head: UnsafeBufferPointer(rebasing: bytes[place..<end]), isAnswer: isAnswer)
    }
    headSize += end - place
    place = end
    searched = 0
    return head
  }

  /// Where the empty line after the headers ends.
  private mutating func headEnd() -> Int? {
    let start = place
    let found: Int? = buffer.withUnsafeBufferPointer { bytes in
      var index = max(start, searched)
      while index < bytes.count {
        if bytes[index] == 10 {
          if index + 1 < bytes.count, bytes[index + 1] == 10 { return index + 2 }
          if index + 2 < bytes.count, bytes[index + 1] == 13, bytes[index + 2] == 10 { return index + 3 }
        }
        index += 1
      }
      return nil
    }
    if found == nil { searched = max(start, buffer.count - 2) }
    return found
  }
}
