import Engine
import EngineTypes
import SimBase
import SwarmNode
import Workloads

extension ContainerAPICall {
  /// Executes the container call and returns its response, or returns the operation that will complete it.
  func execute(
    for version: APIVersion, on node: inout SwarmNode, at now: Instant
  ) throws(APIError) -> ResponseOrPendingOperation {
    switch self {
    case .list(let request): return .answer(try .listContainers(request, on: node.engine, at: now, for: version))
    case .create(let name, let platform, let config):
      let wanted = version < APIVersion("1.41") ? "" : platform
      try ImagePlatformParser.checkLocalImageHasPlatform(
        wanted, imageName: config.field("Image").string ?? "", on: node.engine)
      return .answer(
        try .createContainer(
          named: name, body: config, namesPlatform: !wanted.isEmpty, for: version, on: &node, at: now))
    case .inspect(let name, let withSize):
      return .answer(try .inspectContainer(name, withSize: withSize, on: node.engine, at: now, for: version))
    case .logs(let name, let options): return .operation(ContainerLogsOperation(name, options, for: version))
    case .top(let name, let arguments):
      return .answer(try .listProcesses(inContainer: name, psArguments: arguments, on: &node, at: now))
    case .changes(let name): return .answer(try .listFileChanges(inContainer: name, on: &node, at: now))
    case .stats(let name, let isStream, let isOneShot):
      return .operation(ContainerStatsOperation(name, isStream: isStream, isOneShot: isOneShot, version: version))
    case .start(let name): return .operation(ContainerLifecycleOperation(.start, name))
    case .stop(let name, let signal, let seconds):
      return .operation(ContainerLifecycleOperation(.stop(signal: signal, seconds: seconds), name))
    case .restart(let name, let signal, let seconds):
      return .operation(ContainerLifecycleOperation(.restart(signal: signal, seconds: seconds), name))
    case .kill(let name, let signal): return .operation(ContainerLifecycleOperation(.kill(signal: signal), name))
    case .wait(let name, let condition): return .operation(ContainerWaitOperation(name, condition))
    case .attach(let name, let options): return .operation(ContainerAttachOperation(name, options, for: version))
    case .attachWebSocket(let name, let options, let handshake):
      return .operation(ContainerAttachOperation(name, options, overWebSocket: handshake, for: version))
    case .remove(let name, let force, let volumes, let link):
      if link {
        try node.mutateEngineThrowingAPIError(at: now) { engine, _ throws(EngineError) in
          try engine.removeLink(named: name)
        }
        return .answer(.emptyResponse(204))
      }
      return .operation(ContainerLifecycleOperation(.remove(force: force, volumes: volumes), name))
    case .pause(let name):
      try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
        try engine.pauseContainer(.typed(name), at: now, into: &out)
      }
      return .answer(.emptyResponse(204))
    case .unpause(let name):
      try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
        try engine.unpauseContainer(.typed(name), at: now, into: &out)
      }
      return .answer(.emptyResponse(204))
    case .rename(let name, let newName):
      try node.mutateEngineThrowingAPIError(at: now) { engine, out throws(EngineError) in
        try engine.renameContainer(.typed(name), to: newName, at: now, into: &out)
      }
      return .answer(.emptyResponse(204))
    case .resize(let name, let height, let width):
      let container = try rethrowingAsAPIError { () throws(EngineError) in try node.engine.container(.typed(name)) }
      if !container.state.isRunning { throw APIError(.notRunning(container.id)) }
      let size = [("height", String(height)), ("width", String(width))]
      node.mutateEngine(at: now) { $0.emitEvent("resize", of: container.id, attributes: size, at: now, into: &$1) }
      return .answer(.emptyResponse())
    case .update(let name, let config):
      return .answer(try .updateContainer(name, body: config, for: version, on: &node, at: now))
    case .exec(let name, let config):
      if (try? DetachKeyScanner(config.detachKeys)) == nil {
        throw APIError(.system, "Invalid escape keys (\(config.detachKeys)) provided")
      }
      return .operation(ExecCreateOperation(container: name, spec: ExecSpec(config)))
    case .statPath(let name, let path):
      return .answer(try .pathStatResponse(container: name, path: path, on: &node, at: now))
    case .getArchive(let name, let path):
      return .answer(try .pathArchiveResponse(container: name, path: path, on: &node, at: now))
    case .putArchive(let name, let path, let archive, let ownedByContainerUser):
      return .answer(
        try .extractArchive(
          archive, intoContainer: name, path: path, ownedByContainerUser: ownedByContainerUser, on: &node, at: now))
    case .export(let name): return .answer(try .exportContainer(name, on: &node, at: now))
    case .prune(let filters): return .answer(try .pruneContainers(filters, on: &node, at: now))
    }
  }
}

extension ExecAPICall {
  /// Executes the exec call and returns its response, or returns the operation that will complete it.
  func execute(for version: APIVersion, on node: SwarmNode) throws(APIError) -> ResponseOrPendingOperation {
    switch self {
    case .start(let id, let detach, let tty, let upgrades):
      return .operation(ExecStartOperation(id, detach: detach, tty: tty, upgrades: upgrades, for: version))
    case .inspect(let id):
      let exec = try rethrowingAsAPIError { () throws(EngineError) in try node.engine.findExec(id) }
      return .answer(.jsonResponse { $0.writeExecInspectResponse(exec) })
    case .resize(let id, _, _):
      try rethrowingAsAPIError { () throws(EngineError) in try node.engine.resizeExec(id) }
      return .answer(.emptyResponse())
    }
  }
}

extension ExecSpec {
  /// Creates the engine's exec spec from a client's request.
  fileprivate init(_ config: ExecConfig) {
    self.init(config.command)
    user = config.user
    isPrivileged = config.isPrivileged
    tty = config.tty
    attachStdin = config.attachesStdin
    attachStdout = config.attachesStdout
    attachStderr = config.attachesStderr
    detachKeys = config.detachKeys
    env = config.env
    workingDirectory = config.workingDir
  }
}

extension JSONWriter {
  /// Writes an exec process as `GET /exec/{id}/json` returns it.
  fileprivate mutating func writeExecInspectResponse(_ exec: ExecInstance) {
    object { writer in
      writer.field("ID", exec.id.description)
      writer.field("Running", exec.isRunning)
      if let code = exec.exitCode { writer.field("ExitCode", Int(code)) } else { writer.writeNullField("ExitCode") }
      writer.object("ProcessConfig") { writer in
        writer.field("tty", exec.spec.tty)
        writer.field("entrypoint", exec.spec.command.first ?? "")
        writer.field("arguments", Array(exec.spec.command.dropFirst()))
        writer.field("privileged", exec.spec.isPrivileged)
        writer.writeUnlessEmpty("user", exec.spec.user)
      }
      writer.field("OpenStdin", exec.spec.attachStdin)
      writer.field("OpenStderr", exec.spec.attachStderr)
      writer.field("OpenStdout", exec.spec.attachStdout)
      writer.field("CanRemove", false)
      writer.field("ContainerID", exec.container.description)
      writer.field("DetachKeys", exec.spec.detachKeys)
      writer.field("Pid", exec.pid)
    }
  }
}
