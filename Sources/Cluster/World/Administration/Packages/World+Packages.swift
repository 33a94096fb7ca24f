import Engine
import EngineTypes
import Shell
import SimBase
import SimKernel
import SwarmNode

extension World {
  /// Returns the version that a node's engine runs, or will run when it starts.
  public func dockerVersion(of host: HostID) -> EngineVersion {
    if self[host].isUp { return self[host].engine.dockerVersion }
    return plan.nodes[host.index].daemon.installedEngineVersion(in: self[host].engine.machineFiles)
  }

  func packageDatabase(of host: HostID) throws(NodeAdminCommandError) -> NodePackageDatabase {
    try NodePackageDatabase(files: self[host].engine.machineFiles, flags: plan.nodes[host.index].daemon)
  }

  mutating func runPackageCommand(_ command: inout NodeAdminCommand) throws(NodeAdminCommandError)
    -> NodeAdminCommandResult
  {
    if command.progress != nil { return restartDockerAfterInstallation(&command) }
    let host: HostID = command.host
    let database = try packageDatabase(of: host)
    var apt = Apt(
      command, database: database, files: files(of: host), isDiskFull: isDiskFull(on: host), at: now)
    var reply = try apt.run()
    if let writes = apt.writes { applyFileChanges(writes, to: host) }
    if apt.restartsDocker {
      let restart = restartDockerAfterInstallation(&command)
      reply.error += restart.error
      reply.code = restart.code
    }
    return reply
  }

  /// Does what the post-installation script of `docker-ce` does.
  private mutating func restartDockerAfterInstallation(_ command: inout NodeAdminCommand) -> NodeAdminCommandResult {
    do { return try startStopOrRestartDocker(verb: "restart", command: &command) } catch {
      return NodeAdminCommandResult(
        error: error.message + "\nE: Sub-process /usr/bin/dpkg returned an error code (1)\n", code: 100)
    }
  }
}
