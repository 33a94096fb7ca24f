import SimBase

/// What a load is to be: how many requests, to whom, for how long.
public struct LoadPlan: Sendable, Equatable {
  /// The host, the port and the path that are asked.
  public var host = ""
  /// The port.
  public var port: UInt16 = 80
  /// The path with its query.
  public var path = "/"
  /// Requests per second.
  public var rate: Int64 = 10
  /// For how long they begin.
  public var span = Duration.seconds(10)
  /// How long each may take.
  public var patience = Duration.seconds(5)
  /// Whether the report is JSON.
  public var isJSON = false
  /// The `Host` header, where it is not the URL's.
  public var hostHeader: String?
  /// Whether a connection counts as an answer, and nothing is sent: `tcp://`.
  public var onlyConnects: Bool = false
  /// Whether it writes a line for each lost request, its number and the reason, instead of a report.
  public var listsLosses: Bool = false
  /// Whether that list also has answers from 300 to 499, which a proxy gives without asking the application.
  public var needsSuccess: Bool = false
  public var thresholds: Thresholds = Thresholds()

  /// Why words are no load.
  public struct Trouble: Error, Sendable, Equatable {
    /// What is wrong and what would be right.
    public var reason: String

    public init(reason: String) { self.reason = reason }
  }

  /// How it is used.
  public static let usage: String =
    "load http://NODE:PORT/ [--rate N] [--for SPAN] [--timeout SPAN] [--host NAME] [--max-outage SPAN] [--max-lost N] [--json]"
  /// So many requests keep their times; more would say nothing new.
  public static let mostRequests: Int64 = 1_000_000

  /// The words after `load`.
  public init(_ words: [String]) throws(Trouble) {
    var urls: [String] = []
    var rest = words[...]
    while let word = rest.popFirst() {
      let parts = word.split(separator: "=", maxSplits: 1).map(String.init)
      func value() throws(Trouble) -> String {
        guard let value = parts.count > 1 ? parts[1] : rest.popFirst() else {
          throw Trouble(reason: "\(word) needs a value: \(LoadPlan.usage)")
        }
        return value
      }
      switch parts.first ?? "" {
      case "--rate":
        let text = try value()
        guard let rate = Int64(text), rate > 0 else {
          throw Trouble(reason: "--rate takes a number per second, not '\(text)'")
        }
        self.rate = rate
      case "--for": span = try LoadPlan.span(value(), "--for")
      case "--timeout": patience = try LoadPlan.span(value(), "--timeout")
      case "--json": isJSON = true
      case "--host": hostHeader = try value()
      case "--list-losses": listsLosses = true
      case "--needs-success": needsSuccess = true
      case "--max-outage": try thresholds.setMaxOutage(value())
      case "--max-lost": try thresholds.setMaxLost(value())
      case let flag where flag.hasPrefix("-"): throw Trouble(reason: "load has no \(flag): \(LoadPlan.usage)")
      default: urls.append(word)
      }
    }
    guard urls.count == 1, let url = urls.first else { throw Trouble(reason: "load takes one URL: \(LoadPlan.usage)") }
    try read(url)
    if requests > LoadPlan.mostRequests {
      throw Trouble(reason: "that would be \(requests) requests; at most \(LoadPlan.mostRequests) go at a time")
    }
  }

  /// The time from one request to the next.
  public var interval: Duration { .nanoseconds(1_000_000_000 / rate) }

  /// How many requests there will be.
  var requests: Int64 { max(1, span.milliseconds.saturatingMultiply(rate) / 1_000) }

  private static func span(_ text: String, _ flag: String) throws(Trouble) -> Duration {
    guard let span = Duration(span: text), span > .zero else {
      throw Trouble(reason: "\(flag) takes a span of time such as 30s, not '\(text)'")
    }
    return span
  }

  private mutating func read(_ url: String) throws(Trouble) {
    onlyConnects = url.hasPrefix("tcp://")
    let bare = url.hasPrefix("http://") ? String(url.dropFirst(7)) : onlyConnects ? String(url.dropFirst(6)) : url
    if bare.includes("://") { throw Trouble(reason: "only http:// and tcp:// are answered in a lab, not '\(url)'") }
    let authority = bare.prefix { $0 != "/" }
    let parts = authority.split(separator: ":", omittingEmptySubsequences: false)
    guard let name = parts.first, !name.isEmpty, parts.count <= 2,
      let port = parts.count > 1 ? UInt16(parts[1]) : 80
    else { throw Trouble(reason: "'\(url)' is no address: write http://NODE:PORT/") }
    (host, self.port) = (String(name), port)
    path = bare.dropFirst(authority.count).isEmpty ? "/" : String(bare.dropFirst(authority.count))
  }
}
