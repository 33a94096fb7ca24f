import DockerCLI
import EngineTypes
import SimBase

/// Compose builds an image that it cannot pull. A lab invents one for a name with an owner, which hides the project's own.
extension ComposeImageProvisioner {
  /// Warns of those of the images just pulled that the project could have built.
  func warnOfInventedImages(among pulled: [String]) {
    let buildable: [String] = project.services.values.filter(\.hasBuild).compactMap(\.image)
    for image in Set(buildable).intersection(pulled).sorted() where isInvented(image) {
      call.notices.warn("swarmlab: the pulled \(image) is a stand-in. `up --build` builds your own image.")
    }
  }

  private func isInvented(_ image: String) -> Bool {
    let answer: EngineResponse? = try? call.engine.send(method: "GET", path: "/images/\(pathEscaped(image))/json")
    return answer?.header("X-Swarmlab-Invented") != nil
  }
}
