import Engine
import EngineTypes
import SimBase
import Workloads

/// Produces the progress lines of an image pull, for `docker pull` and for builds.
struct PullProgressReporter: Sendable {
  /// The image being pulled.
  let reference: ImageReference
  private let known: ImageID?
  private var layers = SortedMap<String, LayerProgressReporter>()
  private var hasBegun = false
  private var reportsChecksums: Bool = true

  /// Creates a reporter. `previousImage` is the image that had this name before the pull.
  init(_ reference: ImageReference, previousImage known: ImageID?) {
    self.reference = reference
    self.known = known
  }

  /// Returns the progress lines that describe the pull's advance since the last call.
  mutating func takeNewProgressLines(_ state: ActiveImagePull, at now: Instant) -> [DatePlaceholderBuffer] {
    reportsChecksums = state.reportsChecksums
    var lines = takeHeaderLinesIfUnsent()
    for (layer, state) in state.progress(at: now) { lines += layerProgressLines(for: layer, state: state) }
    return lines
  }

  /// Returns the last progress lines of a successful pull: the completed layers, the digest and the final status.
  mutating func finalProgressLines(for image: Image) -> [DatePlaceholderBuffer] {
    layerAndDigestLines(of: image) + [
      PullProgressReporter.statusLine(for: reference, didDownloadNewImage: isNewImage(image))
    ]
  }

  /// Returns whether the pull changed which image has this name. This is also true if no image had the name before.
  func isNewImage(_ image: Image) -> Bool { known != image.id }

  /// Returns the final `Status:` line of a pull, whether the pull was of one tag or of all tags in a repository.
  static func statusLine(for reference: ImageReference, didDownloadNewImage isNew: Bool) -> DatePlaceholderBuffer {
    ImageTransferProgressMessage(
      status: "Status: \(isNew ? "Downloaded newer image" : "Image is up to date") for \(reference.familiar)"
    ).bytes
  }

  /// Returns the lines that precede the final status: the completed layers and the digest.
  mutating func layerAndDigestLines(of image: Image) -> [DatePlaceholderBuffer] {
    var lines = takeHeaderLinesIfUnsent()
    // If no layer progress was reported, the image was already present, and Docker lists no layers.
    if !layers.isEmpty { for layer in image.layers { lines += layerProgressLines(for: layer, state: .complete) } }
    lines.append(ImageTransferProgressMessage(status: "Digest: \(image.digest)").bytes)
    return lines
  }

  private mutating func takeHeaderLinesIfUnsent() -> [DatePlaceholderBuffer] {
    if hasBegun { return [] }
    hasBegun = true
    let tag = reference.digest ?? reference.tag ?? ""
    return [ImageTransferProgressMessage(status: "Pulling from \(reference.path)", id: tag).bytes]
  }

  private mutating func layerProgressLines(for layer: Image.Layer, state: ActiveImagePull.LayerState)
    -> [DatePlaceholderBuffer]
  {
    var story = layers[layer.digest] ?? LayerProgressReporter(layer)
    let lines = story.advanceAndReportProgress(to: state, reportsChecksum: reportsChecksums).map(\.bytes)
    layers[layer.digest] = story
    return lines
  }
}

/// Tracks the progress that has been reported for one layer of a pull.
private struct LayerProgressReporter: Sendable {
  private enum Phase: Int, Sendable {
    case nothing
    case listed
    case waiting
    case downloading
    case downloaded
    case complete
  }

  private let layer: Image.Layer
  private var phase = Phase.nothing

  init(_ layer: Image.Layer) { self.layer = layer }

  /// Records a layer's new download state and returns the progress lines to print. Each phase that the layer has passed
  /// since the last call gets one line, and so does its current phase.
  mutating func advanceAndReportProgress(to state: ActiveImagePull.LayerState, reportsChecksum: Bool)
    -> [ImageTransferProgressMessage]
  {
    let id = String(layer.digest.prefix(12))
    func makeProgressLine(status: String) -> ImageTransferProgressMessage {
      ImageTransferProgressMessage(status: status, layer: id)
    }
    if phase == .complete { return [] }
    if state == .alreadyExists {
      phase = .complete
      return [makeProgressLine(status: "Already exists")]
    }
    var lines: [ImageTransferProgressMessage] = []
    if tryAdvancePhase(to: .listed) { lines.append(makeProgressLine(status: "Pulling fs layer")) }
    switch state {
    case .alreadyExists: break
    case .waiting: if tryAdvancePhase(to: .waiting) { lines.append(makeProgressLine(status: "Waiting")) }
    case .downloading(let bytes):
      _ = tryAdvancePhase(to: .downloading)
      lines.append(
        ImageTransferProgressMessage(status: "Downloading", layer: id, current: bytes, total: layer.downloadSize))
    case .extracting, .complete:
      if tryAdvancePhase(to: .downloaded) {
        if reportsChecksum { lines.append(makeProgressLine(status: "Verifying Checksum")) }
        lines.append(makeProgressLine(status: "Download complete"))
      }
    }
    if case .extracting(let bytes) = state {
      lines.append(ImageTransferProgressMessage(status: "Extracting", layer: id, current: bytes, total: layer.size))
    }
    if state == .complete && tryAdvancePhase(to: .complete) {
      lines.append(makeProgressLine(status: "Pull complete"))
    }
    return lines
  }

  /// Advances to a later phase. Returns false if the layer has already reached it.
  private mutating func tryAdvancePhase(to next: Phase) -> Bool {
    if phase.rawValue >= next.rawValue { return false }
    phase = next
    return true
  }
}
