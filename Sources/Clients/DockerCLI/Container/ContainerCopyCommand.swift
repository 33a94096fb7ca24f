import Archives
import EngineTypes
import SimBase

/// `docker cp`: copies files to or from a container.
///
/// As with `cp -a`, the destination path depends on whether the source and target exist, are directories, and end in
/// `/` or `/.`.
///
/// **Differs from Docker:** local links are always followed.
/// Source: docker/cli `cli/command/container/cp.go`; moby/go-archive `copy.go`.
package enum ContainerCopyCommand {
  package static let command = CLICommand(
    use: "cp [OPTIONS] CONTAINER:SRC_PATH DEST_PATH|-\n\tdocker cp [OPTIONS] SRC_PATH|- CONTAINER:DEST_PATH",
    short: "Copy files/folders between a container and the local filesystem",
    long: """
      Copy files/folders between a container and the local filesystem

      Use '-' as the source to read a tar archive from stdin
      and extract it to a directory destination in a container.
      Use '-' as the destination to stream a tar archive of a
      container source to stdout.
      """,
    aliases: ["docker container cp", "docker cp"], arity: .exactly(2),
    options: [
      CLIOption("archive", "a", .bool, "Archive mode (copy all uid/gid information)"),
      CLIOption("follow-link", "L", .bool, "Always follow symbol link in SRC_PATH"),
      CLIOption(
        "quiet", "q", .bool,
        "Suppress progress output during copy. Progress output is automatically suppressed if no terminal is attached"),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let source = CopyLocation(call.arguments[0])
    let target = CopyLocation(call.arguments[1])
    if call.arguments.contains("") {
      throw CLIError("\(call.arguments[0].isEmpty ? "source" : "destination") can not be empty")
    }
    switch (source.container, target.container) {
    case (let container?, nil):
      try copyFromContainer(container, path: source.path, to: target.path, invocation: call)
    case (nil, let container?):
      try copyIntoContainer(localPath: source.path, container: container, targetPath: target.path, invocation: call)
    case (nil, nil): throw CLIError("must specify at least one container source")
    default: throw CLIError("copying between containers is not supported")
    }
  }

  /// The source or destination of a copy: a path, optionally in a container.
  private struct CopyLocation {
    var container: String?
    var path: String

    init(_ text: String) {
      path = text
      if text.hasPrefix("/") { return }
      guard let (name, rest) = text.splitOnce(":"), !name.hasPrefix(".") else { return }
      container = name.isEmpty ? nil : name
      path = rest
    }
  }

  /// The state of the destination path before the copy.
  private struct DestinationPathStatus {
    var path: String
    var isThere = false
    var isFolder = false
    /// Whether the path ends in `/` or `/.`, and so must be a directory.
    var requiresFolder: Bool { path.hasSuffix("/") || path.hasSuffix("/.") }
  }

  // MARK: Out of a container

  private static func copyFromContainer(
    _ container: String, path: String, to target: String, invocation: CommandInvocation
  ) throws(CLIError) {
    let host = invocation.session.host
    if target != "-" {
      let folder = parentFolder(cleanPath(host.absolutePath(target)))
      if !host.fileExists(folder) {
        throw CLIError("invalid output path: directory \(folder.goQuoted) does not exist")
      }
    }
    let engine = invocation.session.daemonClient()
    let resource = "/containers/\(pathEscaped(container))/archive"
    var source = path
    if invocation.flags.boolValue("follow-link"),
      let link = (try? engine.fetchFileStatus(apiPath: resource, filePath: path))?["linkTarget"].string, !link.isEmpty
    {
      source = link.hasPrefix("/") ? link : parentFolder(path) + "/" + link
    }
    let stream = try engine.openStream(method: "GET", path: resource, query: ["path": source])
    defer { stream.close() }
    var bytes: [UInt8] = []
    while let more = stream.read() {
      if target == "-" { host.write(more, to: .output) } else { bytes += more }
    }
    if target == "-" { return }
    guard let archive = TarArchive(bytes), let first = archive.items.first else {
      throw CLIError("unexpected EOF")
    }
    let destination = DestinationPathStatus(
      path: host.absolutePath(target), isThere: host.fileExists(host.absolutePath(target)),
      isFolder: host.isFolder(host.absolutePath(target)))
    let root = try destinationPath(of: path, isFolder: first.isDirectory, at: destination)
    let prefix = first.path
    for item in archive.items {
      let itemPath = root + item.path.dropFirst(prefix.count)
      // Only a link that the user named is followed, so that a container's files stay inside the destination.
      if case .file = item.kind, itemPath != cleanPath(destination.path), host.linkTarget(itemPath) != nil {
        do throws(HostFileError) { try host.remove(itemPath) } catch {
          throw CLIError("open \(itemPath): \(error.reason)")
        }
      }
      try extractArchiveItem(item, at: itemPath, host: host)
    }
    printCopySummary(byteCount: bytes.count, messageSuffix: "to \(destination.path)", invocation: invocation)
  }

  /// Returns the path that the source file or directory will have after the copy.
  private static func destinationPath(of path: String, isFolder: Bool, at target: DestinationPathStatus)
    throws(CLIError)
    -> String
  {
    let name = cleanPath("/" + path).split(separator: "/").last.map(String.init) ?? ""
    let bare = cleanPath(target.path)
    if target.isThere, target.isFolder {
      return path.hasSuffix("/.") || name.isEmpty ? bare : bare + "/" + name
    }
    if target.isThere, isFolder { throw CLIError("cannot copy directory") }
    if !target.isThere, !isFolder, target.requiresFolder { throw CLIError("no such directory") }
    return bare
  }

  /// Extracts one archive item to the local file system.
  package static func extractArchiveItem(_ item: TarArchive.Item, at path: String, host: any CLIHost) throws(CLIError) {
    do throws(HostFileError) {
      switch item.kind {
      case .directory:
        try host.makeFolder(path)
        try host.setMode(of: path, to: item.mode)
      case .file(let bytes):
        try host.replaceFile(path, contents: bytes)
        try host.setMode(of: path, to: item.mode)
      // Links are skipped, because their targets are in the container.
      case .link, .hardLink: break
      }
    } catch {
      throw CLIError("open \(path): \(error.reason)")
    }
  }

  // MARK: Into a container

  private static func copyIntoContainer(
    localPath path: String, container: String, targetPath target: String, invocation: CommandInvocation
  ) throws(CLIError) {
    let host = invocation.session.host
    let engine = invocation.session.daemonClient()
    let resource = "/containers/\(pathEscaped(container))/archive"
    var destination = DestinationPathStatus(path: target)
    if let status = try? engine.fetchFileStatus(apiPath: resource, filePath: target) {
      destination.isThere = true
      destination.isFolder = (status["mode"].int ?? 0) & 1 << 31 != 0
    }
    var bytes: [UInt8]
    var folder = target
    if path == "-" {
      if !destination.isFolder { throw CLIError("destination \"\(container):\(target)\" must be a directory") }
      bytes = try invocation.session.host.readAllInput(as: .archive)
    } else {
      let source = host.absolutePath(path)
      let isFolder = host.isFolder(source)
      if !host.fileExists(source) {
        throw CLIError("lstat \(pathForLstatErrorMessage(source)): no such file or directory")
      }
      let landing = try destinationPath(
        of: source + (path.hasSuffix("/.") ? "/." : ""), isFolder: isFolder, at: destination)
      folder = parentFolder(landing)
      var archive = TarArchive()
      let name = landing.split(separator: "/").last.map(String.init) ?? "."
      try archive.addLocalPath(cleanPath(source), as: name, from: host)
      bytes = archive.bytes
    }
    var query: URLQueryParameters = ["noOverwriteDirNonDir": "true", "path": folder]
    if invocation.flags.boolValue("archive") { query["copyUIDGID"] = "true" }
    try engine.send(method: "PUT", path: resource, query: query, bytes: bytes)
    if path != "-" {
      printCopySummary(byteCount: bytes.count, messageSuffix: "to \(container):\(target)", invocation: invocation)
    }
  }

  /// Returns the path as Docker shows it in an `lstat` error. Docker joins the parent directory and the file name with
  /// an extra slash, so `/a` is shown as `//a`.
  ///
  /// Source: moby/go-archive `copy.go` (`CopyInfoSourcePath`).
  private static func pathForLstatErrorMessage(_ path: String) -> String {
    let path = cleanPath(path)
    return parentFolder(path) + "/" + (path.split(separator: "/").last ?? "")
  }

  private static func printCopySummary(byteCount count: Int, messageSuffix rest: String, invocation: CommandInvocation)
  {
    if invocation.flags.boolValue("quiet") || !invocation.session.host.isTerminal(.output) { return }
    invocation.session.printError("Successfully copied \(formatDecimalSize(Double(count), digits: 3)) \(rest)")
  }
}

extension DaemonClient {
  /// Returns the status of a path in a container, whose `mode` has Go `os.FileMode` bits.
  fileprivate func fetchFileStatus(apiPath resource: String, filePath path: String) throws(CLIError) -> JSON {
    let answer = try send(method: "HEAD", path: resource, query: ["path": path])
    let stat = Base64.decode(answer.header("X-Docker-Container-Path-Stat") ?? "") ?? []
    return (try? JSON.parse(stat)) ?? .null
  }
}

extension TarArchive {
  /// Adds a local file, or a directory recursively, to the archive.
  package mutating func addLocalPath(_ path: String, as name: String, from host: any CLIHost) throws(CLIError) {
    if host.isFolder(path) {
      add(Item(path: name, kind: .directory, mode: host.fileMode(path) ?? 0o755))
      for child in host.listDirectory(path) where !host.isSpecialFile(path + "/" + child) {
        try addLocalPath(path + "/" + child, as: name == "." ? child : name + "/" + child, from: host)
      }
      return
    }
    do throws(HostFileError) {
      add(Item(path: name, kind: .file(try host.readFile(path)), mode: host.fileMode(path) ?? 0o644))
    } catch {
      throw CLIError("open \(path): \(error.reason)")
    }
  }
}
