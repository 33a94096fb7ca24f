import Builder
import DockerCLI
import EngineTypes
import ServiceReading
import SimBase
import Workloads

/// What a service's Dockerfile says about its image: the base image, and the user's files that it copies in.
package struct DockerfileImageSummary: Sendable {
  /// A `COPY` into the image: the path in the image, and the user's file or folder that is copied there.
  typealias Copy = (target: String, source: String)

  private struct Stage {
    let name: String?
    let baseImage: String
    var copies: [Copy] = []
    var workingDirectory: String = "/"
  }

  /// The Dockerfile's path, relative to the stack's folder if it is inside it.
  package let dockerfile: String
  package let baseImage: String
  let copies: [Copy]
  private let parsed: Dockerfile
  /// The service's `build` key; nil if the Dockerfile was only found by its name.
  private let build: StackService.Build?

  private static let sizeLimit: Int = 256 << 10

  /// Reads the Dockerfile that the service's `build:` key names. Otherwise, looks beside the stack file for a
  /// Dockerfile named after the service. Returns nil if no Dockerfile can be parsed.
  package init?(of service: StackService, reading input: ExperimentInputReader) {
    for (context, path) in Self.candidatePaths(of: service) {
      guard let bytes = input.readFile(path, atMost: Self.sizeLimit),
        let file = try? Dockerfile(String(configFile: bytes))
      else { continue }
      let stages = Self.stages(of: file, context: context, reading: input)
      let target = service.build?.target
      guard let stage = stages.first(where: { target != nil && $0.name == target }) ?? stages.last else { continue }
      dockerfile = path.isWithin(folder: service.folder) ? String(path.dropFirst(service.folder.count + 1)) : path
      baseImage = stage.baseImage
      copies = stage.copies
      parsed = file
      build = service.build
      return
    }
    return nil
  }

  /// Returns what the Dockerfile gives the image; nil unless `build` names it.
  package func makeFacts(named reference: ImageReference, baseConfig: (ImageReference) -> ImageConfig?) -> ImageFacts? {
    guard let build else { return nil }
    return ImageFacts(
      reference, dockerfile: parsed, target: build.target, arguments: build.arguments, baseConfig: baseConfig)
  }

  private static func candidatePaths(of service: StackService) -> [(context: String, dockerfile: String)] {
    func resolve(_ path: String, in folder: String) -> String {
      cleanPath(path.hasPrefix("/") ? path : folder + "/" + path)
    }
    if let build = service.build {
      let context = resolve(build.context ?? ".", in: service.folder)
      return [(context, resolve(build.dockerfile ?? "Dockerfile", in: context))]
    }
    let name = service.shortName
    let folders = [name, "docker/" + name].map { resolve($0, in: service.folder) }
    let files = ["\(name).dockerfile", "\(name).Dockerfile", "Dockerfile.\(name)", "Dockerfile-\(name)"]
    return folders.map { ($0, $0 + "/Dockerfile") } + files.map { (service.folder, resolve($0, in: service.folder)) }
  }

  private static func stages(of file: Dockerfile, context: String, reading input: ExperimentInputReader) -> [Stage] {
    var stages: [Stage] = []
    for instruction in file.instructions {
      switch instruction.kind {
      case .from(let image, let name, _):
        let parent = stages.first { $0.name == image }
        // A tag that comes from a build argument is left out.
        let base = image.contains("$") ? String(image.prefix { $0 != ":" }) : image
        stages.append(Stage(name: name, baseImage: parent?.baseImage ?? base, copies: parent?.copies ?? []))
      case .workdir(let path) where !stages.isEmpty:
        stages[stages.count - 1].workingDirectory = path
      case .copy(let sources, let target, let from, _, _) where !stages.isEmpty:
        let origin = from.map { name in stages.first { $0.name == name }?.copies ?? [] } ?? [("/", context)]
        let path = cleanPath(target.hasPrefix("/") ? target : stages[stages.count - 1].workingDirectory + "/" + target)
        for source in sources.flatMap({ expandCopySource($0, in: origin, reading: input) }) {
          let name = source.split(separator: "/").last ?? ""
          let isIntoFolder =
            input.listFolder(source) == nil
            && (target.hasSuffix("/") || isLikelyDestinationFolder(path, forFileNamed: name))
          stages[stages.count - 1].copies.append((isIntoFolder ? cleanPath("\(path)/\(name)") : path, source))
        }
      default: break
      }
    }
    return stages
  }

  /// Guesses whether a `COPY` target is a folder of the base image, such as `/etc/nginx/conf.d`.
  private static func isLikelyDestinationFolder(_ path: String, forFileNamed fileName: Substring) -> Bool {
    let last = path.split(separator: "/").last ?? ""
    return last != fileName && !last.hasSuffix("file") && (last.hasSuffix(".d") || !last.contains("."))
      && last != "default"
  }

  /// Returns the user's files that a `COPY` source means. Its last component may contain `*`.
  private static func expandCopySource(_ source: String, in origin: [Copy], reading input: ExperimentInputReader)
    -> [String]
  {
    let path = cleanPath("/" + source)
    guard let copy = origin.last(where: { path.isWithin(folder: $0.target) }) else { return [] }
    let userPath = cleanPath(copy.source + "/" + path.dropFirst(copy.target.count))
    guard let pattern = userPath.split(separator: "/").last, pattern.contains("*") else { return [userPath] }
    let folder = cleanPath(userPath + "/..")
    return (input.listFolder(folder) ?? []).filter { $0.matches(wildcard: String(pattern)) }.map { folder + "/" + $0 }
  }
}
