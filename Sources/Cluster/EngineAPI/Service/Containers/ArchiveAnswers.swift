import Archives
import Engine
import EngineTypes
import Shell
import SimBase
import SwarmNode

// Copies files into and out of containers, for `docker cp` and `docker export`.
//
// Source: moby/moby `daemon/archive_unix.go`, `daemon/server/router/container/copy.go`.

extension SimulatedAPIResponse {
  /// Returns the metadata of a path in a container, in a response header.
  static func pathStatResponse(
    container name: String, path: String, on node: inout SwarmNode, at now: Instant
  ) throws(APIError) -> SimulatedAPIResponse {
    let files = try fileTree(ofContainer: name, on: &node, at: now)
    let resolved = try resolveArchivePath(path, in: files, containerName: name)
    return SimulatedAPIResponse(status: 200, headers: [resolved.header])
  }

  /// Returns a path in a container as a tar archive, recursively for a directory.
  static func pathArchiveResponse(
    container name: String, path: String, on node: inout SwarmNode, at now: Instant
  ) throws(APIError) -> SimulatedAPIResponse {
    let files = try fileTree(ofContainer: name, on: &node, at: now)
    let resolved = try resolveArchivePath(path, in: files, containerName: name)
    var archive = TarArchive()
    let source = resolved.entry.isLink ? resolved.path : files.realPath(resolved.path) ?? resolved.path
    try archive.addRecursively(source, in: files, as: resolved.name == "/" ? "." : resolved.name)
    try emitEvent("archive-path", forContainer: name, on: &node, at: now)
    let headers = [HTTPHeader("Content-Type", "application/x-tar"), resolved.header]
    return SimulatedAPIResponse(status: 200, headers: headers, body: DatePlaceholderBuffer(archive.bytes))
  }

  /// Returns a response with a container's whole file system as a tar archive, for `docker export`.
  static func exportContainer(
    _ name: String, on node: inout SwarmNode, at now: Instant
  ) throws(APIError) -> SimulatedAPIResponse {
    let files = try fileTree(ofContainer: name, on: &node, at: now)
    var archive = TarArchive()
    for child in (try? files.listDirectory("/")) ?? [] {
      try archive.addRecursively("/" + child, in: files, as: child)
    }
    try emitEvent("export", forContainer: name, on: &node, at: now)
    return SimulatedAPIResponse(
      status: 200, headers: [HTTPHeader("Content-Type", "application/octet-stream")],
      body: DatePlaceholderBuffer(archive.bytes))
  }

  /// Unpacks an archive into a directory of a container.
  ///
  /// Files keep the archive's owners, unless `ownedByContainerUser` is set and the container names a user.
  static func extractArchive(
    _ bytes: [UInt8], intoContainer name: String, path: String, ownedByContainerUser: Bool, on node: inout SwarmNode,
    at now: Instant
  ) throws(APIError) -> SimulatedAPIResponse {
    let files = try fileTree(ofContainer: name, on: &node, at: now)
    let resolved = try resolveArchivePath(path, in: files, containerName: name)
    if files.entry(resolved.path)?.isDirectory != true {
      throw APIError(.invalidParameter, "extraction point is not a directory")
    }
    try checkWritable(files.realPath(resolved.path) ?? resolved.path, inContainer: name, on: node)
    let archive: TarArchive
    do { archive = try TarArchive.decompressAndParse(bytes).archive } catch {
      throw APIError(.system, (error == .truncated ? "" : "Error processing tar file(exit status 1): ") + error.message)
    }
    let root = files.realPath(resolved.path) ?? resolved.path
    let owner = try node.mutateEngineThrowingAPIError(at: now) { engine, _ throws(EngineError) in
      ownedByContainerUser ? try engine.configuredUser(of: .typed(name), at: now) : nil
    }
    let refusal = node.mutateEngineAndDeliverEvents(at: now) { engine, _ in
      unpackArchiveReturningError(archive, toPath: root, owner: owner, inContainer: name, engine: &engine, at: now)
    }
    if let refusal { throw refusal }
    try emitEvent("extract-to-dir", forContainer: name, on: &node, at: now)
    return .emptyResponse()
  }

  /// Throws if the path is in a read-only mount or a read-only root file system.
  ///
  /// Source: moby/moby `daemon/archive_unix.go` (`containerExtractToDir`).
  private static func checkWritable(_ path: String, inContainer name: String, on node: SwarmNode) throws(APIError) {
    let container = try rethrowingAsAPIError { () throws(EngineError) in try node.engine.container(.typed(name)) }
    let mount = container.mounts.filter { path == $0.target || path.hasPrefix($0.target + "/") }.max {
      $0.target.count < $1.target.count
    }
    if let mount {
      if mount.isReadOnly { throw APIError(.invalidParameter, "mounted volume is marked read-only") }
    } else if container.host.value.isReadOnly {
      throw APIError(.invalidParameter, "container rootfs is marked read-only")
    }
  }

  private static func emitEvent(
    _ action: String, forContainer name: String, on node: inout SwarmNode, at now: Instant
  ) throws(APIError) {
    let id = try rethrowingAsAPIError { () throws(EngineError) in try node.engine.container(.typed(name)).id }
    node.mutateEngine(at: now) { $0.emitEvent(action, of: id, at: now, into: &$1) }
  }

  private static func unpackArchiveReturningError(
    _ archive: TarArchive, toPath root: String, owner: UserIdentity?, inContainer name: String, engine: inout Engine,
    at now: Instant
  ) -> APIError? {
    do {
      try engine.modifyContainerFiles(of: .typed(name), at: now) { files throws(FileError) in
        for var item in archive.items {
          if let owner {
            item.user = UInt32(clamping: owner.userID)
            item.group = UInt32(clamping: owner.groupID)
          }
          try files.extract(item, under: root, keepingOwner: true, at: now)
        }
      }
      return nil
    } catch let error as FileError {
      return APIError(.system, "Error processing tar file(exit status 1): \(error.message)")
    } catch {
      return APIError(.system, "\(error)")
    }
  }

  private static func fileTree(
    ofContainer name: String, on node: inout SwarmNode, at now: Instant
  ) throws(APIError) -> FileTree {
    try node.mutateEngineThrowingAPIError(at: now) { engine, _ throws(EngineError) in
      try engine.files(of: .typed(name), at: now)
    }
  }

  private static func resolveArchivePath(
    _ path: String, in files: FileTree, containerName container: String
  ) throws(APIError) -> ResolvedContainerPath {
    let absolute = FileTree.normalizedPath("/" + path)
    // A trailing `/` or `/.` follows a symlink to its directory; with `/.`, the directory is named `.`.
    let isInside = path == "." || path.hasSuffix("/.")
    let follows = isInside || path.hasSuffix("/")
    guard let entry = follows ? files.entry(absolute) : files.entryWithoutFollowingLink(absolute) else {
      throw APIError(.notFound, "Could not find the file \(path) in container \(container)")
    }
    let name = isInside && absolute != "/" ? "." : absolute.split(separator: "/").last.map(String.init) ?? "/"
    guard case .link(let target) = entry.content else {
      return ResolvedContainerPath(path: absolute, name: name, entry: entry)
    }
    // A symlink's target is reported fully resolved.
    let folder = "/" + absolute.split(separator: "/").dropLast().joined(separator: "/")
    let end = files.realPath(absolute) ?? FileTree.absolutePath(target, from: folder)
    return ResolvedContainerPath(path: absolute, name: name, entry: entry, target: end)
  }
}

/// A path inside a container that a `docker cp` request names, together with the file found there.
private struct ResolvedContainerPath {
  let path: String
  let name: String
  let entry: FileEntry
  var target = ""

  /// The `X-Docker-Container-Path-Stat` header, which holds the path's metadata as Base64-encoded JSON. Its `mode`
  /// field uses Go's file type bits.
  var header: HTTPHeader {
    var writer = JSONWriter()
    var mode = Int64(entry.mode)
    if entry.isDirectory { mode |= 1 << 31 }
    if entry.isLink { mode |= 1 << 27 }
    writer.object { writer in
      writer.field("name", name)
      writer.field("size", entry.size)
      writer.field("mode", mode)
      writer.field("mtime", VirtualTimeEpoch.fixed.date(at: entry.modified).rfc3339)
      writer.field("linkTarget", target)
    }
    return HTTPHeader("X-Docker-Container-Path-Stat", Base64.encode(writer.bytes))
  }
}

extension TarArchive {
  /// Adds a path from a file tree, recursively, under the given name.
  fileprivate mutating func addRecursively(_ path: String, in files: FileTree, as name: String) throws(APIError) {
    guard let entry = files.entryWithoutFollowingLink(path) else { return }
    if entry.isUnloaded { throw APIError(.system, "\(path): \(FileError.unloaded.message)") }
    addEntry(at: name, entry: entry)
    if !entry.isDirectory { return }
    for child in (try? files.listDirectory(path)) ?? [] {
      try addRecursively(path == "/" ? "/" + child : "\(path)/\(child)", in: files, as: "\(name)/\(child)")
    }
  }
}
