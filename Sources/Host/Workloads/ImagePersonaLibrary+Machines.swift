import SimBase

// The `docker` image. On the laptop's engine, its containers are lab nodes with their own engines.

extension ImagePersonaLibrary {
  static let machines: [Persona] = [makeDockerPersona(tags: []), makeDockerPersona(tags: ["cli"])]

  /// The programs on a node that are neither shell builtins nor applets.
  public static let nodePrograms: [String] = Persona.StandardToolSet.hosted.filter(
    makeDockerPersona(tags: []).hasTool(named:))

  /// Creates the persona of the `docker` image: with a daemon if `tags` is empty, otherwise with only the CLI.
  ///
  /// Source: docker-library/docker `28/dind/Dockerfile`, `28/cli/Dockerfile`, `dockerd-entrypoint.sh`.
  private static func makeDockerPersona(tags: [String]) -> Persona {
    let hasEngine = tags.isEmpty
    var persona = Persona("docker", layers: [.alpine, Persona.Layer("docker cli 28.5.2", size: 190_000_000)])
    persona.tags = tags
    persona.toolbox = .busybox
    persona.extraTools = ["docker", "docker-compose"]
    persona.config.env = [
      Persona.usualPath, "DOCKER_BUILDX_VERSION=0.29.1", "DOCKER_COMPOSE_VERSION=2.40.3",
      "DOCKER_TLS_CERTDIR=/certs",
    ]
    guard hasEngine else {
      persona.config.entrypoint = ["docker-entrypoint.sh"]
      persona.config.command = ["sh"]
      persona.wrappers = ["docker-entrypoint.sh"]
      return persona
    }
    persona.layers.append(Persona.Layer("docker engine 28.5.2", size: 210_000_000))
    // The real image lacks these tools, but a node's shell provides them.
    persona.extraTools +=
      ["ab", "apt", "apt-get", "bash", "curl", "dig", "getent", "jq", "redis-cli", "ss", "sudo"]
      + NodeAdminCommands.names
    persona.config.entrypoint = ["dockerd-entrypoint.sh"]
    persona.config.exposedPorts = [ContainerPort(2375), ContainerPort(2376)]
    persona.config.volumes = ["/var/lib/docker"]
    persona.wrappers = ["dockerd-entrypoint.sh"]
    persona.binaries = [Persona.Binary("dockerd", "dockerd-entrypoint.sh", program: engine)]
    return persona
  }

  private static let engine = SimulatedProgram(
    prologue: [
      .writeError("Certificate request self-signature ok"), .writeError("subject=CN=docker:dind server"),
      .print("/certs/server/cert.pem: OK"), .writeError("Certificate request self-signature ok"),
      .writeError("subject=CN=docker:dind client"), .print("/certs/client/cert.pem: OK"),
      .print("iptables v1.8.11 (nf_tables)"), .writeError("level=info msg=\"Starting up\""),
      .writeError("level=info msg=\"Daemon has completed initialization\""),
      .writeError("level=info msg=\"API listen on /var/run/docker.sock\""),
      .writeError("level=info msg=\"API listen on [::]:2376\""),
    ],
    onStop: .exits(0, after: .milliseconds(250)))

  /// The behaviour of `docker:dind` in an unprivileged container: it prints permission errors and exits.
  ///
  /// Source: moby/moby `hack/dind`.
  public static let unprivilegedEngine = Shared(
    SimulatedProgram(
      prologue: [
        .writeError("mount: permission denied (are you root?)"), .writeError("Could not mount /sys/kernel/security."),
        .writeError("AppArmor detection and --privileged mode might break."),
        .writeError("mount: permission denied (are you root?)"),
      ], ending: .exit(1), onStop: .none))
}

extension Persona {
  /// Returns the `dockerd` flags if the command line starts a Docker daemon in this image; otherwise nil.
  public func dockerdFlags(of commandLine: [String]) -> [String]? {
    guard name == "docker", !binaries.isEmpty else { return nil }
    var arguments = commandLine[...]
    if let first = arguments.first, wrappers.contains(first) { arguments.removeFirst() }
    if arguments.first == "dockerd" { arguments.removeFirst() }
    return arguments.first?.hasPrefix("-") ?? true ? Array(arguments) : nil
  }
}
