import EngineTypes
import OSSupport
import SimBase

extension ScenarioReader {
  private static let maximumAssetCount = 1_000

  /// Adds set-up commands that write the scenario's assets on their hosts.
  func readAssets(into lesson: inout ImportedLesson) {
    let assets = index["details"]["assets"]
    if assets.isNull { return }
    guard let hosts = assets.fields, hosts.allSatisfy({ $0.value.array != nil }) else {
      return lesson.addNotice("the assets are left out: they must be a list for each host", at: indexName)
    }
    guard let paths = listAssets() else {
      return lesson.addNotice("the assets are left out: there are more than \(Self.maximumAssetCount)", at: indexName)
    }
    for host in hosts {
      let node = host.key.hasPrefix("host") ? Int(host.key.dropFirst(4)) ?? 1 : 1
      for asset in host.value.array ?? [] {
        let name = asset["file"].string ?? ""
        let pattern = PathPattern(name == "*" ? "**" : name)
        let matches = PathPattern.containsGlobCharacters(name) ? paths.filter(pattern.matches) : [name]
        if matches.isEmpty { lesson.addNotice("no asset matches \(name)", at: indexName) }
        for path in matches where lesson.excess == nil {
          addAsset(at: path, settings: asset, node: node, to: &lesson)
        }
      }
    }
  }

  private func addAsset(at path: String, settings: JSON, node: Int, to lesson: inout ImportedLesson) {
    let origin = "assets/" + path
    guard let text = readText(at: origin, for: &lesson) else { return }
    let target = settings["target"].string ?? "~"
    let directory = target.hasPrefix("/") ? target : "/root/" + target.drop { $0 == "~" }
    let destination = "/" + "\(directory)/\(path)".split(separator: "/").joined(separator: "/")
    lesson.addCommand(
      ShellSnippet.writeCommand(text: text, path: destination), node: node, role: .setup, origin: origin)
    guard let mode = settings["chmod"].string else { return }
    let script = "chmod \(ShellSnippet.quoted(mode)) \(ShellSnippet.quoted(destination))"
    lesson.addCommand(script, node: node, role: .setup, origin: origin)
  }

  /// Returns the paths of the files below `assets`, or nil if there are too many.
  private func listAssets() -> [String]? {
    var files: [String] = []
    var pending = [""]
    var visited: Set<String> = []
    while let path = pending.popLast() {
      if files.count + pending.count > Self.maximumAssetCount { return nil }
      guard let resolved = try? folder.resolve("assets/" + path), Files.isFolder(resolved) else {
        if !path.isEmpty { files.append(path) }
        continue
      }
      // A symbolic link can lead back to a folder above it.
      guard visited.insert(resolved).inserted else { continue }
      pending += Files.allEntryNames(in: resolved).sorted().map { path.isEmpty ? $0 : path + "/" + $0 }
    }
    return files.sorted()
  }
}
