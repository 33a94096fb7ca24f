import Engine
import EngineTypes
import SimBase

/// Sorts a container's secrets and configs into those that can be copied into its layer, and those that must be mounted.
///
/// The engine copies through a container's mounts, and so would replace a file of a volume or of the user's computer.
struct SecretPlacement {
  private(set) var copied: [SecretOrConfigFile] = []
  /// Each path begins with the target of the mount that it lies in, since the engine mounts shorter paths first.
  private(set) var mounted: [SecretOrConfigFile] = []

  private let engine: RealEngineClient
  private let realID: String
  /// The target of each mount as it was written, by that path with its links resolved.
  private var mountTargets: [String: String] = [:]
  private var resolvedPaths: [String: String] = [:]

  /// Examines a container that the real engine has created. Only that engine knows the links and volumes of its image.
  init(of plan: RealContainerDesiredState, inContainer realID: String, on engine: RealEngineClient) async throws {
    self.engine = engine
    self.realID = realID
    let details = try await engine.requestJSON(method: "GET", target: "/containers/\(realID)/json")
    let onDisk = (details["Mounts"].array ?? []).compactMap { $0["Destination"].string }
    let inMemory = plan.container.mounts.filter { $0.kind == .tmpfs && !$0.isReadOnly }.map(\.target)
    for target in (onDisk + inMemory).map(cleanPath) {
      var resolved = ""
      for name in target.split(separator: "/") { resolved = try await resolve(name, in: resolved) }
      mountTargets[resolved] = target
    }
    for file in plan.files { try await place(file) }
  }

  private mutating func place(_ given: SecretOrConfigFile) async throws {
    var file = given
    file.path = cleanPath("/" + given.path)
    guard !mountTargets.isEmpty, let target = try await pathInMount(of: file.path) else { return copied.append(file) }
    file.path = target
    mounted.removeAll { $0.path == target }
    mounted.append(file)
  }

  /// Returns a path as it is reached through a mount's target, or nil if it stays in the container's layer.
  private mutating func pathInMount(of path: String) async throws -> String? {
    var resolved = ""
    var rest = path.split(separator: "/")[...]
    while let name = rest.popFirst() {
      resolved = try await resolve(name, in: resolved)
      let enclosing = mountTargets.filter { (resolved + "/").hasPrefix($0.key + "/") }
      guard let (root, target) = enclosing.max(by: { $0.key.count < $1.key.count }) else { continue }
      return cleanPath("\(target)\(resolved.dropFirst(root.count))/\(rest.joined(separator: "/"))")
    }
    // To make room for the file, the engine would delete the folder with all that is mounted in it.
    if let inner = mountTargets.filter({ $0.key.hasPrefix(resolved + "/") }).values.min() {
      throw RealEngineError(
        "the target \(path) of a secret or config is a folder, with the mount \(inner): give it the path of a file")
    }
    return nil
  }

  /// Returns the path to which an entry of a folder leads. The folder's own path has no links.
  private mutating func resolve(_ name: Substring, in folder: String) async throws -> String {
    let path = cleanPath("\(folder)/\(name)")
    if let known = resolvedPaths[path] { return known }
    let resolved = try await engine.targetOfLink(at: path, inContainer: realID) ?? path
    resolvedPaths[path] = resolved
    return resolved
  }
}

extension RealEngineClient {
  /// Returns the absolute path at the end of a chain of symbolic links, or nil if `path` is no link.
  fileprivate func targetOfLink(at path: String, inContainer id: String) async throws -> String? {
    let request = EngineRequest("HEAD", "/containers/\(id)/archive?path=" + PercentEncoding.encode(path))
    let answer = try await runOnNewThread { try connection.send(request, timeout: .seconds(120)) }
    if answer.status == 404 { return nil }
    guard let header = answer.header("X-Docker-Container-Path-Stat"), let bytes = Base64.decode(header) else {
      throw RealEngineError(
        "the real engine cannot examine \(path) in the container (status \(answer.status)): check the targets of its "
          + "mounts, secrets and configs")
    }
    let target = try JSON.parse(bytes)["linkTarget"].string ?? ""
    return target.isEmpty ? nil : target
  }
}
