import EngineTypes

/// What the containers that run the `SidecarProgram` have in common.
enum SidecarContainer {
  static let programPath: String = "/swarmlab-plug"
  /// Where the sidecars of a lab have their sockets.
  static let socketFolder: String = "/peers"

  /// Returns the body of the request that creates a sidecar. It has no network, no capability that `hostConfig` does not
  /// add, and ends when the lab disconnects from it.
  static func createBody(image: String, hostConfig: JSON) -> JSON {
    let confined: JSON = ["NetworkMode": "none", "LogConfig": ["Type": "none"], "CapDrop": ["ALL"]]
    return [
      "Image": .string(image), "Cmd": [.string(programPath)], "OpenStdin": true, "StdinOnce": true,
      "StopSignal": "SIGKILL", "HostConfig": confined.addingFields(of: hostConfig),
    ]
  }

  static func socketMount(on engine: RealEngineClient) -> JSON {
    [
      "Type": "volume", "Source": .string(engine.socketVolumeName), "Target": .string(socketFolder),
      "VolumeOptions": ["Labels": engine.labels],
    ]
  }

  /// Returns the field `Labels` of a sidecar that belongs to no single container.
  static func labels(forJob job: String, on engine: RealEngineClient) -> JSON {
    ["Labels": engine.labels.addingFields(of: ["swarmlab.node": "lab", "swarmlab.name": .string(job)])]
  }
}
