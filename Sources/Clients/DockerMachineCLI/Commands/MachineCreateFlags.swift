/// The flags of `docker-machine create` that every driver has.
///
/// Source: docker/machine v0.16.2 `commands/create.go` (`SharedCreateFlags`).
enum MachineCreateFlags {
  static let shared: [MachineFlagDefinition] = [
    MachineFlagDefinition(
      .text, "driver", "d", standard: "virtualbox", variable: "MACHINE_DRIVER", usage: "Driver to create machine with."),
    MachineFlagDefinition(
      .text, "engine-install-url", standard: "https://get.docker.com", variable: "MACHINE_DOCKER_INSTALL_URL",
      usage: "Custom URL to use for engine installation"),
    MachineFlagDefinition(
      .list, "engine-opt", usage: "Specify arbitrary flags to include with the created engine in the form flag=value"),
    MachineFlagDefinition(
      .list, "engine-insecure-registry", usage: "Specify insecure registries to allow with the created engine"),
    MachineFlagDefinition(
      .list, "engine-registry-mirror", variable: "ENGINE_REGISTRY_MIRROR", usage: "Specify registry mirrors to use"),
    MachineFlagDefinition(.list, "engine-label", usage: "Specify labels for the created engine"),
    MachineFlagDefinition(.text, "engine-storage-driver", usage: "Specify a storage driver to use with the engine"),
    MachineFlagDefinition(.list, "engine-env", usage: "Specify environment variables to set in the engine"),
    MachineFlagDefinition(.bool, "swarm", usage: "Configure Machine to join a Swarm cluster"),
    MachineFlagDefinition(
      .text, "swarm-image", standard: "swarm:latest", variable: "MACHINE_SWARM_IMAGE",
      usage: "Specify Docker image to use for Swarm"),
    MachineFlagDefinition(.bool, "swarm-master", usage: "Configure Machine to be a Swarm master"),
    MachineFlagDefinition(.text, "swarm-discovery", usage: "Discovery service to use with Swarm"),
    MachineFlagDefinition(
      .text, "swarm-strategy", standard: "spread", usage: "Define a default scheduling strategy for Swarm"),
    MachineFlagDefinition(.list, "swarm-opt", usage: "Define arbitrary flags for Swarm master"),
    MachineFlagDefinition(.list, "swarm-join-opt", usage: "Define arbitrary flags for Swarm join"),
    MachineFlagDefinition(
      .text, "swarm-host", standard: "tcp://0.0.0.0:3376", usage: "ip/socket to listen on for Swarm master"),
    MachineFlagDefinition(
      .text, "swarm-addr", usage: "addr to advertise for Swarm (default: detect and use the machine IP)"),
    MachineFlagDefinition(.bool, "swarm-experimental", usage: "Enable Swarm experimental features"),
    MachineFlagDefinition(.list, "tls-san", usage: "Support extra SANs for TLS certs"),
  ]

  /// Returns the flags of `create` for a driver, in the order that the help lists them.
  static func allFlags(for driver: MachineDriver) -> [MachineFlagDefinition] {
    (shared + driver.flags).sorted { $0.helpLine < $1.helpLine }
  }
}
