import DockerCLI
import EngineTypes
import SimBase

/// Creates and starts the `docker:dind` container that backs a machine.
struct MachineContainerLauncher {
  static let image = (name: "docker", tag: "dind")

  let name: String
  let driver: MachineDriver
  let flags: ParsedMachineFlags
  let hardware: MachineHardware
  let inventory: DockerMachineManager

  /// Creates and starts the machine. Returns a notice for the user if it did not get the requested address.
  func launchReturningAddressWarning() throws(CLIError) -> String? {
    var addresses = try MachineAddressAllocator(in: inventory)
    let request = IPv4Address(flags.stringValue("generic-ip-address"))
    var wanted = request.flatMap { addresses.isFree($0) ? $0 : nil }
    while let address = wanted ?? addresses.next {
      let id = try createContainer(at: address)
      do throws(CLIError) {
        try inventory.engine.post("/containers/\(id)/start")
        if flags.stringValue("generic-ip-address").isEmpty || address == request { return nil }
        return "The lab has no free machine at \(flags.stringValue("generic-ip-address")): this one is at \(address)."
      } catch {
        try inventory.engine.delete("/containers/\(id)", query: ["force": "1", "v": "1"])
        // A concurrent `create` took the address first.
        guard error.message.includes("Address already in use") else { throw error }
        addresses.markUsed(address)
        wanted = nil
      }
    }
    throw CLIError("no address is free in the network \(DockerMachine.network)")
  }

  private func createContainer(at address: IPv4Address) throws(CLIError) -> String {
    func sendCreateRequest() throws(CLIError) -> String {
      try inventory.engine.post("/containers/create", query: ["name": name], body: makeCreateBody(at: address))["Id"]
        .string
        ?? ""
    }
    do throws(CLIError) {
      return try sendCreateRequest()
    } catch {
      guard error.isNotFound, error.message.includes("No such image") else { throw error }
      try inventory.engine.pullImage(Self.image.name, tag: Self.image.tag)
      return try sendCreateRequest()
    }
  }

  private func makeCreateBody(at address: IPv4Address) -> JSON {
    func jsonArray(_ texts: [String]) -> JSON { .array(texts.map { .string($0) }) }
    let kept = flags.given.filter { MachineDriver.isFlagSafeToStore($0.key) }
    let given = JSON.object(kept.map { JSON.Field($0.key, jsonArray($0.value)) })
    return [
      "Image": .string("\(Self.image.name):\(Self.image.tag)"), "Hostname": .string(name),
      "Cmd": jsonArray(engineFlags + hardware.engineFlags),
      "Env": jsonArray(flags.allValues("engine-env")),
      "Labels": .object([
        .init(DockerMachine.ContainerLabelKey.driver, .string(driver.name)),
        .init(DockerMachine.ContainerLabelKey.flags, .string(given.text)),
      ]),
      "HostConfig": ["Privileged": true, "NetworkMode": .string(DockerMachine.network)],
      "NetworkingConfig": [
        "EndpointsConfig": .object([
          .init(DockerMachine.network, ["IPAMConfig": ["IPv4Address": .string(address.description)]])
        ])
      ],
    ]
  }

  /// The command-line flags of the machine's engine, in the order of the real boot2docker profile.
  ///
  /// Source: docker/machine v0.16.2 `libmachine/provision/boot2docker.go` (`GenerateDockerOptions`).
  private var engineFlags: [String] {
    var arguments: [String] = []
    for label in flags.allValues("engine-label") + ["provider=\(driver.name)"] { arguments += ["--label", label] }
    for registry in flags.allValues("engine-insecure-registry") { arguments += ["--insecure-registry", registry] }
    for mirror in flags.allValues("engine-registry-mirror") { arguments += ["--registry-mirror", mirror] }
    for option in flags.allValues("engine-opt") { arguments.append("--" + option) }
    let storage = flags.stringValue("engine-storage-driver")
    return storage.isEmpty ? arguments : arguments + ["--storage-driver", storage]
  }
}
