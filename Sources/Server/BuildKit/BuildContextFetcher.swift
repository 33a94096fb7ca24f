import Archives
import Builder
import Shell
import SimBase

/// Fetches a build's inputs from the client: first the Dockerfile, then the files and secrets that it refers to.
///
/// Source: moby/buildkit `frontend/dockerui/config.go` (`ReadEntrypoint`, `MainContext`).
final class BuildContextFetcher {
  let session: BuildKitSession
  private(set) var order: BuildKitRequest
  private let request: BuildRequest
  private let progress: BuildProgress
  /// Whether to fetch the whole context, rather than only the paths that the Dockerfile names.
  private let wantsAll: Bool
  /// The content of `Dockerfile.dockerignore`, which takes precedence over the context's `.dockerignore`.
  private var ownIgnoreFile: [UInt8]?

  init(_ request: BuildRequest, _ session: BuildKitSession, _ progress: BuildProgress, wantsAll: Bool) {
    self.request = request
    self.session = session
    self.progress = progress
    self.wantsAll = wantsAll
    order = request.order
  }

  func fetchBuildInputs(then done: @escaping (BuildKitRequest) -> Void) {
    if let path = request.upload {
      progress.report(.step("[internal] load remote build context"))
      return session.fetchUpload(path) { [self] files in
        order.folders[BuildKitRequest.context] = files
        processDockerfile(files.fileContent(request.filename), then: done)
      }
    }
    progress.report(.step("[internal] load build definition from \(request.filename)"))
    let ignoreName = request.filename + ".dockerignore"
    session.fetchFolder("dockerfile", only: [request.filename, ignoreName]) { [self] files in
      ownIgnoreFile = files.fileContent(ignoreName)
      progress.report(.progress("transferring dockerfile:", current: session.receivedBytes))
      processDockerfile(files.fileContent(request.filename), then: done)
    }
  }

  private func processDockerfile(_ dockerfile: [UInt8]?, then done: @escaping (BuildKitRequest) -> Void) {
    progress.report(.done())
    guard let dockerfile else {
      return session.fail(
        BuildKitError("failed to read dockerfile: open \(request.filename): no such file or directory"))
    }
    order.dockerfile = Dockerfile.decodeText(of: dockerfile)
    order.isPartial = !wantsAll && request.upload == nil
    do throws(BuildKitError) {
      let graph = try BuildStageGraph(order)
      var paths = graph.paths
      if wantsAll { paths[BuildKitRequest.context] = ["."] }
      fetchRemainingInputs(paths, graph.secrets[...], then: done)
    } catch {
      session.fail(error)
    }
  }

  private func fetchRemainingInputs(
    _ paths: SortedMap<String, [String]>, _ secrets: ArraySlice<String>, then done: @escaping (BuildKitRequest) -> Void
  ) {
    if let (name, wanted) = paths.first(where: { !order.folders.contains($0.key) }) {
      return fetchPaths(wanted, of: name) { [self] in fetchRemainingInputs(paths, secrets, then: done) }
    }
    guard let id = secrets.first else {
      done(order)
      return order.folders.removeAll()
    }
    session.fetchSecret(id) { [self] secret in
      order.secrets[id] = secret
      fetchRemainingInputs(paths, secrets.dropFirst(), then: done)
    }
  }

  private func fetchPaths(_ wanted: [String], of folder: String, then resume: @escaping () -> Void) {
    let paths = wanted.map(normalizeRelativePath)
    // A path with variables or quotes is resolved only during the build, so it needs the whole folder.
    let isAll = paths.contains { path in path.isEmpty || path.includes("**") || path.contains { "$'\"\\".contains($0) }
    }
    session.fetchFolder(folder, only: [".dockerignore"]) { [self] files in
      let isContext = folder == BuildKitRequest.context
      let ignoreFile = (isContext ? ownIgnoreFile : nil) ?? files.fileContent(".dockerignore") ?? []
      if isContext { order.ignoreFileBytes = ignoreFile.count }
      session.fetchFolder(
        folder, only: isAll ? [] : paths, without: BuildContextFetcher.parseIgnorePatterns(in: ignoreFile)
      ) {
        [self] files in
        order.folders[folder] = files
        resume()
      }
    }
  }

  /// Parses a `.dockerignore` into patterns. They are sent to the client, so that it never opens an ignored file, which
  /// may be unreadable.
  private static func parseIgnorePatterns(in file: [UInt8]) -> [String] {
    DecodedTextFile(file).lines.map(\.text).filter { $0.first != "#" }.compactMap { line in
      let sign = line.trimmed().hasPrefix("!") ? "!" : ""
      let pattern = normalizeRelativePath(line.trimmed().dropFirst(sign.count).trimmed())
      return pattern.isEmpty ? nil : sign + pattern
    }
  }
}

/// Normalises a relative path by removing `.`, `..` and redundant slashes.
private func normalizeRelativePath(_ path: String) -> String { String(FileTree.normalizedPath("/" + path).dropFirst()) }

extension TarArchive {
  /// Returns a file's content, following symbolic links.
  fileprivate func fileContent(_ path: String, hops: Int = 8) -> [UInt8]? {
    switch items.last(where: { normalizeRelativePath($0.path) == normalizeRelativePath(path) })?.kind {
    case .file(let bytes): bytes
    case .link(let goal) where hops > 0: fileContent(goal.hasPrefix("/") ? goal : path + "/../" + goal, hops: hops - 1)
    default: nil
    }
  }
}
