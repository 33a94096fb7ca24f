import Engine
import EngineTypes

extension SimulatedAPIResponse {
  /// Returns the `GET /version` response of a daemon.
  public static func versionResponse(of daemon: DaemonFlags) -> SimulatedAPIResponse {
    let release = daemon.engineVersion.release
    let dockerInit = DockerReleaseConstants.dockerInit
    return .jsonResponse { writer in
      writer.object { writer in
        writer.object("Platform") { $0.field("Name", "Docker Engine - Community") }
        writer.field("Components") { writer in
          writer.array { writer in
            writer.writeComponent("Engine", version: release.number) { $0.writeEngineDetails(of: daemon) }
            writer.writeComponent("containerd", version: release.containerdVersion) {
              $0.field("GitCommit", release.containerdCommit)
            }
            writer.writeComponent("runc", version: release.runcVersion) { $0.field("GitCommit", release.runcCommit) }
            writer.writeComponent("docker-init", version: dockerInit.version) {
              $0.field("GitCommit", dockerInit.commit)
            }
          }
        }
        writer.field("Version", release.number)
        writer.field("ApiVersion", release.newestAPI.description)
        writer.field("MinAPIVersion", daemon.minimumAPIVersion.description)
        writer.field("GitCommit", release.commit)
        writer.field("GoVersion", release.goVersion)
        writer.field("Os", "linux")
        writer.field("Arch", daemon.architecture.rawValue)
        writer.field("KernelVersion", DockerReleaseConstants.kernelVersion)
        writer.field("BuildTime", release.buildTime)
      }
    }
  }
}

extension JSONWriter {
  fileprivate mutating func writeComponent(_ name: String, version: String, details: (inout JSONWriter) -> Void) {
    object { writer in
      writer.field("Name", name)
      writer.field("Version", version)
      writer.object("Details", details)
    }
  }

  fileprivate mutating func writeEngineDetails(of daemon: DaemonFlags) {
    let release = daemon.engineVersion.release
    field("ApiVersion", release.newestAPI.description)
    field("Arch", daemon.architecture.rawValue)
    field("BuildTime", release.buildTime)
    field("Experimental", "false")
    field("GitCommit", release.commit)
    field("GoVersion", release.goVersion)
    field("KernelVersion", DockerReleaseConstants.kernelVersion)
    field("MinAPIVersion", daemon.minimumAPIVersion.description)
    field("Os", "linux")
  }
}
