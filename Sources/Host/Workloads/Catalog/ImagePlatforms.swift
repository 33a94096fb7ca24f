import EngineTypes
import SimBase

/// The architectures of an image that is not published for all of them.
public struct ImagePlatforms: Sendable {
  public let architectures: [MachineArchitecture]
  /// Whether the registry has a manifest list, from which a pull chooses. A single manifest is pulled on any machine.
  public let isManifestList: Bool

  /// The repositories that are published only for amd64. The list is model-written, and not checked against Docker Hub.
  private static let amd64Only: Set<String> = [
    "archlinux", "dockercloud/haproxy", "dockersamples/visualizer", "google/cadvisor", "mailhog/mailhog",
    "manomarks/visualizer", "mcr.microsoft.com/mssql/server", "percona", "postgis/postgis", "tutum/hello-world",
  ]

  /// The first release with an arm64 image, for repositories whose earlier releases have only amd64.
  private static let firstArmReleases: SortedMap<String, [Int]> = ["elasticsearch": [7, 8], "mysql": [8, 0, 29]]

  /// Returns the platforms of a public image; nil if it is published for every architecture.
  public init?(of reference: ImageReference, personaName: String, in library: ImagePersonaLibrary) {
    if library.userPersonas.contains(where: { $0.name == personaName }) {
      architectures = library.persona(named: personaName, tag: reference.tag).architectures
      isManifestList = architectures.count > 1
      if architectures.isEmpty { return nil }
      return
    }
    let name = reference.familiarName
    let predatesArm = Self.firstArmReleases[name].map { ImageVersion(tag: reference.tag ?? "").isBefore($0) } ?? false
    guard predatesArm || Self.amd64Only.contains(name) else { return nil }
    architectures = [.amd64]
    isManifestList = !name.contains("/")
  }
}
