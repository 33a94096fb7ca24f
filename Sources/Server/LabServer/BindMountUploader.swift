import Archives
import EngineTypes
import LabStore
import OSSupport
import SimBase

/// Uploads the user's real files into the simulation for bind mounts such as `-v ./stack:/stack`.
///
/// Before a request that may read a bind-mounted folder of the user's machine, the folder is scanned. If
/// it has changed, the server uploads it in a request of its own, which is journaled, so a replay does
/// not need the user's files.
/// The laptop's engine merges it with what containers have written (`UploadedFiles`). Nothing is written back.
/// System paths such as `/proc` and `/usr` keep the simulated machine's content.
final class BindMountUploader {
  /// A request that uploads files, and the receiver of its response.
  typealias Upload = (request: EngineRequest, answer: LocalResponseCollector)

  /// For each bind-mount source path, a digest of its files' metadata at the time of the last upload.
  private var uploadedDigests: [String: [UInt8]] = [:]
  private let log: (String) -> Void
  private var folder: LabFolder?
  /// The mount sources whose last upload could not be stored.
  private var refusedSources: Set<String> = []
  private var reportedConflicts: Set<String> = []

  /// The host paths that the user has specified as bind-mount sources in Docker API requests.
  private lazy var named = Set(
    (folder.flatMap { try? JSON.parse(Files.read($0.mountsPath)).array } ?? []).compactMap(\.string))

  private static let systems = [
    "/bin", "/boot", "/dev", "/etc", "/lib", "/lib64", "/proc", "/run", "/sbin", "/sys", "/usr", "/var/lib/docker",
    "/var/log", "/var/run",
  ]

  init(log: @escaping (String) -> Void) { self.log = log }

  /// Returns the file uploads that must be submitted before `request`. The `existingMountSources` closure returns the
  /// bind-mount source paths of the existing containers.
  func uploads(before request: EngineRequest, existingMountSources binds: () -> [String]) -> [Upload] {
    guard BindMountUploader.mayTriggerContainerFileRead(request), request.header(EngineRequest.promptHeader) == nil
    else {
      return []
    }
    let old = hasPrompts ? binds().filter(named.contains) : binds()
    let sources = Set(old + BindMountUploader.bindMountSources(in: request)).filter(
      BindMountUploader.isNonSystemAbsolutePath)
    persistTrustedBindMountPaths(sources)
    return sources.sorted().compactMap(makeUpload)
  }

  /// Associates this uploader with a lab, and marks the source paths of the lab's existing bind mounts as trusted. The
  /// paths are not trusted if a lesson terminal has ever used the lab, because that terminal could have created the
  /// mounts.
  func attachToLab(in folder: LabFolder, existingMountSources binds: [String]) {
    self.folder = folder
    if !hasPrompts { persistTrustedBindMountPaths(Set(binds.filter(BindMountUploader.isNonSystemAbsolutePath))) }
  }

  /// Forgets what was uploaded. Call it after a rewind, since the restored simulation may have other files.
  func clearUploadedDigests() { uploadedDigests = [:] }

  /// Returns those of the present conflicts that were not there at the last call.
  func takeUnreported(of conflicts: [String]) -> [String] {
    defer { reportedConflicts = Set(conflicts) }
    return conflicts.filter { !reportedConflicts.contains($0) }
  }

  /// Whether a lab file or a dashboard terminal has ever sent requests to the lab. Such requests are untrusted, and
  /// they may have created the bind mounts of existing containers. Those mounts are then not trusted either.
  private var hasPrompts: Bool { folder.map { Files.exists($0.progressPath) } ?? false }

  private func persistTrustedBindMountPaths(_ sources: Set<String>) {
    guard let folder, !named.isSuperset(of: sources) else { return }
    named.formUnion(sources)
    do {
      try Files.write(Array(JSON.array(named.map(JSON.string)).text.utf8), to: folder.mountsPath, flushesToDisk: false)
    } catch { log("the list of mounted folders is not stored, so they may stop updating after a restart: \(error)") }
  }

  /// Returns whether a request may cause a container's files to be read.
  private static func mayTriggerContainerFileRead(_ request: EngineRequest) -> Bool {
    let path = request.target.prefix { $0 != "?" }
    if request.method == "GET" { return path.hasSuffix("/archive") }
    if request.method != "POST" { return false }
    return path.hasSuffix("/containers/create") || ["/start", "/restart", "/exec"].contains { path.hasSuffix($0) }
  }

  /// Returns the bind-mount sources in a container-create request.
  private static func bindMountSources(in request: EngineRequest) -> [String] {
    guard request.target.includes("/containers/create"), let body = try? JSON.parse(request.body) else { return [] }
    let host = body["HostConfig"]
    let binds = (host["Binds"].array ?? []).compactMap(\.string).map { String($0.prefix { $0 != ":" }) }
    let mounts = (host["Mounts"].array ?? []).filter { $0["Type"].string == "bind" }.compactMap { $0["Source"].string }
    return binds + mounts
  }

  private static func isNonSystemAbsolutePath(_ path: String) -> Bool {
    path.hasPrefix("/") && path.contains { $0 != "/" && $0 != "." }
      && !systems.contains { path == $0 || path.hasPrefix($0 + "/") }
  }

  /// Returns the upload of a mount source, or nil if the source is unchanged, missing or too large.
  private func makeUpload(of source: String) -> Upload? {
    var reader = BindMountFolderReader()
    guard reader.tryScanWithinLimits(at: source), uploadedDigests[source] != reader.metadataDigest else { return nil }
    uploadedDigests[source] = reader.metadataDigest
    refusedSources.remove(source)
    let answer = LocalResponseCollector()
    answer.changed = { [self] answer in
      guard answer.response.status >= 400 else { return }
      uploadedDigests[source] = nil
      refusedSources.insert(source)
    }
    let path = PercentEncoding.encode(source)
    return (EngineRequest("PUT", "/lab/files?path=\(path)", body: reader.makeTarArchive().bytes), answer)
  }

  /// Returns a sentence for each mount source whose files the lab cannot keep current.
  func outdatedSources(among sources: [String], wasUploaded: (String) -> Bool) -> [String] {
    Set(sources).filter(Self.isNonSystemAbsolutePath).sorted().compactMap { source in
      obstacle(toUploading: source, wasUploaded: wasUploaded(source)).map { "\(source) is not kept current: \($0)" }
    }
  }

  private func obstacle(toUploading source: String, wasUploaded: Bool) -> String? {
    if hasPrompts, !named.contains(source) {
      return wasUploaded ? "a saved lab reads a folder of this computer only after you mount it into a container" : nil
    }
    if refusedSources.contains(source) { return "the lab could not store its files. Free some disk space" }
    var reader = BindMountFolderReader()
    if reader.tryScanWithinLimits(at: source) {
      return reader.unreadablePath.map { "you have no permission to read \($0)" }
    }
    if reader.isFull {
      return
        "it holds more than \(BindMountFolderReader.mostFiles) files or \(BindMountFolderReader.mostBytes >> 20) MiB. "
        + "Move what the lab does not need out of it"
    }
    return wasUploaded ? "it no longer exists. If you have moved it, put a link to it at that path" : nil
  }
}
