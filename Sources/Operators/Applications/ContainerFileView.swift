import ServiceReading
import SimBase
import SimServers
import SwarmModel

/// The user's files as a service's containers see them, through its image, bind mounts, configs and secrets.
struct ContainerFileView {
  /// Each path in the container, with the user's file or folder behind it. Later entries hide earlier ones. The source
  /// is nil if the experiment has only a placeholder.
  let sources: [(target: String, source: String?)]
  private let copyCount: Int
  private let input: ExperimentInputReader

  init(of service: StackService, built: DockerfileImageSummary?, reading input: ExperimentInputReader) {
    let binds = service.mounts.filter { $0.kind == .bind }.sorted { $0.target < $1.target }.map {
      ($0.target, $0.source.isWithin(folder: service.folder) ? $0.source : nil)
    }
    let copies: [(String, String?)] = (built?.copies ?? []).map { ($0.target, $0.source) }
    sources = copies + binds + service.injectedFiles
    copyCount = copies.count
    self.input = input
  }

  func isCopiedIn(_ path: String) -> Bool {
    !sources.dropFirst(copyCount).contains { path.isWithin(folder: $0.target) }
  }

  func read(_ path: String, atMost limit: Int) -> [UInt8]? {
    for (target, source) in sources.reversed() where path.isWithin(folder: target) {
      guard let source else { return PlaceholderFile.contents }
      if let bytes = input.readFile(source + path.dropFirst(target.count), atMost: limit) { return bytes }
    }
    return nil
  }

  func listFolder(_ folder: String, mergingImageEntries imageNames: [String]) -> [String]? {
    // A mount hides what the image has in that folder.
    var names = Set(isCopiedIn(folder) ? imageNames : [])
    for (target, source) in sources {
      if folder.isWithin(folder: target), let source {
        names.formUnion(input.listFolder(source + folder.dropFirst(target.count)) ?? [])
      } else if target != folder, target.isWithin(folder: folder) {
        names.formUnion(target.dropFirst(folder.count).split(separator: "/").prefix(1).map(String.init))
      }
    }
    return names.isEmpty ? nil : names.sorted()
  }
}
