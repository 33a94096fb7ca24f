import Engine
import EngineAPI
import EngineTypes
import SimBase
import Workloads

/// The real engine's images, as nodes come to know them. Their layers never leave that engine.
@RealActor final class RealImages {
  private let engine: RealEngine
  private var known: [String: Image] = [:]
  /// The ID that each node was last told for a name.
  private var told: [Int: [String: String]] = [:]
  /// What the lab's clock counts from.
  var epoch = Epoch.fixed

  init(_ engine: RealEngine) { self.engine = engine }

  /// An image, which is pulled if the engine lacks it. Where no digest is asked for, its ID serves as one.
  func fetch(_ reference: ImageReference, login: String) async throws -> Image {
    let name = reference.digest.map { "\(reference.familiarName)@\($0)" } ?? reference.withDefaultTag.familiar
    for key in [reference.digest, name].compactMap(\.self) {
      if let image = try await look(at: key, digest: reference.digest) { return image }
    }
    let target = "/images/create?fromImage=" + DateRewriting.percentEncoded(name)
    try await engine.follow(EngineRequest("POST", target, headers: [HTTPHeader("X-Registry-Auth", login)]))
    guard let image = try await look(at: name, digest: reference.digest) else {
      throw RealTrouble("the real engine has pulled \(name), and shows no such image")
    }
    return image
  }

  /// Tells nodes of the names that are new, or have another image by now.
  func tell(_ nodes: [Int], _ report: @Sendable (Int, RealReport) -> Void) async throws {
    for row in try await engine.ask("GET", "/images/json", patienceSeconds: 10).array ?? [] {
      for name in row["RepoTags"].array?.compactMap(\.string) ?? [] {
        guard let id = row["Id"].string, let reference = try? ImageReference(name),
          engine.settings.choice.includes(reference)
        else { continue }
        if known[id] == nil { known[id] = try await look(at: id, digest: nil) }
        guard let image = known[id] else { continue }
        for node in nodes where told[node, default: [:]].updateValue(id, forKey: name) != id {
          report(node, .image(image, name: name))
        }
      }
    }
  }

  private func look(at key: String, digest: String?) async throws -> Image? {
    guard let shown = try await engine.askIfThere("GET", "/images/\(key)/json"), let text = shown["Id"].string,
      let id = ImageID(String(text.dropFirst("sha256:".count)))
    else { return nil }
    // Reproducible builds are dated to the year 1 or 1970.
    let date = shown["Created"].string.flatMap { $0.hasPrefix("20") ? Timestamp(rfc3339: $0) : nil }
    return Image(
      real: id, digest: digest ?? text, config: ImageConfig(shown: shown["Config"]) ?? ImageConfig(),
      size: UInt64(clamping: shown["Size"].int ?? 0), created: epoch.instant(date ?? Timestamp(unixNanoseconds: 0)))
  }
}
