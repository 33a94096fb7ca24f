import Archives
import Builder
import EngineTypes
import Shell
import SimBase

/// Fetches a build's inputs from the client: first the Dockerfile, then the files and secrets that it refers to.
///
/// Source: moby/buildkit `frontend/dockerui/config.go` (`ReadEntrypoint`, `MainContext`).
final class BuildContextFetcher {
  let session: BuildKitSession
  private(set) var order: BuildKitRequest
  /// Called with the images that the Dockerfile needs. The other inputs are fetched when it calls `resume`.
  var onBaseImages: ([ImageReference], _ resume: @escaping () -> Void) -> Void = { $1() }
  let request: BuildRequest
  private let progress: BuildProgressReporter
  /// Whether to fetch the whole context, rather than only the paths that the Dockerfile names.
  private let wantsAll: Bool
  /// The content of `Dockerfile.dockerignore`, which takes precedence over the context's `.dockerignore`.
  private var ownIgnoreFile: [UInt8]?

  init(_ request: BuildRequest, _ session: BuildKitSession, _ progress: BuildProgressReporter, wantsAll: Bool) {
    self.request = request
    self.session = session
    self.progress = progress
    self.wantsAll = wantsAll
    order = request.order
  }

  func fetchBuildInputs(then done: @escaping (BuildKitRequest) -> Void) {
    if let path = request.upload {
      progress.report(.step("[internal] load remote build context"))
      return session.fetchUploadedContextArchive(path) { [self] files in
        order.folders[BuildKitRequest.context] = files
        fetchInputsNamedInDockerfile(files.fileContent(at: request.filename), then: done)
      }
    }
    progress.report(.step("[internal] load build definition from \(request.filename)"))
    let ignoreName = request.filename + ".dockerignore"
    session.fetchFolder(named: "dockerfile", including: [request.filename, ignoreName]) { [self] files in
      ownIgnoreFile = files.fileContent(at: ignoreName)
      progress.report(.progress("transferring dockerfile:", current: session.receivedBytes))
      fetchInputsNamedInDockerfile(files.fileContent(at: request.filename), then: done)
    }
  }

  private func fetchInputsNamedInDockerfile(
    _ dockerfile: [UInt8]?, then completion: @escaping (BuildKitRequest) -> Void
  ) {
    progress.report(.done())
    guard let dockerfile else {
      return session.fail(
        BuildKitError("failed to read dockerfile: open \(request.filename): no such file or directory"))
    }
    order.dockerfile = String(configFile: dockerfile)
    order.isPartial = !wantsAll && request.upload == nil
    do throws(BuildKitError) {
      let graph = try BuildStageGraph(order)
      var paths = graph.paths
      if wantsAll { paths[BuildKitRequest.context] = ["."] }
      onBaseImages(graph.images.map(\.reference)) { [self] in
        fetchRemainingInputs(paths: paths, secrets: graph.secrets[...], then: completion)
      }
    } catch {
      session.fail(error)
    }
  }

  private func fetchRemainingInputs(
    paths: SortedMap<String, [String]>, secrets: ArraySlice<String>,
    then completion: @escaping (BuildKitRequest) -> Void
  ) {
    if let (name, wanted) = paths.first(where: { !order.folders.contains($0.key) }) {
      return fetchPaths(wanted, of: name) { [self] in
        fetchRemainingInputs(paths: paths, secrets: secrets, then: completion)
      }
    }
    guard let id = secrets.first else {
      completion(order)
      return order.folders.removeAll()
    }
    session.fetchSecret(id) { [self] secret in
      order.secrets[id] = secret
      fetchRemainingInputs(paths: paths, secrets: secrets.dropFirst(), then: completion)
    }
  }

  private func fetchPaths(_ requestedPaths: [String], of folder: String, then completion: @escaping () -> Void) {
    let paths = requestedPaths.map(normalizeRelativePath)
    // A path with variables or quotes is resolved only during the build, so it needs the whole folder.
    let isAll = paths.contains { path in path.isEmpty || path.includes("**") || path.contains { "$'\"\\".contains($0) }
    }
    session.fetchFolder(named: folder, including: [".dockerignore"]) { [self] files in
      let isContext = folder == BuildKitRequest.context
      let ignoreFile = (isContext ? ownIgnoreFile : nil) ?? files.fileContent(at: ".dockerignore") ?? []
      if ignoreFile.contains(0) { return session.fail(BuildKitError(DockerIgnoreFile.utf16Refusal)) }
      if isContext { order.ignoreFileBytes = ignoreFile.count }
      session.fetchFolder(
        named: folder, including: isAll ? [] : paths, excluding: BuildContextFetcher.parseIgnorePatterns(in: ignoreFile)
      ) {
        [self] files in
        order.folders[folder] = files
        completion()
      }
    }
  }

  /// Parses a `.dockerignore` into patterns. They are sent to the client, so that it never opens an ignored file, which
  /// may be unreadable.
  private static func parseIgnorePatterns(in file: [UInt8]) -> [String] {
    String(configFile: file).textLines.filter { $0.first != "#" }.compactMap { line in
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
  fileprivate func fileContent(at path: String, maxSymlinkHops hops: Int = 8) -> [UInt8]? {
    switch items.last(where: { normalizeRelativePath($0.path) == normalizeRelativePath(path) })?.kind {
    case .file(let bytes): bytes
    case .link(let goal) where hops > 0:
      fileContent(at: goal.hasPrefix("/") ? goal : path + "/../" + goal, maxSymlinkHops: hops - 1)
    default: nil
    }
  }
}
