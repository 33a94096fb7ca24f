import DockerCLI
import Engine
import EngineTransport
import EngineTypes
import LabStore
import OSSupport
import SimBase

extension LabFolder {
  /// Returns the name of the machine that a user means. Machines that were added after the lab's creation count.
  func findMachine(_ name: String) throws(LabError) -> String {
    if Files.isSocket(sockets.nodeSocketPath(forNode: name)) { return name }
    if let machine = machine(withAlias: name) { return machine }
    _ = try readConfiguration().nodeIndex(named: name)
    return name
  }

  /// Returns the name of the machine that has this second name in a running `ComposeLab`.
  func machine(withAlias alias: String) -> String? {
    guard (try? readConfiguration())?.isComposed == true,
      let laptop = try? BlockingEngineClient(host: clientMachineDockerHost()),
      let answer = try? laptop.send(EngineRequest("GET", "/containers/\(PercentEncoding.encode(alias))/json")),
      let container = try? JSON.parse(answer.body), container["Config"]["Labels"][Engine.nodeAliasLabel].string == alias
    else { return nil }
    return container["Name"].string.map { String($0.trimmingPrefix("/")) }
  }
}
