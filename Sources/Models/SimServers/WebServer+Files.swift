import SimBase
import SimSockets

/// A served static file with its response headers, cached for the next request.
struct CachedStaticFile: Sendable {
  /// The request path.
  var path: [UInt8]
  /// The file's path in the container.
  var name: String
  var body: [UInt8]
  var head: WebResponseHead
}

extension WebServer {
  /// Responds with the current contents of a file in the document root.
  mutating func serveFile(
    _ path: [UInt8], from folder: StaticFileDirectory, templateContext context: TemplateRenderingContext,
    on socket: SocketID,
    into out: inout Outbox<NetworkProgramAction>
  ) {
    let method = context.request?.method ?? ""
    guard method == "GET" || method == "HEAD" else {
      sendErrorPage(status: site.style == .python ? 501 : 405, templateContext: context, on: socket, into: &out)
      return
    }
    // Comparing an unchanged body is cheap, because both usually share the same storage.
    if let file = lastFile, file.path == path, let body = context.programEnvironment.read(file.name), body == file.body
    {
      sendFile(file, templateContext: context, on: socket, into: &out)
      return
    }
    guard let name = WebServer.normalizedPath(path) else {
      sendErrorPage(status: 400, templateContext: context, on: socket, into: &out)
      return
    }
    let isFolder = name.hasSuffix("/")
    let filePath = folder.path + name + (isFolder ? folder.index : "")
    if let body = context.programEnvironment.read(filePath) {
      let date = folder.date + .seconds(Int64(WebServer.contentHash(of: body) % 1_000_000))
      var head = WebResponseHead(status: 200, type: WebServer.contentType(of: filePath, flavor: site.style))
      head.modified = Array(date.rfc1123Text(zone: "GMT").utf8)
      head.tag = WebServer.eTagHeaderValue(size: body.count, date: date, flavor: site.style)
      let file = CachedStaticFile(path: path, name: filePath, body: body, head: head)
      lastFile = file
      sendFile(file, templateContext: context, on: socket, into: &out)
    } else if !isFolder, context.programEnvironment.read(folder.path + name + "/" + folder.index) != nil {
      // Redirect a directory to its path with a trailing slash, so that relative links work.
      var page = site.style.errorPage(forStatus: 301, server: site.server ?? site.style.server)
      page.headers.append(.init("Location", PlaceholderTemplate("http://{header:Host|localhost}\(name)/")))
      sendReply(page, templateContext: context, on: socket, into: &out)
    } else if site.standIn != nil || site.style == .python && name == "/" {
      // The real image has files that the lab's lacks, or the real server lists the folder.
      sendReply(.standIn, templateContext: context, on: socket, into: &out)
    } else {
      sendErrorPage(
        status: name == "/" && site.style == .nginx ? 403 : 404, templateContext: context, on: socket, into: &out)
    }
  }

  /// Sends a file, a byte range of it, or `304 Not Modified`.
  private mutating func sendFile(
    _ file: CachedStaticFile, templateContext context: TemplateRenderingContext, on socket: SocketID,
    into out: inout Outbox<NetworkProgramAction>
  ) {
    var head = file.head
    if let known = context.request?.header("If-None-Match"), known == "*" || known.utf8.elementsEqual(head.tag ?? []) {
      head.status = 304
      sendResponse(head, body: [], templateContext: context, on: socket, into: &out)
    } else if let range = WebServer.parseRange(context.request?.header("Range"), fileSize: file.body.count) {
      head.status = 206
      let duration = "bytes \(range.lowerBound)-\(range.upperBound - 1)/\(file.body.count)"
      head.routeHeaders.append(("Content-Range", Array(duration.utf8)))
      sendResponse(head, body: Array(file.body[range]), templateContext: context, on: socket, into: &out)
    } else {
      sendResponse(head, body: file.body, templateContext: context, on: socket, into: &out)
    }
  }

  /// Normalizes a request path. Returns nil if it is invalid or would escape the document root.
  private static func normalizedPath(_ path: [UInt8]) -> String? {
    guard path.first == UInt8(ascii: "/"), !path.contains(0) else { return nil }
    if path.count == 1 { return "/" }
    var parts: [ArraySlice<UInt8>] = []
    for part in path.split(separator: UInt8(ascii: "/")) {
      if part.elementsEqual("..".utf8) {
        if parts.popLast() == nil { return nil }
      } else if !part.elementsEqual(".".utf8) {
        parts.append(part)
      }
    }
    let isFolder = path.last == UInt8(ascii: "/") && !parts.isEmpty
    return "/" + String(decoding: Array(parts.joined(separator: [UInt8(ascii: "/")])), as: UTF8.self)
      + (isFolder ? "/" : "")
  }

  /// Returns a hash of a file's contents. It processes eight bytes at a time for speed, because files are requested
  /// often.
  private static func contentHash(of bytes: [UInt8]) -> UInt64 {
    bytes.withUnsafeBytes { raw in
      var hash = UInt64(raw.count)
      var offset = 0
      while offset + 8 <= raw.count {
        hash = (hash ^ raw.loadUnaligned(fromByteOffset: offset, as: UInt64.self)) &* 0x9E37_79B9_7F4A_7C15
        hash ^= hash >> 32
        offset += 8
      }
      while offset < raw.count {
        hash = (hash ^ UInt64(raw[offset])) &* 0x0000_0100_0000_01B3
        offset += 1
      }
      return hash ^ hash >> 29
    }
  }

  /// Returns an `ETag`: nginx builds it from the date in seconds and the size, httpd from the size and microseconds.
  private static func eTagHeaderValue(size: Int, date: Timestamp, flavor: WebServerSoftware) -> [UInt8] {
    let text =
      flavor == .apache
      ? "\"\(String(size, radix: 16))-\(String(date.unixNanoseconds / 1_000, radix: 16))\""
      : "\"\(String(date.unixNanoseconds / 1_000_000_000, radix: 16))-\(String(size, radix: 16))\""
    return Array(text.utf8)
  }

  /// Parses one range such as `bytes=0-99`, `bytes=100-` or `bytes=-10`. Returns nil if the whole file should be sent.
  private static func parseRange(_ header: String?, fileSize size: Int) -> Range<Int>? {
    guard let header, header.hasPrefix("bytes="), size > 0 else { return nil }
    let ends = header.dropFirst(6).split(separator: "-", omittingEmptySubsequences: false)
    guard ends.count == 2 else { return nil }
    if ends[0].isEmpty { return Int(ends[1]).flatMap { $0 > 0 ? max(0, size - $0)..<size : nil } }
    guard let first = Int(ends[0]), first < size else { return nil }
    if ends[1].isEmpty { return first..<size }
    return Int(ends[1]).flatMap { $0 >= first ? first..<min($0, size - 1) + 1 : nil }
  }

  static func contentType(of file: String, flavor: WebServerSoftware) -> String {
    let ending = file.utf8.reversed().prefix { $0 != UInt8(ascii: ".") && $0 != UInt8(ascii: "/") }
    let name = String(decoding: ending.reversed(), as: UTF8.self).lowercased()
    return types[name] ?? (flavor == .apache ? "" : "application/octet-stream")
  }

  private static let types: [String: String] = [
    "html": "text/html", "htm": "text/html", "css": "text/css", "js": "application/javascript", "txt": "text/plain",
    "json": "application/json", "xml": "text/xml", "svg": "image/svg+xml", "png": "image/png", "jpg": "image/jpeg",
    "jpeg": "image/jpeg", "gif": "image/gif", "ico": "image/x-icon", "webp": "image/webp", "woff2": "font/woff2",
    "pdf": "application/pdf", "wasm": "application/wasm", "mp4": "video/mp4",
  ]
}
