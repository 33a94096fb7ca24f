import Archives
import Crypto
import EngineTypes
import SimBase

/// A build context as a tar archive, with the path of the Dockerfile in it.
///
/// Source: docker/cli `cli/command/image/build/context.go`.
struct BuildContextArchive {
  let bytes: [UInt8]
  let dockerfile: String

  /// Creates the build context from standard input, which holds either a tar archive or a single Dockerfile.
  init(standardInputOf session: CLISession, dockerfile named: String) throws(CLIError) {
    if named == "-" { throw CLIError("invalid argument: can't use stdin for both build context and dockerfile") }
    let input = try session.host.readAllInput(as: .archive)
    dockerfile = named.isEmpty ? "Dockerfile" : named
    if CompressionFormat(of: input) != nil || input.count >= 512 && TarArchive(input) != nil {
      bytes = input
      return
    }
    guard named.isEmpty else {
      throw CLIError(
        "unable to prepare context from STDIN: ambiguous Dockerfile source: both stdin and flag correspond to Dockerfiles"
      )
    }
    var archive = TarArchive()
    archive.add(TarArchive.Item(path: dockerfile, kind: .file(input), mode: 0o600))
    bytes = archive.bytes
  }

  /// Packs a directory, applying `.dockerignore`. The Dockerfile may be inside it, outside it, or standard input (`-`).
  /// `inlineText` takes its place.
  init(folder: String, dockerfile named: String, inlineText: String?, in session: CLISession) throws(CLIError) {
    let host = session.host
    let root = cleanPath(host.absolutePath(folder))
    guard host.isFolder(root) else { throw CLIError("unable to prepare context: path \(folder.goQuoted) not found") }
    let file = try Self.resolvePath(ofDockerfile: inlineText == nil ? named : "-", contextRoot: root, host: host)
    let rules = try Self.readIgnoreRules(in: root, host: host)
    var names = host.listDirectory(root)
    var archive = TarArchive()
    if file.hasPrefix(root + "/") {
      dockerfile = String(file.dropFirst(root.count + 1))
    } else {
      // An outside Dockerfile gets a unique name and is added to `.dockerignore`, so that no `COPY` sees it.
      let text: [UInt8] =
        if let inlineText {
          Array(inlineText.utf8)
        } else if file == "-" {
          try host.readAllInput(as: .text)
        } else {
          try host.readFileOrThrowCLIError(at: file)
        }
      dockerfile = ".dockerfile." + SHA256.hexDigest(root).prefix(20)
      let extended = Array("\(rules ?? ".dockerignore")\n\(dockerfile)\n".utf8)
      archive.add(TarArchive.Item(path: dockerfile, kind: .file(text), mode: 0o600))
      archive.add(TarArchive.Item(path: ".dockerignore", kind: .file(extended), mode: 0o600))
      names.removeAll { $0 == ".dockerignore" }
    }
    // The engine needs both files, and leaves them out itself where they are ignored.
    let ignored = rules.map { DockerIgnoreFile($0) }
    let kept = [dockerfile, ".dockerignore"]
    for name in names {
      try archive.addBuildContextPath(name, under: root, excluding: ignored, alwaysIncluding: kept, from: host)
    }
    bytes = archive.bytes
  }

  /// Packs a directory that needs no Dockerfile, applying its `.dockerignore`.
  static func files(in folder: String, of session: CLISession) throws(CLIError) -> TarArchive {
    let host = session.host
    let root = cleanPath(host.absolutePath(folder))
    guard host.isFolder(root) else { throw CLIError("unable to prepare context: path \(folder.goQuoted) not found") }
    let ignored = try readIgnoreRules(in: root, host: host).map(DockerIgnoreFile.init)
    var archive = TarArchive()
    for name in host.listDirectory(root) {
      try archive.addBuildContextPath(name, under: root, excluding: ignored, alwaysIncluding: [], from: host)
    }
    return archive
  }

  private static func readIgnoreRules(in root: String, host: any CLIHost) throws(CLIError) -> String? {
    guard let bytes = try? host.readFile(root + "/.dockerignore", as: .text) else { return nil }
    if bytes.contains(0) { throw CLIError(root + "/" + DockerIgnoreFile.utf16Refusal) }
    return String(configFile: bytes)
  }

  private static func resolvePath(ofDockerfile named: String, contextRoot root: String, host: any CLIHost)
    throws(CLIError)
    -> String
  {
    if named == "-" { return named }
    var paths = [named.isEmpty ? root + "/Dockerfile" : cleanPath(host.absolutePath(named))]
    // As buildx does, which also takes the lower-case name for a file that Compose or `--file` has named.
    if paths[0].hasSuffix("/Dockerfile") { paths.append(paths[0].dropLast("Dockerfile".count) + "dockerfile") }
    if let path = paths.first(where: host.fileExists) { return path }
    throw CLIError(
      "unable to prepare context: unable to evaluate symlinks in Dockerfile path: lstat \(paths[0]): no such file or directory"
    )
  }
}

extension TarArchive {
  /// Adds a path of the build context recursively, skipping what `.dockerignore` excludes.
  fileprivate mutating func addBuildContextPath(
    _ path: String, under root: String, excluding ignored: DockerIgnoreFile?, alwaysIncluding requiredPaths: [String],
    from host: any CLIHost
  ) throws(CLIError) {
    let full = root + "/" + path
    let isOut = (ignored?.excludes(path) ?? false) && !requiredPaths.contains(path)
    if let target = host.linkTarget(full), !requiredPaths.contains(where: { ($0 + "/").hasPrefix(path + "/") }) {
      if !isOut { add(Item(path: path, kind: .link(target), mode: 0o777)) }
      return
    }
    guard host.isFolder(full) else {
      // Docker leaves out sockets too. A lab's file systems have no pipes or devices.
      if !isOut, !host.isSpecialFile(full) { try addLocalPath(full, as: path, from: host) }
      return
    }
    // `!` patterns may re-include files below an ignored directory.
    if isOut, !(ignored?.hasExceptions ?? false), !requiredPaths.contains(where: { $0.hasPrefix(path + "/") }) {
      return
    }
    if !isOut { add(Item(path: path, kind: .directory, mode: host.fileMode(full) ?? 0o755)) }
    for name in host.listDirectory(full) {
      try addBuildContextPath(
        path + "/" + name, under: root, excluding: ignored, alwaysIncluding: requiredPaths, from: host)
    }
  }
}
