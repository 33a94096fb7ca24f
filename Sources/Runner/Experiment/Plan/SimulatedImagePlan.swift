import Engine
import EngineTypes
import Personas
import SimBase
import Workloads
import YAML

/// The simulated images that replace the real images of an experiment's stacks.
package struct SimulatedImagePlan: Sendable {
  struct StandInImage: Sendable {
    enum Kind: String {
      case generic = "generic stand-in"
      case builtIn = "built-in model"
      case persona = "your persona"
    }

    let image: String
    let kind: Kind
    let startup: Duration
  }

  /// The time that a container takes to start listening when its image is unknown and a generic simulated image
  /// replaces it. The delay is long enough to reveal a missing health check.
  static let genericStartup: Duration = .seconds(2)

  package private(set) var catalog: ImagePersonaCatalog
  private(set) var standIns: [StandInImage] = []
  private(set) var assumptions: [String] = []

  init(_ spec: ExperimentSpec, images: [String], outsideServers: [String], _ input: ExperimentInputReader)
    throws(ExperimentError)
  {
    var files: [ImagePersonaFile] = []
    if let path = spec.personas {
      let names = input.listFolder(path)?.filter { $0.hasSuffix(".yml") || $0.hasSuffix(".yaml") }.map {
        path + "/" + $0
      }
      if names?.isEmpty == true {
        throw .badInput("\(path): there is no .yml or .yaml file in it to read images from.")
      }
      for name in names ?? [path] { files.append(ImagePersonaFile(name: name, text: try input.readUnicodeText(name))) }
    }
    do { catalog = try ImagePersonaCatalog(files) } catch { throw .badInput(error.description) }
    catalog.outsideServers = outsideServers
    let library = catalog.engine.library.value
    var unused = Set(spec.startups.keys).subtracting([""])
    for image in Set(images).sorted() {
      guard let reference = try? ImageReference(image), let persona = try? library.persona(for: reference) else {
        continue
      }
      let isOwn = library.userPersonas.contains { $0.name == persona.name }
      let builtInKind: StandInImage.Kind = persona.usesGenericServer ? .generic : .builtIn
      let kind: StandInImage.Kind = isOwn ? .persona : builtInKind
      let names = [image, reference.familiarName, reference.lastComponent]
      unused.subtract(names)
      let startup =
        names.lazy.compactMap { spec.startups[$0] }.first
        ?? (kind == .generic ? spec.startups[""] ?? Self.genericStartup : nil)
      if let startup { catalog.startups[persona.name] = startup }
      standIns.append(StandInImage(image: image, kind: kind, startup: startup ?? persona.startup))
      let host = String(reference.domain.prefix { $0 != ":" })
      if !host.contains(".") || IPv4Address(host) != nil {
        catalog.preloaded.append(image)
        assumptions.append("image \(image) is on every node, as its registry is not in the lab")
      }
    }
    if let name = unused.min() {
      throw .badInput(
        "a start-up time is given for '\(name)', but the images are: \(Set(images).sorted().joined(separator: ", ")).")
    }
  }
}
