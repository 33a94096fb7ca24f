import EngineTypes
import SimBase

/// The built-in `curl` for sending Engine API requests to a Docker engine.
///
/// **Differs from curl:** it connects only to engines, through `--unix-socket PATH` or `http://HOST:2375`. It
/// shows no progress meter, follows no redirects, and holds the whole body in memory.
/// Source: curl 8 `man curl`; `src/tool_operate.c` for exit statuses and messages.
public enum CurlCommandLine {
  private static let options: [CLIOption] = [
    CLIOption("silent", "s", .bool, "Silent mode"),
    CLIOption("show-error", "S", .bool, "Show error even when -s is used"),
    CLIOption("fail", "f", .bool, "Fail fast with no output on HTTP errors"),
    CLIOption("include", "i", .bool, "Include response headers in output"),
    CLIOption("head", "I", .bool, "Show document info only"),
    CLIOption("verbose", "v", .bool, "Make the operation talkative"),
    CLIOption("location", "L", .bool, "Follow redirects"),
    CLIOption("insecure", "k", .bool, "Allow insecure connections"),
    CLIOption("no-buffer", "N", .bool, "Disable buffering"), CLIOption("globoff", "g", .bool, "Disable globbing"),
    CLIOption("get", "G", .bool, "Put the post data in the URL and use GET"),
    CLIOption("request", "X", "Specify request method to use"), CLIOption("header", "H", .list, "Pass custom header"),
    CLIOption("data", "d", .list, "HTTP POST data"), CLIOption("data-raw", nil, .list, "HTTP POST data, '@' allowed"),
    CLIOption("data-binary", nil, .list, "HTTP POST binary data"),
    CLIOption("data-urlencode", nil, .list, "HTTP POST data"),
    CLIOption("json", nil, .list, "HTTP POST JSON"), CLIOption("output", "o", "Write to file instead of stdout"),
    CLIOption("write-out", "w", "Output FORMAT after completion"),
    CLIOption("max-time", "m", "Maximum time for transfer"),
    CLIOption("connect-timeout", nil, "Maximum time for connecting"),
    CLIOption("unix-socket", nil, "Connect through socket"),
  ]

  /// A failed transfer, with curl's exit status and error message.
  private struct TransferError: Error {
    var status: Int32
    var text: String
  }

  /// Returns whether the arguments address an engine, through a Unix socket or port 2375.
  public static func targetsDockerEngine(_ arguments: [String]) -> Bool {
    arguments.contains { $0.hasPrefix("--unix-socket") || $0.includes(":2375") }
  }

  /// Runs a command line, given without the program name, and returns its exit status.
  public static func run(_ arguments: [String], in host: any CLIHost) -> Int32 {
    let parser = CommandLineParser(options: options, endsAtArgument: false, host: host)
    guard case .parsed(let flags, let urls)? = try? parser.parse(arguments), !urls.isEmpty else {
      host.write(Array("curl: try 'curl --help' or 'curl --manual' for more information\n".utf8), to: .error)
      return 2
    }
    for name in ["verbose", "max-time"] where flags.isSet(name) && !flags.boolValue("silent") {
      host.write(Array("Warning: --\(name) is not modelled for requests to an engine\n".utf8), to: .error)
    }
    do throws(TransferError) {
      for url in urls { try performTransfer(url: url, flags: flags, host: host) }
      return 0
    } catch {
      if !flags.boolValue("silent") || flags.boolValue("show-error") {
        host.write(Array("curl: (\(error.status)) \(error.text)\n".utf8), to: .error)
      }
      return error.status
    }
  }

  private static func performTransfer(url: String, flags: ParsedFlags, host: any CLIHost) throws(TransferError) {
    let bare = url.hasPrefix("http://") ? String(url.dropFirst(7)) : url
    if bare.includes("://") {
      throw TransferError(status: 1, text: "Protocol \"\(bare.prefix { $0 != ":" })\" not supported")
    }
    let authority = String(bare.prefix { $0 != "/" && $0 != "?" })
    var target = String(bare.dropFirst(authority.count).prefix { $0 != "#" })
    if !target.hasPrefix("/") { target = "/" + target }
    let body = try makeRequestBody(flags: flags, host: host)
    if flags.boolValue("get"), !body.isEmpty {
      target += (target.contains("?") ? "&" : "?") + String(decoding: body, as: UTF8.self)
    }
    let sends = !flags.boolValue("get") && flags.isAnySet("data", "data-raw", "data-binary", "data-urlencode", "json")
    let dataMethod = sends ? "POST" : "GET"
    let method = flags.valueIfGiven("request") ?? (flags.boolValue("head") ? "HEAD" : dataMethod)
    var headers = [HTTPHeader("Host", authority), HTTPHeader("User-Agent", "curl/8.14.1"), HTTPHeader("Accept", "*/*")]
    if sends {
      let type = flags.isSet("json") ? "application/json" : "application/x-www-form-urlencoded"
      headers.append(HTTPHeader("Content-Type", type))
    }
    for text in flags.allValues("header") {
      guard let (name, value) = text.splitOnce(":") else { continue }
      headers.removeAll { $0.name.lowercased() == name.lowercased() }
      headers.append(HTTPHeader(name, value.trimmed()))
    }
    let answer = try sendRequest(
      EngineRequest(method, target, headers: headers, body: sends ? body : []), to: authority, flags: flags, host: host)
    if flags.boolValue("fail"), answer.status >= 400 {
      throw TransferError(status: 22, text: "The requested URL returned error: \(answer.status)")
    }
    var output: [UInt8] = []
    if flags.boolValue("include") || flags.boolValue("head") {
      let lines =
        ["HTTP/1.1 \(answer.status) \(reasonPhrase(answer.status))"] + answer.headers.map { "\($0.name): \($0.value)" }
      output = Array((lines.joined(separator: "\r\n") + "\r\n\r\n").utf8)
    }
    if method != "HEAD" { output += answer.body }
    let path = flags.stringValue("output")
    if path.isEmpty || path == "-" {
      host.write(output, to: .output)
    } else if (try? host.writeFile(host.absolutePath(path), contents: output)) == nil {
      throw TransferError(status: 23, text: "Failure writing output to destination")
    }
    let note = flags.stringValue("write-out").replacing("\\n", with: "\n").replacing("\\t", with: "\t")
      .replacing("%{http_code}", with: String(answer.status)).replacing("%{response_code}", with: String(answer.status))
      .replacing("%{size_download}", with: String(answer.body.count))
      .replacing("%{content_type}", with: answer.header("Content-Type") ?? "")
    host.write(Array(note.utf8), to: .output)
  }

  private static func sendRequest(
    _ request: EngineRequest, to authority: String, flags: ParsedFlags, host: any CLIHost
  ) throws(TransferError) -> EngineResponse {
    let socket = flags.stringValue("unix-socket")
    let (name, port) = authority.splitOnce(":") ?? (authority, "80")
    let refused = TransferError(
      status: 7, text: "Failed to connect to \(name) port \(port) after 0 ms: Couldn't connect to server")
    if socket.isEmpty, port != "2375" { throw refused }
    do throws(EngineUnreachableError) {
      let client = try host.makeEngineClient(
        for: socket.isEmpty ? "tcp://\(authority)" : "unix://\(host.absolutePath(socket))")
      return try client.send(request)
    } catch {
      throw refused
    }
  }

  /// Returns the request body: the values of all data flags joined by `&`. `@PATH` stands for a file's contents.
  private static func makeRequestBody(flags: ParsedFlags, host: any CLIHost) throws(TransferError) -> [UInt8] {
    var parts: [[UInt8]] = []
    for flag in ["json", "data", "data-binary", "data-raw", "data-urlencode"] {
      for text in flags.allValues(flag) {
        switch flag {
        case "data-raw": parts.append(Array(text.utf8))
        case "data-urlencode":
          let (name, value) = text.splitOnce("=") ?? ("", text)
          parts.append(Array(((name.isEmpty ? "" : name + "=") + queryEscaped(value)).utf8))
        default:
          guard text.hasPrefix("@") else {
            parts.append(Array(text.utf8))
            continue
          }
          let bytes = try readFileOrStdin(String(text.dropFirst()), host: host)
          parts.append(flag == "data" ? bytes.filter { $0 != 10 && $0 != 13 } : bytes)
        }
      }
    }
    return Array(parts.joined(separator: [UInt8(ascii: flags.isSet("json") ? "\n" : "&")]))
  }

  private static func readFileOrStdin(_ path: String, host: any CLIHost) throws(TransferError) -> [UInt8] {
    let bytes = path == "-" ? try? host.readAllInput(as: .archive) : try? host.readFile(host.absolutePath(path))
    guard let bytes else { throw TransferError(status: 26, text: "Failed to open \(path)") }
    return bytes
  }

  private static func reasonPhrase(_ status: Int) -> String {
    let words = [
      200: "OK", 201: "Created", 204: "No Content", 304: "Not Modified", 400: "Bad Request", 401: "Unauthorized",
      403: "Forbidden", 404: "Not Found", 405: "Method Not Allowed", 406: "Not Acceptable", 409: "Conflict",
      500: "Internal Server Error", 501: "Not Implemented", 503: "Service Unavailable",
    ]
    return words[status] ?? ""
  }
}
