import Applications
import Builder
import DockerCLI
import EngineTypes
import OSSupport
import SimBase

/// The images that a stack's files name.
struct StackImages {
  struct Use {
    let reference: ImageReference
    /// The `build` key of a service that uses the image; nil if none has one.
    let build: StackService.Build?
    let folder: String

    func readDockerfile() -> Dockerfile? {
      guard let build else { return nil }
      func resolve(_ path: String, in folder: String) -> String { path.hasPrefix("/") ? path : folder + "/" + path }
      let path = resolve(
        build.dockerfile ?? "Dockerfile", in: resolve(build.context ?? ".", in: folder))
      guard Files.isRegularFile(path), Files.size(of: path) <= 256 << 10, let bytes = try? Files.read(path) else {
        return nil
      }
      return try? Dockerfile(Dockerfile.decodeText(of: bytes))
    }
  }

  /// Each image once, in the order of their names.
  let uses: [Use]
  let serviceNames: [String]

  init(files: [String]) throws(LabError) {
    let stack: MergedStackDefinition
    do { stack = try MergedStackDefinition("s", files: files, in: CurrentProcessCLIHost(variables: [:])) } catch {
      throw .refused("\(files.joined(separator: ", ")): \(error.message)")
    }
    let folder = Files.parentFolder(of: Files.absolutePath(files.first ?? "."))
    var uses = SortedMap<String, Use>()
    for service in stack.services.map(\.entry) {
      guard let reference = try? ImageReference(service["image"].string ?? "").withDefaultTag,
        uses[reference.familiar]?.build == nil
      else { continue }
      uses[reference.familiar] = Use(
        reference: reference, build: StackService.Build(ofService: service), folder: folder)
    }
    self.uses = uses.map(\.value)
    serviceNames = stack.services.map { String(($0.spec["Name"].string ?? "").dropFirst("s_".count)) }
  }
}
