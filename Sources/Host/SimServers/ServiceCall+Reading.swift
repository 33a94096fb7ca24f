import SimBase
import SimSockets

// Calls as users write them: one line says whom it is for.

extension ServiceCall {
  /// What is wrong with a call that somebody has written.
  public enum Fault: Error, Hashable, Sendable {
    /// Nothing stands there.
    case empty
    /// A quote has no end.
    case openQuote
    /// Neither HTTP nor redis nor a database knows this first word.
    case unknownCommand(String)
    /// A command has too few words, or too many.
    case wrongCount(String)
    /// What looks like a page's address does not begin like one.
    case address(String)

    /// The sentence about it.
    public var sentence: String {
      switch self {
      case .empty: "a call belongs here: `GET http://quotes:8080/`, `INCR hits` or `COUNT votes`."
      case .openQuote: "a quote is left open."
      case .unknownCommand(let word):
        "'\(word)' is no command; write `GET http://quotes:8080/`, one of redis such as `INCR hits`, or `COUNT votes`."
      case .wrongCount("GET"): "GET takes an address (`GET http://quotes:8080/`) or a key of redis (`GET hits`)."
      case .wrongCount(let word): "\(word) takes another number of words."
      case .address(let text): "'\(text)' is no address; write it as in `http://quotes:8080/api`."
      }
    }
  }

  /// Reads one line: `GET http://quotes:8080/api/quote`, a command of redis such as `INCR hits`, or one of `RowServer`, as
  /// `COUNT votes`. No word of a database is one of redis, but for GET, which here takes a table and a key.
  public init(_ name: String, _ text: String, at host: Template? = nil, otherwise: Template? = nil) throws(Fault) {
    let parts = text.split(separator: " ", maxSplits: 2).map(String.init)
    guard let first = parts.first else { throw .empty }
    if parts.count == 1, first.hasPrefix("http://") {
      self = .web(name, "GET", Template(first), otherwise: otherwise)
      return
    }
    if parts.count > 1, parts[1].hasPrefix("http://") || (host == nil && parts[1].hasPrefix("{env:")) {
      guard ServiceCall.methods.contains(first) else { throw .unknownCommand(first) }
      let body = parts.count > 2 ? Template(parts[2]) : nil
      self = .web(name, first, Template(parts[1]), body: body, otherwise: otherwise)
      return
    }
    if let address = parts.first(where: { $0.hasPrefix("https://") }) { throw .address(address) }
    if host == nil, ServiceCall.methods.contains(first), parts.count > 1, parts[1].includes("/") {
      throw .address(parts[1])
    }
    guard let words = RedisWords.split(Array(text.utf8)[...]) else { throw .openQuote }
    if let counts = ServiceCall.rowCommands[first], first != "GET" || words.count > 2 {
      if !counts.contains(words.count) { throw .wrongCount(first) }
      self = .rows(name, Template(text), at: host ?? "db:5432", otherwise: otherwise)
      return
    }
    guard let command = RedisCommand.all[first.lowercased()] else { throw .unknownCommand(first) }
    if !command.takes(words.count) { throw .wrongCount(first) }
    self = .redis(name, text, at: host ?? "redis:6379", otherwise: otherwise)
    if ["blpop", "brpop"].contains(first.lowercased()), let last = words.last {
      // The queue says when it has waited long enough; only one that says nothing any more is given up.
      let span = Int64(String(decoding: last, as: UTF8.self)) ?? 0
      patience = span == 0 ? .hours(24) : .seconds(min(span, 86_400) + 5)
    }
  }

  private static let methods = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"]
  /// With how many words each goes; a value may have blanks.
  private static let rowCommands: [String: ClosedRange<Int>] = [
    "PUT": 4...1_000, "GET": 3...3, "COUNT": 2...3, "CLEAR": 2...2,
  ]
}
