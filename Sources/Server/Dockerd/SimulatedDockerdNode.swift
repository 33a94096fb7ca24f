import Engine
import EngineTypes
import HTTP
import LabServer
import LabStore
import NIOCore
import OSSupport
import SimBase
import SimKernel
import Simulation
import SwarmNode
import World

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// One daemon's node in a `SharedSimulationServer`, with its real resources: sockets, data root, manager port and the
/// stand-in processes for its containers.
final class SimulatedDockerdNode {
  let host: HostID
  /// The connection to the node's `dockerd` process, or nil after that process exits. With `--live-restore`, the node's
  /// containers keep running after the exit.
  private(set) var daemon: HTTPConnection?
  /// The client for the legacy Docker plugins that are installed on the real machine.
  let plugins: LegacyPluginClient

  private let served: LabServerSimulation
  private let root: DockerdDataRoot
  private let standIns: ContainerPlaceholderProcesses
  private var settings: DaemonOptionValues
  private var endpoints: DaemonListeners?
  private var managerPort: ListeningSocket?
  /// The IDs of the real placeholder processes that represent the node's containers. The set includes one spare
  /// process, which is started in advance for the next container.
  private var processes: Set<Int> = []
  /// The instant at which a stopping node gives up waiting for its containers.
  private var stopDeadline: Instant?
  /// The engine's event count at the last `persistAndUpdateProcessesAndPlugins`.
  private var syncedEventCount = 0
  /// The write error that was last logged, or nil if the data root is up to date.
  private var failure: LabError?

  private var node: SwarmNode { served.world.node(host) }

  /// Boots the node from the state in its `--data-root` folder, or creates a new node if that folder is empty.
  init(
    _ settings: DaemonOptionValues, as host: HostID, in served: LabServerSimulation,
    standIns: ContainerPlaceholderProcesses,
    on loop: any EventLoop
  ) throws(LabError) {
    self.settings = settings
    self.host = host
    self.served = served
    self.standIns = standIns
    root = try DockerdDataRoot(settings.dataRoot)
    plugins = LegacyPluginClient(in: settings["plugin-folder"], on: loop)
    let flags = try settings.makeDaemonFlags(engineID: root.engineID)
    if let reason = flags.swarmIncompatibility, root.disk.isInSwarm {
      throw .refused("failed to start cluster component: \(reason)")
    }
    let hostname = settings["hostname"] ?? LocalMachineInfo.hostname
    applyDaemonEvent(.started(hostname: hostname, flags, root.disk))
    plugins.found = { [weak self] in self?.applyDaemonEvent(.hostEvent(.found($0))) }
    plugins.writeError = { [weak self] in self?.log(.error, $0) }
    plugins.activateVolumePlugins(node.engine.volumes)
    reserveManagerPortAndSpareProcess()
  }

  private func applyDaemonEvent(_ event: DaemonEvent) { served.simulation.acceptInput(.daemon(host, event)) }

  /// Writes a line to the daemon's log.
  func log(_ level: DaemonLogLevel, _ message: String) {
    daemon?.sendChunk(Array((level.formatLine(message) + "\n").utf8))
  }

  // MARK: The daemon

  /// Opens the node's sockets and reports the result to the daemon.
  func openListeners(reportingTo daemon: HTTPConnection, on server: LabServer) throws(LabError) {
    let endpoints = try DaemonListeners(settings, node: host.index, of: server)
    self.daemon = daemon
    self.endpoints = endpoints
    endpoints.open { [self] result in
      switch result {
      case .success(let places):
        daemon.beginStreaming(EngineResponse(status: 200))
        log(.info, "Daemon has completed initialization")
        for address in places { log(.info, "API listen on \(address)") }
      case .failure(let error):
        self.daemon = nil
        endpoints.close()
        daemon.sendErrorAndClose(status: 500, message: "failed to load listeners: \(error)")
      }
    }
  }

  /// Applies reloaded settings.
  func reload(_ settings: DaemonOptionValues) throws(LabError) {
    applyDaemonEvent(.hostEvent(.reloaded(try settings.makeDaemonFlags(engineID: root.engineID))))
    self.settings = settings
    log(.info, "Reloaded configuration")
  }

  /// Starts a graceful shutdown.
  func beginShutdown() {
    if outlivesDaemon { return closeSocketsAndEndDaemonLog() }
    endpoints?.close()
    let seconds = settings["shutdown-timeout"].flatMap { Int64($0) } ?? 15
    stopDeadline = seconds < 0 ? .distantFuture : served.world.now + .seconds(seconds)
    applyDaemonEvent(.stopping)
  }

  /// Closes the node's sockets and ends the log stream, which lets the daemon exit.
  func closeSocketsAndEndDaemonLog() {
    endpoints.take()?.close()
    daemon.take()?.endStream()
  }

  private var outlivesDaemon: Bool {
    settings.isFlagEnabled("live-restore") && node.engine.hasRunningContainers && !root.isRemoved
  }

  /// Whether the node has finished stopping, so that `tearDown` should be called.
  var isOver: Bool {
    if daemon == nil { return !outlivesDaemon }
    return stopDeadline.map { $0 <= served.world.now || !node.engine.hasRunningContainers } ?? false
  }

  /// Removes the node from the simulation and releases its real resources.
  func tearDown() {
    persistToDataRoot()
    root.close { log(.error, "the data root is not up to date: \($0)") }
    plugins.notifyPluginsOfVolumeChanges(node.engine)
    applyDaemonEvent(.ended)
    bindManagerPortOnHost()
    for pid in processes { standIns.killProcess(pid) }
  }

  // MARK: Real resources

  /// Reserves the real resources that the node's next event may need: the manager's port, and a spare placeholder
  /// process for a container.
  func reserveManagerPortAndSpareProcess() {
    bindManagerPortOnHost()
    if node.engine.sparePID == nil { spawnSparePlaceholderProcess() }
  }

  /// Binds the manager's port on the real machine, although no traffic uses it. Binding reserves the port, and makes a
  /// port conflict fail as it would in Docker.
  private func bindManagerPortOnHost() {
    guard let address = node.managerAddress else {
      if let port = managerPort.take() { close(port.file) }
      return
    }
    if managerPort != nil { return }
    do throws(IOError) {
      let ip = address.ip.hasPrefix("127.") ? address.ip : NetAddress.loopbackIP
      managerPort = try ListeningSocket(on: ip, port: address.port, isUDP: false)
    } catch {
      applyDaemonEvent(.hostEvent(.cannotListen(errnoMessage(error.errnoCode))))
    }
  }

  private func spawnSparePlaceholderProcess() {
    guard let pid = standIns.spawnProcessReturningPID() else { return }
    processes.insert(pid)
    applyDaemonEvent(.hostEvent(.spareProcess(pid)))
  }

  /// Forwards a signal that a stand-in process received, if that process belongs to this node.
  func forwardSignal(named name: String, receivedByPID pid: Int) {
    if !processes.contains(pid) { return }
    if node.engine.sparePID == pid {
      spawnSparePlaceholderProcess()
    } else {
      applyDaemonEvent(.hostEvent(.signal(name, process: pid)))
    }
  }

  /// Writes the node's changed state to its data root, and logs any new write error.
  func persistToDataRoot() {
    do throws(LabError) {
      try root.persist(node, in: served.world)
      failure = nil
    } catch {
      if error != failure { log(.error, "the data root is not up to date: \(error)") }
      failure = error
    }
  }

  /// Persists the node, kills the stand-in processes that are no longer needed, and notifies plugins of changes.
  func persistAndUpdateProcessesAndPlugins() {
    persistToDataRoot()
    let engine = node.engine
    if engine.eventEnd == syncedEventCount { return }
    syncedEventCount = engine.eventEnd
    let needless = processes.subtracting(engine.containers.map(\.state.pid) + [engine.sparePID ?? 0])
    for pid in needless { standIns.killProcess(pid) }
    processes.subtract(needless)
    plugins.notifyPluginsOfVolumeChanges(engine)
  }
}
