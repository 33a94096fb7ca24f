import EngineTypes
import SimBase

/// Reads which images a build, load, import or commit has made, from the JSON lines of its response.
///
/// Source: moby/moby `pkg/jsonmessage`, `daemon/internal/image/tarexport/load.go`.
struct MadeImageFinder {
  private var names: [String]
  private var ids: [String] = []
  /// The ID of a build's latest stage, or of an import or commit.
  private var lastID: String?
  private var hasFailed: Bool = false
  private var lines: LineSplitter = LineSplitter()

  init(requestedNames: [String]) { names = requestedNames }

  /// The images' names, and the IDs of those that have none.
  var images: [String] {
    if hasFailed { return [] }
    return names + ids + (names.isEmpty ? [lastID].compactMap(\.self) : [])
  }

  mutating func read(_ bytes: [UInt8]) {
    for message in lines.split(bytes).compactMap({ try? JSON.parse($0) }) {
      if !message["errorDetail"].isNull { hasFailed = true }
      let text = (message["stream"].string ?? "").trimmed()
      if let name = text.wholeMatch(of: /Loaded image: (\S+)/)?.1 { names.append(String(name)) }
      if let id = text.wholeMatch(of: /Loaded image ID: (\S+)/)?.1 { ids.append(String(id)) }
      // Podman leaves the algorithm out of a commit's ID.
      let committed = message["Id"].string.map { "sha256:" + $0.trimmingPrefix("sha256:") }
      // A quiet build prints only the ID.
      let values = [message["aux"]["ID"].string, committed, message["status"].string, text]
      lastID = values.compactMap(\.self).first { $0.wholeMatch(of: /sha256:[0-9a-f]{64}/) != nil } ?? lastID
    }
  }
}

/// Cuts a stream of bytes into lines.
struct LineSplitter {
  private var unfinished: [UInt8] = []

  /// Returns the lines that these bytes complete, without their line feeds.
  mutating func split(_ bytes: [UInt8]) -> [[UInt8]] {
    var lines = (unfinished + bytes).split(separator: 0x0A, omittingEmptySubsequences: false).map(Array.init)
    unfinished = lines.removeLast()
    return lines
  }
}
