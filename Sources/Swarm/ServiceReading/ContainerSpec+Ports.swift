import ImageCatalog
import SimBase
import SwarmModel

/// The ports on which a container's program listens.
extension ContainerSpec {
  /// The ports of an official database or cache; nil if the container runs none, or a setting or a file may move them.
  package var certainPorts: [UInt16]? {
    guard let profile, profile.match == .exact, !profile.model.servers.isEmpty, let known = profile.application,
      [.database, .cache].contains(known.role), configs.isEmpty
    else { return nil }
    let folders = DataReader(self, known: known).folders
    guard mounts.allSatisfy({ mount in folders.contains(where: cleanPath(mount.target).isWithin) }) else { return nil }
    let text = " " + settings.joined(separator: " ").lowercased()
    let mayMove =
      text.contains(/port(?![a-z])/) || [" -p", "conf", ".cnf", ".sh", "svr"].contains(where: text.includes)
    return mayMove ? nil : profile.config.tcpPorts
  }

  /// The port that a setting tells the program to listen on, by the usual names of such settings.
  package var statedPort: UInt32? {
    // A stock server ignores the variable PORT, which it may get from a list that the stack's services share.
    let isStock = profileOfServer.map { $0.application?.role.isStore == true || !$0.model.servers.isEmpty } ?? false
    let names = ["--port", "--listen-port", "LISTEN_PORT"] + (isStock ? [] : ["PORT"])
    return (variables + options).last { names.contains($0.key) }.flatMap { UInt32($0.value) }
  }

  /// The port of its own that its health check calls.
  package var checkedPort: UInt32? {
    let addresses = (healthcheck?.test ?? []).flatMap { NamedAddress.all(in: $0) }
    return addresses.first { ["localhost", "127.0.0.1", "0.0.0.0"].contains($0.host) }?.port
  }

  /// Returns whether an argument or a variable has a port's number.
  package func mentions(port: UInt32) -> Bool {
    settings.contains { setting in setting.split { !$0.isNumber }.contains("\(port)"[...]) }
  }

  /// The ports that the specs show it to listen on; empty if they show none.
  package var knownPorts: [UInt32] { statedPort.map { [$0] } ?? (certainPorts ?? []).map(UInt32.init) }
}
