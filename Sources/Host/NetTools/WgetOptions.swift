import SimBase

/// The parsed options of busybox or GNU `wget`. Most options are the same in both, but the error messages differ.
struct WgetOptions {
  let urls: [String]
  /// The output file (`-O`), with `-` for standard output; nil if each file is named after its URL.
  let output: String?
  let folder: String?
  /// The network timeout (`-T`).
  let timeout: Duration
  /// Whether a timeout was given, in which case GNU `wget` also applies it to connecting.
  let hasExplicitTimeout: Bool
  /// The maximum number of attempts by GNU `wget`; zero means unlimited.
  let tries: Int
  let isQuiet: Bool
  /// Whether GNU `wget` prints only one line for each file (`-nv`).
  let isBrief: Bool
  let resumes: Bool
  let retriesRefused: Bool
  let maxRetryDelaySeconds: Int
  let maxRedirects: Int
  let isSpider: Bool
  let showsAnswer: Bool
  private let flavor: NetTool.ToolImplementation
  private let agent: String
  private let headers: [String]
  private let post: String?

  init(_ arguments: ArraySlice<String>, flavor: NetTool.ToolImplementation) throws(ToolUsageError) {
    self.flavor = flavor
    let options = try WgetOptions.parseArguments(arguments, flavor: flavor)
    urls = options.operands
    output = options["O"]
    folder = options["P"]
    hasExplicitTimeout = options.hasOption("T")
    isQuiet = options.hasOption("q") || options.hasOption("o")
    resumes = options.hasOption("c")
    retriesRefused = options.hasOption("retry-connrefused")
    maxRetryDelaySeconds = options.number("waitretry") ?? 10
    maxRedirects = options.number("max-redirect") ?? 20
    // `-nv` and similar options are parsed as `-n` with a value.
    isBrief = !isQuiet && (options.hasOption("no-verbose") || options.allValues(of: "n").contains { $0.hasPrefix("v") })
    isSpider = options.hasOption("spider")
    showsAnswer = options.hasOption("S")
    agent = options["U"] ?? (flavor == .busybox ? "Wget" : "Wget/1.21.3")
    headers = options.allValues(of: "header")
    post = options["post-data"]
    let time = options["T"] ?? "900"
    let count = options["t"] ?? "20"
    let duration = flavor == .busybox ? Int64(time).map { .seconds($0) } : Duration(seconds: time)
    guard let duration, duration >= .zero, duration <= .seconds(1_000_000_000) else {
      throw flavor == .busybox
        ? ToolUsageError("wget: invalid number '\(time)'")
        : ToolUsageError("wget: --timeout: Invalid time period ‘\(time)’", code: 2)
    }
    timeout = duration == .zero ? .hours(24 * 365) : duration
    guard let tries = Int(count == "inf" ? "0" : count), tries >= 0 else {
      throw ToolUsageError("wget: --tries: Invalid number ‘\(count)’.", code: 2)
    }
    self.tries = tries
  }

  // MARK: Parsing

  private static func parseArguments(_ arguments: ArraySlice<String>, flavor: NetTool.ToolImplementation)
    throws(ToolUsageError)
    -> ParsedToolArguments
  {
    let usage = "\nUsage: wget [OPTION]... [URL]...\n\nTry `wget --help' for more options."
    let options = try (flavor == .busybox ? busyboxSyntax : gnuSyntax).parse(arguments, of: "wget") { error in
      flavor == .busybox
        ? BusyboxUsageMessages.usageError(for: "wget", optionError: error)
        : ToolUsageError("wget: \(error.text)\(usage)", code: 2)
    }
    if options.operands.isEmpty {
      throw flavor == .busybox
        ? BusyboxUsageMessages.usageError(for: "wget") : ToolUsageError("wget: missing URL\(usage)")
    }
    if let path = options["o"], path != "/dev/null" {
      throw ToolUsageError(tool: "wget", notModelled: "a log file", remedy: "use 2>FILE")
    }
    if flavor == .debian, let letters = options.allValues(of: "n").first(where: { $0 != "v" }) {
      throw ToolUsageError(tool: "wget", notModelled: "the option -n\(letters)")
    }
    for text in options.operands where flavor == .debian {
      let url = WebURL(text)
      if !["", "http"].contains(url.scheme) { throw ToolUsageError("\(text): Unsupported scheme ‘\(url.scheme)’.") }
      if url.port == nil { throw ToolUsageError("\(text): Bad port number.") }
      if url.host.isEmpty { throw ToolUsageError("\(text): Invalid host name.") }
    }
    return options
  }

  private static let commonOptions: String = """
    c|continue q|quiet S|server-response O|output-document= o|output-file= P|directory-prefix= U|user-agent= t|tries=
    header= post-data= spider no-check-certificate n= no-verbose
    """
  /// The real busybox also accepts `-t`, `-n` and `--no-verbose` without an effect.
  private static let busyboxSyntax: ToolSyntax = ToolSyntax(
    commonOptions + " T|timeout= Y|proxy=", notModelled: "post-file")
  private static let gnuSyntax: ToolSyntax = ToolSyntax(
    commonOptions + " T|timeout|read-timeout|connect-timeout= 4 v no-proxy retry-connrefused waitretry# max-redirect#",
    notModelled:
      "6 A B D E H I K L N Q R X a b d e i k l m p r w x dns-timeout method post-file progress show-progress wait")

  // MARK: The request

  /// Builds the HTTP request for a URL. A `--header` replaces the default header of the same name.
  func requestBytes(for url: WebURL) -> [UInt8] {
    var lines = ["Host: \(url.authority)", "User-Agent: \(agent)"]
    lines +=
      flavor == .busybox
      ? ["Connection: close"] : ["Accept: */*", "Accept-Encoding: identity", "Connection: Keep-Alive"]
    if let user = url.credentials { lines.append("Authorization: Basic \(Base64.encode(Array(user.utf8)))") }
    let form = ["Content-Type: application/x-www-form-urlencoded", "Content-Length: \(post?.utf8.count ?? 0)"]
    if post != nil, flavor == .debian { lines += form }
    func headerIndex(of header: String) -> Int? {
      let name = header.prefix { $0 != ":" }.lowercased() + ":"
      return lines.firstIndex { $0.lowercased().hasPrefix(name) }
    }
    // GNU replaces a default header in its position; busybox appends the new one at the end.
    if flavor == .debian {
      for header in headers {
        if let index = headerIndex(of: header) { lines[index] = header } else { lines.append(header) }
      }
    } else {
      for header in headers where !header.lowercased().hasPrefix("connection:") {
        if let index = headerIndex(of: header) { lines.remove(at: index) }
      }
      lines += headers
    }
    if post != nil, flavor == .busybox {
      lines += headers.contains { $0.lowercased().hasPrefix("content-type:") } ? form.suffix(1) : form[...]
    }
    let method = if isSpider && flavor == .debian { "HEAD" } else if post == nil { "GET" } else { "POST" }
    lines.insert("\(method) \(url.target) HTTP/1.1", at: 0)
    return Array((lines.joined(separator: "\r\n") + "\r\n\r\n" + (post ?? "")).utf8)
  }
}
