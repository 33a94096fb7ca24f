import Crypto
import Engine
import EngineTypes
import SimBase
import SimKernel
import SwarmManager
import SwarmModel
import SwarmNode

extension DockerInfoResponse {
  /// Builds a node's `docker info` data. `summary` is the cluster summary, which only a manager has.
  init(_ node: SwarmNode, summary: Result<DockerInfoSwarmSummary, APIError>?, at now: Instant) {
    self.init()
    let digits = Array(hexText(SHA256.digest("engine \(node.host.number) \(node.hostname)".utf8).prefix(16)))
    id = [0..<8, 8..<12, 12..<16, 16..<20, 20..<32].map { String(digits[$0]) }.joined(separator: "-")
    name = node.hostname
    daemon = node.engine.config.daemon
    volumeDrivers = node.engine.volumeDrivers
    let containers = node.engine.containers
    containersRunning = containers.count { $0.state.status == .running }
    containersPaused = containers.count { $0.state.status == .paused }
    containersStopped = containers.count - containersRunning - containersPaused
    images = node.engine.images.count
    cpus = node.engine.config.cpus
    labels = node.engine.config.daemon.labels
    genericResources = node.makeNodeDescription().resources.generic
    memory = Int64(node.engine.config.memory)
    eventListeners = node.isManager ? 1 : 0
    self.now = now + node.engine.condition.clockSkew
    swarm = DockerInfoSwarmSection(node)
    switch summary {
    case .success(let summary): swarm.summary = summary
    case .failure(let error): swarm.error = error.message
    case nil: break
    }
  }
}

extension DockerInfoSwarmSection {
  /// Builds the swarm section of `docker info` from the node's local state. For a locked node, most fields stay empty.
  init(_ node: SwarmNode) {
    self.init()
    switch node.localState {
    case .inactive: state = .inactive
    case .pending: state = .pending
    case .active: state = .active
    case .locked: state = .locked
    case .error(let text):
      // The node's swarm component is not running, so nothing else is known.
      state = .error
      error = text
      nodeAddress = node.advertisedIP
      return
    }
    if state == .locked {
      nodeAddress = node.advertisedIP
      error = NodeSwarmStatus.locked.notManagerError?.text ?? ""
      return
    }
    nodeID = node.nodeID
    nodeAddress = node.advertisedIP
    isManager = node.swarmStatus == .manager
    remoteManagers = node.remoteManagers.map { Peer(node: $0.node, address: $0.addr) }
  }
}
