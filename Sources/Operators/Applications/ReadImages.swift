import Capture
import EngineTypes
import ImageCatalog
import OSSupport
import Personas
import SimBase
import Workloads

/// What was read from the user's images before an experiment: by a capture, or by `swarmlab images lock`.
package struct ReadImages: Sendable {
  private let captured: [ImageFacts]
  private let lock: (path: String, content: ImageLock)?

  package init(lockFile: String?, captured swarm: CapturedSwarm?, reading input: ExperimentInputReader)
    throws(ExperimentError)
  {
    captured = (swarm?.images ?? []).compactMap { image in
      guard !image.config.isNull, let reference = try? ImageReference(image.reference) else { return nil }
      return ImageFacts(reference, origin: .capture, config: ImageConfig(inspected: image.config))
    }
    guard let path = lockFile else {
      lock = nil
      return
    }
    guard let bytes = input.readFile(path, atMost: ImageLock.byteLimit) else {
      throw .badInput(
        "cannot read \(path): it is missing, or no file of at most \(ImageLock.byteLimit >> 20) MiB. "
          + "`swarmlab images lock -c stack.yml` writes an image lock.")
    }
    let text: String
    do { text = try String(fileContents: bytes) } catch { throw .badInput(error.message(inFile: path)) }
    do { lock = (path, try ImageLock(text: text)) } catch { throw .badInput("\(path) \(error.reason)") }
  }

  private var all: [ImageFacts] { captured + (lock?.content.images ?? []) }

  /// Returns the facts about a service's image. The image itself counts before the Dockerfile, as it is what runs.
  package func facts(ofImage image: String, builtBy built: DockerfileImageSummary?) -> ImageFacts? {
    guard let reference = try? ImageReference(image) else { return nil }
    let read = all.facts(for: reference)
    if let read, read.origin != .dockerfile { return read }
    let current = built?.makeFacts(named: reference) { all.facts(for: $0)?.config }
    return current ?? read ?? factsOfOtherTag(than: reference)
  }

  /// A pipeline that tags each commit never has the tag in its lock. The catalogue knows its own images by their versions.
  private func factsOfOtherTag(than reference: ImageReference) -> ImageFacts? {
    guard var facts = lock?.content.images.last(where: { $0.reference.name == reference.name }) else { return nil }
    let profiles = [facts.reference, reference].compactMap { ImageCatalog.profile(for: $0) }.filter {
      $0.match == .exact
    }
    if profiles.first?.version?.major != profiles.last?.version?.major { return nil }
    facts.assumedFrom = facts.reference
    facts.reference = reference.withDefaultTag
    facts.reference.digest = nil
    facts.digest = reference.digest
    return facts
  }

  /// Returns the facts for the simulated engines.
  package func facts(including services: [CatalogedService]) -> [ImageFacts] {
    services.compactMap(\.imageFacts).filter { !all.contains($0) } + all
  }

  /// Returns the message that the lock is stale; nil if there is no lock, or it fits.
  ///
  /// `named` are the images of the stack files and of the planned command. A captured swarm also runs other stacks and
  /// earlier versions, so one of its `running` images counts only if the lock has its repository for no other reason.
  package func stalenessMessage(forImages named: [String], running: [String]) -> String? {
    guard let lock else { return nil }
    let wanted = named.compactMap { try? ImageReference($0) }
    let repositories = Set(lock.content.images.map(\.reference.name)).subtracting(wanted.map(\.name))
    let present = running.compactMap { try? ImageReference($0) }.filter { repositories.contains($0.name) }
    let used = (wanted + present).filter { captured.facts(for: $0) == nil || lock.content.images.facts(for: $0) != nil }
    return ImageLock.stalenessMessage(ofFile: lock.path, differences: lock.content.differences(from: used))
  }
}
