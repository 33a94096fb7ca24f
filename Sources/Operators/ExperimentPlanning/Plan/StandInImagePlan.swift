import Applications
import Engine
import EngineTypes
import Personas
import SimBase
import SimServers
import Workloads
import YAML

/// The simulated images that replace the real images of an experiment's stacks.
package struct StandInImagePlan: Sendable {
  package struct StandInImage: Sendable {
    package enum Kind: String {
      case generic = "generic stand-in"
      case builtIn = "built-in model"
      case persona = "your persona"
    }

    package let image: String
    package let kind: Kind
    package let startup: Duration
  }

  package private(set) var catalog: ImagePersonaCatalog
  package private(set) var standIns: [StandInImage] = []
  package private(set) var assumptions: [String] = []

  init(
    _ spec: ExperimentSpec, images: [String], facts: [ImageFacts], application: ApplicationDescription,
    standIns behaviors: SortedMap<String, StandInBehavior>, outsideServers: [String], _ input: ExperimentInputReader
  ) throws(ExperimentError) {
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
    let userPersonas = catalog.engine.library.value.userPersonas.map(\.name)
    for (service, routes) in application.routes where !images.isEmpty {
      // The user's own persona for the image takes precedence, and makes this one a duplicate.
      guard let persona = routes.persona, let built = application.facts[service]?.builtImage,
        let extended = try? ImagePersonaCatalog(catalog.files + [persona])
      else { continue }
      catalog = extended
      assumptions.append("\(service) is \(built.baseImage) with the files that \(built.dockerfile) copies in")
    }
    catalog.outsideServers = outsideServers
    catalog.standIns = behaviors
    catalog.imageFacts = facts
    catalog.enforcesStartChecks = false
    let library = catalog.engine.library.value
    var unused = Set(spec.startups.keys).subtracting([""])
    for image in Set(images).sorted() {
      guard let reference = try? ImageReference(image), let persona = try? library.persona(for: reference) else {
        continue
      }
      let isOwn = userPersonas.contains(persona.name)
      let builtInKind: StandInImage.Kind = persona.usesGenericServer ? .generic : .builtIn
      let kind: StandInImage.Kind = isOwn ? .persona : builtInKind
      let names = [image, reference.familiarName, reference.lastComponent]
      unused.subtract(names)
      let startup =
        names.lazy.compactMap { spec.startups[$0] }.first
        ?? (kind == .generic ? spec.startups[""] ?? ServiceDescription.genericStartup : nil)
      if let startup { catalog.startups[persona.name] = startup }
      let described = application.facts.first { $0.value.service.image == image }.flatMap {
        application[$0.key].startup
      }
      standIns.append(StandInImage(image: image, kind: kind, startup: described ?? startup ?? persona.startup))
      let host = String(reference.domain.prefix { $0 != ":" })
      if spec.captured == nil, !host.contains(".") || IPv4Address(host) != nil {
        catalog.preloaded.append(image)
        assumptions.append("image \(image) is on every node, as its registry is not in the lab")
      }
    }
    if let name = unused.min() {
      throw .badInput(
        "a start-up time is given for '\(name)', but the images are: \(Set(images).sorted().joined(separator: ", ")).")
    }
  }

  /// Returns false if the user's persona replaces all that is known about what a service's image declares.
  package func followsDeclarations(of facts: CatalogedService) -> Bool {
    facts.imageFacts != nil || !standIns.contains { $0.image == facts.service.image && $0.kind == .persona }
  }
}
