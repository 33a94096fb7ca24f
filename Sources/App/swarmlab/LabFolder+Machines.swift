import ClusterControl
import DockerCLI
import Engine
import EngineTransport
import EngineTypes
import LabClient
import LabFiles
import LabStore
import OSSupport
import SimBase

extension LabFolder {
  /// Returns the machines that a name, a list or a selector of `chaos` means.
  func findMachines(_ text: String) throws(LabError) -> [String] {
    if Files.isSocket(sockets.nodeSocketPath(forNode: text)) { return [text] }
    if let machine = machine(withAlias: text) { return [machine] }
    let configuration = try readConfiguration()
    if NodeSelection.isSelector(text), !configuration.nodes.contains(where: { $0.name == text }) {
      return try LabControlSocketClient(self).post("/select", ["nodes": .string(text)])["names"].strings
    }
    _ = try configuration.nodeIndex(named: text)
    return [text]
  }

  func findMachine(_ text: String) throws(LabError) -> String {
    let names = try findMachines(text)
    if names.count == 1 { return names[0] }
    throw .refused(
      "this command takes one node, and \(text) are \(names.count). Name one, such as \(names.first ?? "leader").")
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
