import Builder
import Crypto
import Engine
import Shell
import SimBase
import Workloads

/// A stage of a build in BuildKit's manner, as far as it has come.
struct SolveStage: Sendable {
  /// Its settings.
  var change: ImageChange
  /// A digest of all that its files were made from. Settings that no step looks at are not in it.
  private(set) var key: String
  private let base: Image
  private var layers: [Image.Layer]
  private var history: [Image.HistoryEntry]
  /// When its last layer was made. Settings are dated alike, so a build out of the cache has the ID of the one before.
  private var changedAt: Instant

  /// A stage on top of an image whose layers have their files.
  init(on base: Image) {
    (self.base, layers, history, changedAt) = (base, base.layers, base.history, base.created)
    key = layers.map(\.digest).joined()
    change = ImageChange(base.config)
    change.author = base.author
    if change.variables["PATH"] == nil { change.config.env.append(BuildOperation.usualPath) }
  }

  var files: FileTree { FileTree(layers) }

  /// Its files, and at these paths what its compilers would have made.
  func files(with paths: [String]) -> FileTree {
    var files = files
    BuildProducts(of: layers == base.layers && !base.isOwn && !hasRun ? base : image)?.add(
      paths, to: &files, at: changedAt)
    return files
  }

  private var hasRun: Bool { history.dropFirst(base.history.count).contains { $0.createdBy.hasPrefix("RUN") } }

  /// The key that it has after a step which is made from these.
  func key(after facts: [String]) -> String { SHA256.hex(([key] + facts).joined(separator: "\0")) }

  /// Notes a step that changes settings.
  mutating func note(_ text: String, isEmpty: Bool = true) {
    history.append(.init(created: changedAt, createdBy: text, comment: "buildkit.dockerfile.v0", isEmpty: isEmpty))
  }

  /// Notes a step that may have changed files.
  mutating func add(_ layer: Image.Layer, key: String, _ text: String, madeAt instant: Instant) {
    // A step that is done anew may have another result, and those after it must see that.
    (self.key, changedAt) = (key + layer.digest, instant)
    if !layer.isEmpty { layers.append(layer) }
    note(text, isEmpty: layer.isEmpty)
  }

  /// The image that it is by now.
  var image: Image {
    Image(
      persona: base.persona, tag: base.personaTag, config: change.config, layers: layers, history: history,
      author: change.author, dockerVersion: "", created: changedAt
    ).sealed()
  }
}
