import Applications
import EngineTypes
import ImageCatalog
import ServiceReading
import Shell
import SimBase
import SimServers
import SimSockets
import SwarmModel
import Workloads

/// The rules for mounts, secrets and configs. The plan does not know the files of an image.
extension SettingJudge {
  /// The folders in which images usually keep their programs, settings and content.
  private static let imageFolders: [String] = [
    "/app", "/bin", "/etc", "/home", "/lib", "/lib64", "/opt", "/sbin", "/usr", "/var/lib", "/var/www", "/www",
  ]
  /// The folders whose subfolders a program may expect, although it keeps nothing there.
  private static let scratchFolders: [String] = ["/var/cache", "/var/log"]
  private static let programFolders: [String] = ["/bin", "/sbin", "/usr/bin", "/usr/sbin", "/usr/local/bin"]
  private static let clockFiles: [String] = ["/etc/localtime", "/etc/timezone"]

  /// Whether the image or the command probably has something at the path `key`, or below it.
  private var isPathInUse: Bool {
    let path = cleanPath(key)
    if Self.clockFiles.contains(path) { return false }
    if Self.scratchFolders.contains(path) || isPathOfProgram { return true }
    let words = (container.command + container.args).flatMap { $0.split { " \t\n;&|<>=\"'".contains($0) } }
    let named = [container.dir] + words.map(String.init)
    return Self.imageFolders.contains { path.isWithin(folder: $0) || $0.isWithin(folder: path) }
      || path != "/tmp" && named.contains { $0.isWithin(folder: path) }
  }

  private var isPathOfProgram: Bool {
    Self.programFolders.contains(where: key.isWithin) || key.contains(/entrypoint(\.sh)?$/)
  }

  private var isPathOfFile: Bool { key.contains(/[^\/]\.\w+$/) && !key.hasSuffix(".d") }

  func judgeNewMount() -> Outcome {
    guard let mount = container.mounts.first(where: { $0.target == key }) else { return .known }
    let outer = container.mounts.first { $0.readOnly && $0.target != key && key.isWithin(folder: $0.target) }
    if let outer { return ask("the read-only mount at \(outer.target) contains \(key)", check: listCheck) }
    if !isPathInUse { return .known }
    // A new volume starts as a copy of the image's folder.
    let keepsContent = mount.kind == .volume && mount.volumeOptions?.noCopy != true && !mount.readOnly && !isPathOfFile
    if keepsContent, !isPathOfProgram, !key.isWithin(folder: "/etc") { return .minor }
    return deciding("works when a mount hides what its image has at \(key)", check: listCheck)
  }

  func judgeNewFile() -> Outcome {
    if key.hasPrefix("/"), isPathOfProgram { return deciding("starts with another file at \(key)", check: listCheck) }
    if !key.hasPrefix("/") || !isPathInUse || isPathOfFile { return .minor }
    return ask("the image of \(name) has no folder at \(key)", check: listCheck)
  }

  /// Another secret or config at the same path changes a call if it holds a store's login, or another port of a service.
  func judgeFileContent() -> Outcome {
    guard let oldName = change.old?.raw, let newName = change.new?.raw else { return .minor }
    let variable = container.variables.first { [key, "/run/secrets/" + key].contains($0.value) }?.key
    if let variable, description.role == .database,
      SettingName(variable.replacing("_FILE", with: "")).suggestsCredential
    {
      return deciding("accepts the login in its new \(variable), although its data keeps the old password")
    }
    if let error = newErrorOfGuessedProxy { return deciding("starts with its new \(key), despite `\(error)`") }
    let known = NamedAddress.all(in: configText(oldName))
    for call in NamedAddress.all(in: configText(newName))
    where others.hasService(at: call.host) {
      guard let port = call.port, !known.contains(call), known.contains(where: { $0.host == call.host }) else {
        continue
      }
      return ask("\(call.host) listens on port \(port), which \(name) now calls")
    }
    return .minor
  }

  /// Why the proxy that a namesake is taken for would refuse the new file, unlike the old one. In the copy, a guess stops
  /// no task.
  var newErrorOfGuessedProxy: String? {
    let errors = [change.old, change.new].map { errorOfGuessedProxy(with: configText($0?.raw ?? "")) }
    return errors[0] == nil ? errors[1] : nil
  }

  private func errorOfGuessedProxy(with text: String) -> String? {
    guard !text.isEmpty, let reference = try? ImageReference(container.image),
      let profile = ImageCatalog.profile(for: reference), profile.match == .namesake
    else { return nil }
    let original = ImagePersonaLibrary().persona(named: profile.name, tag: reference.tag)
    let files = original.initialFileTree()
    let folder = FileTree.parentDirectory(of: key)
    let environment = ProgramEnvironment(
      hostname: name, addresses: [], arguments: container.command + container.args, environment: container.env,
      read: { $0 == key ? Array(text.utf8) : try? files.read($0) },
      list: { $0 == folder ? [String(key.dropFirst(folder.count + 1))] : try? files.listDirectory($0) })
    return original.proxyKind?.parseConfig(in: environment, assumesValidClients: true)?.error?.trimmed()
  }

  func judgeFilePermission() -> Outcome {
    let files = container.secrets.compactMap(\.file) + container.configs.compactMap(\.file)
    let hadFile = (old.task.container?.secrets.map(\.file) ?? []) + (old.task.container?.configs.map(\.file) ?? [])
    guard let file = files.first(where: { $0.name == key }), file.mode & 0o004 == 0 else { return .known }
    return hadFile.contains { $0?.name == key } ? deciding("can still read \(key)", check: idCheck) : .minor
  }
}
