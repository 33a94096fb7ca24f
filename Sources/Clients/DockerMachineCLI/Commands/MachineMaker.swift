import DockerCLI
import EngineTypes
import SimBase

/// Creates and starts the `docker:dind` container that backs a machine.
struct MachineMaker {
  static let image = (name: "docker", tag: "dind")

  let name: String
  let driver: Driver
  let flags: MachineFlags
  let inventory: MachineInventory

  /// Creates and starts the machine. Returns a notice for the user if it did not get the requested address.
  func make() throws(CLIError) -> String? {
    var addresses = try MachineAddresses(in: inventory)
    let request = IPv4Address(flags.text("generic-ip-address"))
    var wanted = request.flatMap { addresses.isFree($0) ? $0 : nil }
    while let address = wanted ?? addresses.next {
      let id = try create(at: address)
      do throws(CLIError) {
        try inventory.engine.post("/containers/\(id)/start")
        if flags.text("generic-ip-address").isEmpty || address == request { return nil }
        return "The lab has no free machine at \(flags.text("generic-ip-address")): this one is at \(address)."
      } catch {
        try inventory.engine.delete("/containers/\(id)", ["force": "1", "v": "1"])
        // A concurrent `create` took the address first.
        guard error.message.includes("Address already in use") else { throw error }
        addresses.markUsed(address)
        wanted = nil
      }
    }
    throw CLIError("no address is free in the network \(Machine.network)")
  }

  private func create(at address: IPv4Address) throws(CLIError) -> String {
    func post() throws(CLIError) -> String {
      try inventory.engine.post("/containers/create", ["name": name], body: body(at: address))["Id"].string ?? ""
    }
    do throws(CLIError) {
      return try post()
    } catch {
      guard error.isNotFound, error.message.includes("No such image") else { throw error }
      try inventory.engine.pull(Self.image.name, tag: Self.image.tag)
      return try post()
    }
  }

  private func body(at address: IPv4Address) -> JSON {
    func texts(_ texts: [String]) -> JSON { .array(texts.map { .string($0) }) }
    let kept = flags.given.filter { Driver.isSafeToStore($0.key) }
    let given = JSON.object(kept.map { JSON.Field($0.key, texts($0.value)) })
    return [
      "Image": .string("\(Self.image.name):\(Self.image.tag)"), "Hostname": .string(name), "Cmd": texts(engineFlags),
      "Env": texts(flags.list("engine-env")),
      "Labels": .object([
        .init(Machine.Label.driver, .string(driver.name)), .init(Machine.Label.flags, .string(given.text)),
      ]),
      "HostConfig": ["Privileged": true, "NetworkMode": .string(Machine.network)],
      "NetworkingConfig": [
        "EndpointsConfig": .object([
          .init(Machine.network, ["IPAMConfig": ["IPv4Address": .string(address.description)]])
        ])
      ],
    ]
  }

  /// The command-line flags of the machine's engine, in the order of the real boot2docker profile.
  ///
  /// Source: docker/machine v0.16.2 `libmachine/provision/boot2docker.go` (`GenerateDockerOptions`).
  private var engineFlags: [String] {
    var words: [String] = []
    for label in flags.list("engine-label") + ["provider=\(driver.name)"] { words += ["--label", label] }
    for registry in flags.list("engine-insecure-registry") { words += ["--insecure-registry", registry] }
    for mirror in flags.list("engine-registry-mirror") { words += ["--registry-mirror", mirror] }
    for option in flags.list("engine-opt") { words.append("--" + option) }
    let storage = flags.text("engine-storage-driver")
    return storage.isEmpty ? words : words + ["--storage-driver", storage]
  }
}
