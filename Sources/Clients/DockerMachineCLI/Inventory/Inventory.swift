import DockerCLI
import EngineTypes
import SimBase

/// The machines of a lab, as containers of its host engine, and what can be done with one.
struct Inventory {
  let engine: EngineCalls
  let store: MachineStore
  /// Where the engine of a machine of this name can be reached from here, if not at the machine's own address.
  var door: (String) -> String? = { _ in nil }

  /// Every machine, in the order of `docker-machine ls`: by name, numbers by value, whatever the case.
  func all() throws(Failure) -> [Machine] {
    var machines = store.strangers
    for summary in try engine.get("/containers/json", ["all": "1"]).array ?? [] {
      if summary["NetworkSettings"]["Networks"][Machine.network].isNull { continue }
      // One that has gone since is no machine any more.
      if let machine = try inspect(summary["Id"].string ?? "") { machines.append(machine) }
    }
    return machines.sorted { $0.name < $1.name }.sorted(naturallyBy: { $0.name.lowercased() })
  }

  /// The machine of this name, if there is one.
  func find(_ name: String) throws(Failure) -> Machine? {
    // What cannot be a name may still be a path, or lead the engine to something.
    if !Machine.isName(name) { return nil }
    // An ID finds a container, but names no machine.
    if let machine = try inspect(name), machine.name == name { return machine }
    return store.stranger(name)
  }

  /// The machine of this name; throws where there is none.
  func machine(_ name: String) throws(Failure) -> Machine {
    if let machine = try find(name) { return machine }
    throw Failure(
      "Docker machine \(name.goQuoted) does not exist. Use \"docker-machine ls\" to list machines."
        + " Use \"docker-machine create\" to add a new one.")
  }

  private func inspect(_ container: String) throws(Failure) -> Machine? {
    do throws(Failure) {
      var machine = Machine(container: try engine.get("/containers/\(pathEscaped(container))/json"))
      if let known = machine, known.isRunning { machine?.url = door(known.name) ?? known.url }
      return machine
    } catch {
      if error.isNotFound { return nil }
      throw error
    }
  }

  // MARK: Power

  /// Starts a machine's container, or lets a paused one go on.
  func start(_ machine: Machine) throws(Failure) {
    try engine.post("\(try path(of: machine))/\(machine.state == .paused ? "unpause" : "start")")
  }

  func stop(_ machine: Machine) throws(Failure) { try engine.post("\(try path(of: machine))/stop") }
  func kill(_ machine: Machine) throws(Failure) { try engine.post("\(try path(of: machine))/kill") }
  func restart(_ machine: Machine) throws(Failure) { try engine.post("\(try path(of: machine))/restart") }

  /// Removes a machine with all that it holds, and what is written down of it.
  func remove(_ machine: Machine) throws(Failure) {
    if machine.container != nil { try engine.delete(try path(of: machine), ["force": "1", "v": "1"]) }
    try store.remove(machine.name)
  }

  /// The path of a machine's container; throws where it is none of the lab's.
  func path(of machine: Machine) throws(Failure) -> String {
    if let container = machine.container { return "/containers/\(container)" }
    throw Failure("\(machine.name.goQuoted) is no machine of the lab: only its address has been written down")
  }

  // MARK: Inside

  /// The version of a machine's engine; throws why it cannot be asked.
  func version(of machine: Machine) throws(Failure) -> String {
    if machine.container == nil {
      let answer = try EngineCalls(address: machine.url, host: store.host).get("/version")
      return answer["Version"].string ?? ""
    }
    let answer = try MachineProgram(["docker", "version", "--format", "{{.Server.Version}}"]).ask(machine, in: self)
    if answer.status == 0 { return answer.output.trimmed() }
    throw Failure("Unable to query docker version: \(answer.errors.trimmed())")
  }

  /// Waits until a machine's engine answers; throws why it does not.
  func waitForEngine(of machine: Machine) throws(Failure) {
    // A real one takes a second or two; sixty say that it will not come.
    for _ in 0..<600 {
      guard let now = try inspect(machine.container ?? ""), now.isRunning else {
        throw Failure("Unable to verify the Docker daemon is listening: \(try lastWords(of: machine))")
      }
      if (try? version(of: now)) != nil { return }
      if store.host.isInterrupted { throw Failure("interrupted while the engine was coming up") }
      engine.sleep(.milliseconds(100))
    }
    throw Failure("Unable to verify the Docker daemon is listening: Maximum number of retries (10) exceeded")
  }

  /// What a machine's engine said before it gave up.
  private func lastWords(of machine: Machine) throws(Failure) -> String {
    let stream = LogStream(
      stream: try engine.open("\(try path(of: machine))/logs", ["stderr": "1", "stdout": "1", "tail": "1"]),
      isFramed: true)
    var bytes: [UInt8] = []
    try stream.forEach { piece, _ in
      bytes += piece
      return true
    }
    let text = String(decoding: bytes, as: UTF8.self).trimmed()
    return text.isEmpty ? "the machine has stopped" : text
  }

  /// The client's certificates that a machine's engine has made.
  func keys(of machine: Machine) throws(Failure) -> ClientKeys {
    let archive = try engine.download("\(try path(of: machine))/archive", ["path": "/certs/client"])
    if let keys = ClientKeys(archive) { return keys }
    throw Failure("/certs/client has not all of ca.pem, cert.pem and key.pem")
  }

  /// Writes down how a machine is reached: its certificates and its description.
  func record(_ machine: Machine) throws(Failure) {
    try store.save(try keys(of: machine), in: store.folder(of: machine.name))
    try store.save(machine)
  }
}
