import Engine
import EngineAPI
import EngineTypes
import HTTP
import LabStore
import NIOConcurrencyHelpers
import NIOCore
import PortProxy
import RealContainers
import SimBase
import SimKernel
import Simulation
import World

/// Joins the lab's clients and its simulation to the nodes' real machines.
extension LabServer {
  /// Passes the laptop's `docker exec` or `docker cp` for a node to its machine. Returns false for any other request.
  func tryForwardToRealMachine(_ request: EngineRequest, from connection: HTTPConnection) -> Bool {
    guard let real, let forwarded = MachineRequest(request) else { return false }
    let node: Int? =
      switch forwarded.subject {
      case .container(let name): currentWorld.runningNode(forContainer: name)?.index
      case .exec(let id): real.machineExecs.withLockedValue { $0[id] }
      }
    guard let node else { return false }
    if plan.real?.machines == nil {
      guard forwarded.startsProcess else { return false }
      connection.sendErrorAndClose(status: 409, message: RealMachineSettings.describeAbsence(inLab: plan.name))
      return true
    }
    recordUse()
    forwardActionsToRealEngine()
    let (input, passage) = AsyncStream<[UInt8]>.makeStream()
    connection.receiver = ({ passage.yield($0) }, { passage.finish() })
    let bound = NIOLoopBound((server: self, connection: connection), eventLoop: loop)
    real.forward(forwarded, toMachineOf: node, input: input) { [loop] reply in
      loop.submit { bound.value.server.tryDeliver(replyOfMachine: reply, to: bound.value.connection) }
    }
    return true
  }

  /// Returns false if the client has disconnected.
  private func tryDeliver(replyOfMachine reply: RealEngineReply, to connection: HTTPConnection) -> Bool {
    guard connection.receiver != nil else { return false }
    switch reply {
    case .head(let head): connection.beginStreaming(head)
    case .bytes(let bytes): connection.sendChunk(bytes)
    case .end:
      // The client may connect next to a port that its command has opened.
      ports?.rescanChangedPorts()
      connection.receiver.take()?.close()
      connection.endStream()
    case .failure(let reason):
      connection.receiver.take()?.close()
      if connection.isWaiting {
        connection.sendErrorAndClose(status: 500, message: reason)
      } else {
        connection.closeImmediately()
      }
    }
    return true
  }

  package func runMachineCommand(
    _ arguments: [String], onNode node: Int, report: @escaping (MachineCommandEvent) -> Void
  ) -> RequestID {
    let run = CommandOutputCollector { [self] run in
      let failure = persistStateReturningError(synced: true)
      if let failure {
        report(.wrote(Array("swarmlab: it is done, but cannot be kept: \(failure)\n".utf8), isError: true))
      }
      syncListenersWithNodeStates()
      afterListenersOpen { report(.exited(failure == nil ? run.code ?? 0 : 1)) }
    }
    run.onOutput = { report(.wrote($0, isError: $1)) }
    let id = registerRequest(replyingTo: .command(run))
    submitInput(.run(id, node: node, arguments))
    return id
  }

  /// Returns the state of each node for the runtime, with that of its machine.
  func nodeSnapshotsWithMachines() -> [NodeStateForRealEngine] {
    var nodes = world.realNodeSnapshots(isClockPaused: pace.isStopped)
    for number in nodesLosingPower { nodes[number].isHalted = true }
    if plan.real?.machines == nil { return nodes }
    var lister = OpenPortLister(of: currentWorld)
    // A removed node is among these, so that its machine goes too.
    for host in nodes.indices.map({ HostID($0) }) where currentWorld.usesRealMachine(host) {
      let ports = lister.publishedPorts(of: host, in: &world.simulation.world)
      let socket = folder?.sockets.nodeSocketPath(forNode: machines[host.index].name)
      nodes[host.index].machine = RealMachineDesiredState(
        of: host, in: currentWorld, publishedPorts: ports, dockerSocketPath: socket)
    }
    return nodes
  }

  /// Where a machine has failed, or differs from its node.
  var realMachineGaps: [String] {
    let full: [String] = currentWorld.hosts.filter {
      currentWorld.hasRealMachine($0) && currentWorld.isDiskFull(on: $0)
    }
    .map { "\(machines[$0.index].name): its disk is full for Docker, but not for the programs of its machine" }
    guard let real else { return [] }
    return real.machineNotices.withLockedValue(\.values) + full + currentWorld.unattachedContainerMounts
  }
}
