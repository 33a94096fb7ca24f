/// The flags of `docker-machine create` that every driver has.
///
/// Source: docker/machine v0.16.2 `commands/create.go` (`SharedCreateFlags`).
enum MachineCreateFlags {
  static let shared: [MachineFlag] = [
    MachineFlag(
      .text, "driver", "d", standard: "virtualbox", variable: "MACHINE_DRIVER", usage: "Driver to create machine with."),
    MachineFlag(
      .text, "engine-install-url", standard: "https://get.docker.com", variable: "MACHINE_DOCKER_INSTALL_URL",
      usage: "Custom URL to use for engine installation"),
    MachineFlag(
      .list, "engine-opt", usage: "Specify arbitrary flags to include with the created engine in the form flag=value"),
    MachineFlag(
      .list, "engine-insecure-registry", usage: "Specify insecure registries to allow with the created engine"),
    MachineFlag(
      .list, "engine-registry-mirror", variable: "ENGINE_REGISTRY_MIRROR", usage: "Specify registry mirrors to use"),
    MachineFlag(.list, "engine-label", usage: "Specify labels for the created engine"),
    MachineFlag(.text, "engine-storage-driver", usage: "Specify a storage driver to use with the engine"),
    MachineFlag(.list, "engine-env", usage: "Specify environment variables to set in the engine"),
    MachineFlag(.bool, "swarm", usage: "Configure Machine to join a Swarm cluster"),
    MachineFlag(
      .text, "swarm-image", standard: "swarm:latest", variable: "MACHINE_SWARM_IMAGE",
      usage: "Specify Docker image to use for Swarm"),
    MachineFlag(.bool, "swarm-master", usage: "Configure Machine to be a Swarm master"),
    MachineFlag(.text, "swarm-discovery", usage: "Discovery service to use with Swarm"),
    MachineFlag(
      .text, "swarm-strategy", standard: "spread", usage: "Define a default scheduling strategy for Swarm"),
    MachineFlag(.list, "swarm-opt", usage: "Define arbitrary flags for Swarm master"),
    MachineFlag(.list, "swarm-join-opt", usage: "Define arbitrary flags for Swarm join"),
    MachineFlag(
      .text, "swarm-host", standard: "tcp://0.0.0.0:3376", usage: "ip/socket to listen on for Swarm master"),
    MachineFlag(
      .text, "swarm-addr", usage: "addr to advertise for Swarm (default: detect and use the machine IP)"),
    MachineFlag(.bool, "swarm-experimental", usage: "Enable Swarm experimental features"),
    MachineFlag(.list, "tls-san", usage: "Support extra SANs for TLS certs"),
  ]

  /// Returns the flags of `create` for a driver, in the order that the help lists them.
  static func allFlags(for driver: MachineDriver) -> [MachineFlag] {
    (shared + driver.flags).sorted { $0.helpLine < $1.helpLine }
  }
}
