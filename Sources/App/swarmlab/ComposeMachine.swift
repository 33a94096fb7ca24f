import Engine
import EngineTypes
import OSSupport
import SimBase
import Workloads

/// A service of a Compose file that runs `dockerd`, so that its containers are machines of the lab.
struct ComposeMachine {
  let serviceName: String
  let service: JSON
  let daemon: DockerdInvocation
  /// The arguments that `dockerd` gets from the service's image, command and variables.
  let daemonArguments: [String]

  /// Returns nil for any other service.
  init?(_ field: JSON.Field) {
    serviceName = field.key
    service = field.value
    guard let image = service["image"].string,
      let persona = try? ImagePersonaLibrary().persona(for: ImageReference(image)),
      service["privileged"] == true || image.includes("dind")
    else { return nil }
    let entrypoint = service["entrypoint"].array?.compactMap(\.string) ?? persona.config.entrypoint ?? []
    let command = service["command"].array?.compactMap(\.string) ?? []
    guard let daemon = persona.dockerdInvocation(in: entrypoint + command) else { return nil }
    self.daemon = daemon
    let own = (service["environment"].fields ?? []).filter { $0.value.string != nil }
    let inherited = persona.config.env.filter { variable in !own.contains { variable.hasPrefix($0.key + "=") } }
    let variables = inherited + own.map { "\($0.key)=\($0.value.string ?? "")" }
    daemonArguments =
      DaemonFlags.arguments(of: daemon, image: image, variables: variables) + DaemonFlags.arguments(ofDindImage: image)
  }

  var name: String { service["container_name"].string ?? serviceName }
  var isSingle: Bool { (service["scale"].int ?? service["deploy"]["replicas"].int ?? 1) == 1 }
}
