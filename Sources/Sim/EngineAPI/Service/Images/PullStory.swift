import Engine
import EngineTypes
import SimBase
import Workloads

/// Produces the progress lines of an image pull, for `docker pull` and for builds.
struct PullStory: Sendable {
  /// The image being pulled.
  let reference: ImageReference
  private let known: ImageID?
  private var layers = Table<String, LayerStory>()
  private var hasBegun = false

  /// Creates a reporter. `known` is the image that had this name before the pull.
  init(_ reference: ImageReference, known: ImageID?) {
    self.reference = reference
    self.known = known
  }

  /// Returns the progress lines for what has changed since the last call.
  mutating func progress(_ state: Pull, at now: Instant) -> [DatedBytes] {
    var lines = opening()
    for (layer, state) in state.progress(at: now) { lines += tell(layer, state) }
    return lines
  }

  /// Returns the remaining lines once the image has been pulled.
  mutating func success(_ image: Image) -> [DatedBytes] {
    arrival(of: image) + [PullStory.outcome(for: reference, isNew: isNew(image))]
  }

  /// Returns whether the pulled image differs from the one that had this name before, if any.
  func isNew(_ image: Image) -> Bool { known != image.id }

  /// Returns the final status line of a pull, whether of one tag or of all.
  static func outcome(for reference: ImageReference, isNew: Bool) -> DatedBytes {
    ProgressLine(
      status: "Status: \(isNew ? "Downloaded newer image" : "Image is up to date") for \(reference.familiar)"
    ).bytes
  }

  /// Returns the lines that precede the final status: the completed layers and the digest.
  mutating func arrival(of image: Image) -> [DatedBytes] {
    var lines = opening()
    // If no layer progress was reported, the image was already present, and Docker lists no layers.
    if !layers.isEmpty { for layer in image.layers { lines += tell(layer, .complete) } }
    lines.append(ProgressLine(status: "Digest: \(image.digest)").bytes)
    return lines
  }

  private mutating func opening() -> [DatedBytes] {
    if hasBegun { return [] }
    hasBegun = true
    let tag = reference.digest ?? reference.tag ?? ""
    return [ProgressLine(status: "Pulling from \(reference.path)", id: tag).bytes]
  }

  private mutating func tell(_ layer: Image.Layer, _ state: Pull.LayerState) -> [DatedBytes] {
    var story = layers[layer.digest] ?? LayerStory(layer)
    let lines = story.tell(state).map(\.bytes)
    layers[layer.digest] = story
    return lines
  }
}

/// Tracks the progress that has been reported for one layer of a pull.
private struct LayerStory: Sendable {
  private enum Chapter: Int, Sendable {
    case nothing
    case listed
    case waiting
    case downloading
    case downloaded
    case complete
  }

  private let layer: Image.Layer
  private var chapter = Chapter.nothing

  init(_ layer: Image.Layer) { self.layer = layer }

  /// Returns the lines for a layer's new state: those of all skipped phases, then the current one.
  mutating func tell(_ state: Pull.LayerState) -> [ProgressLine] {
    let id = String(layer.digest.prefix(12))
    func line(_ status: String) -> ProgressLine { ProgressLine(status: status, layer: id) }
    if chapter == .complete { return [] }
    if state == .alreadyExists {
      chapter = .complete
      return [line("Already exists")]
    }
    var lines: [ProgressLine] = []
    if reach(.listed) { lines.append(line("Pulling fs layer")) }
    switch state {
    case .alreadyExists: break
    case .waiting: if reach(.waiting) { lines.append(line("Waiting")) }
    case .downloading(let bytes):
      _ = reach(.downloading)
      lines.append(ProgressLine(status: "Downloading", layer: id, current: bytes, total: layer.downloadSize))
    case .extracting, .complete:
      if reach(.downloaded) { lines += [line("Verifying Checksum"), line("Download complete")] }
    }
    if case .extracting(let bytes) = state {
      lines.append(ProgressLine(status: "Extracting", layer: id, current: bytes, total: layer.size))
    }
    if state == .complete && reach(.complete) { lines.append(line("Pull complete")) }
    return lines
  }

  /// Advances to a later phase. Returns false if the layer has already reached it.
  private mutating func reach(_ next: Chapter) -> Bool {
    if chapter.rawValue >= next.rawValue { return false }
    chapter = next
    return true
  }
}
