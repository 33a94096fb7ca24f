import EngineTypes

/// The version and build details that every simulated engine reports. They are those of the Docker release that the
/// simulation imitates.
public enum DockerReleaseConstants {
  /// The engine's version.
  public static let version = "28.5.2"
  /// The engine's Git commit.
  public static let commit = "89c5e8f"
  /// The Go version that the engine is built with.
  public static let goVersion = "go1.24.9"
  /// The engine's build time, which is the time of its commit.
  public static let buildTime = "2025-11-05T14:19:32.000000000+00:00"
  /// The kernel version of the simulated machines.
  public static let kernelVersion = "6.12.0"
  /// containerd's version and commit. Distribution packages report no commit.
  public static let containerd = (version: "1.7.28", commit: "")
  /// runc's version and commit.
  public static let runc = (version: "1.3.0", commit: "v1.3.0-0-g4ca628d")
  /// docker-init's version and commit. Distribution packages report no commit.
  public static let dockerInit = (version: "0.19.0", commit: "")

  /// The output of `runc features`: a JSON document in a string, which clients pass on without parsing.
  ///
  /// Source: opencontainers/runtime-spec `features.md`.
  public static let runtimeFeatures: String = {
    let namespaces: [JSON] = ["cgroup", "ipc", "mount", "network", "pid", "user", "uts"]
    let features: JSON = [
      "ociVersionMin": "1.0.0", "ociVersionMax": "1.2.1",
      "hooks": ["prestart", "createRuntime", "createContainer", "startContainer", "poststart", "poststop"],
      "linux": [
        "namespaces": .array(namespaces),
        "cgroup": ["v1": true, "v2": true, "systemd": true, "systemdUser": true, "rdma": true],
        "seccomp": ["enabled": true], "apparmor": ["enabled": true],
      ],
      "annotations": ["org.opencontainers.runc.version": .string(runc.version)],
    ]
    return features.text
  }()
}
