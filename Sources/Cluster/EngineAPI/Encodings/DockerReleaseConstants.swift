import EngineTypes
import Shell

/// The details that simulated engines report beside those of their ``EngineRelease``.
public enum DockerReleaseConstants {
  /// The kernel version of the simulated machines.
  public static let kernelVersion = ProcAndSysFiles.kernelRelease
  /// docker-init's version and commit. Distribution packages report no commit.
  public static let dockerInit = (version: "0.19.0", commit: "de40ad0")

  /// The output of `runc features`: a JSON document in a string, which clients pass on without parsing.
  ///
  /// Source: opencontainers/runtime-spec `features.md`.
  public static let runtimeFeatures: [EngineVersion: String] = EngineVersion.allCases.reduce(into: [:]) {
    texts, engine in
    let namespaces: [JSON] = ["cgroup", "ipc", "mount", "network", "pid", "user", "uts"]
    let features: JSON = [
      "ociVersionMin": "1.0.0", "ociVersionMax": "1.2.1",
      "hooks": ["prestart", "createRuntime", "createContainer", "startContainer", "poststart", "poststop"],
      "linux": [
        "namespaces": .array(namespaces),
        "cgroup": ["v1": true, "v2": true, "systemd": true, "systemdUser": true, "rdma": true],
        "seccomp": ["enabled": true], "apparmor": ["enabled": true],
      ],
      "annotations": ["org.opencontainers.runc.version": .string(engine.release.runcVersion)],
    ]
    texts[engine] = features.text
  }
}
