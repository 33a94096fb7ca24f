import Dataplane
import Engine
import EngineAPI
import EngineTypes
import SimBase
import SimKernel
import SimSockets
import SwarmNode
import Workloads

/// A port of a node that somebody listens on for everybody.
public struct NodePort: Hashable, Comparable, Sendable {
  /// Its number.
  public var number: UInt16
  /// Its protocol.
  public var transport: Transport
  /// The address of the node that it is open on; `0.0.0.0` for all.
  public var address: IPv4Address

  /// By number, then by protocol.
  public static func < (a: NodePort, b: NodePort) -> Bool {
    (a.number, a.transport, a.address) < (b.number, b.transport, b.address)
  }
}

/// What a door needs to know that opens the lab's ports outside it. Looking changes nothing: it leaves no trace in the history.
extension World {
  /// A number that is another one as soon as a node may have opened or closed a port for a container.
  ///
  /// While news of a port is under way to the nodes, or some do not hear of others, it changes ten times a second by itself.
  public var portsMark: UInt64 {
    var mark = traffic.endpoints.revision &* 31 &+ traffic.gossip.revision
    for host in hosts {
      let events = self[host].isUp ? UInt64(self[host].engine.eventEnd) + 1 : 0
      mark = mark &* 31 &+ events
    }
    if !traffic.gossip.hasTold(traffic.endpoints, by: now) {
      mark = mark &* 31 &+ UInt64(now.nanoseconds / 100_000_000)
    }
    return mark
  }

  /// The name of the service or the container that a port of a node leads to; nil where it leads to nobody now.
  public mutating func destination(of port: SocketAddress, over transport: Transport, at host: HostID) -> String? {
    for record in self[host].engine.networks where record.isIngress {
      let picture = picture(of: record.id, at: host)
      if let task = picture.tasks(behind: port.port, over: transport)?.rotation.places.first {
        return self[task.owner].engine.container(task.record.container)?.publisher
      }
    }
    let container =
      self[host].engine.publisher(of: port.port, over: transport, at: port.ip)?.container
      ?? self[host].engine.hostListener(on: ContainerPort(port.port, transport))
    return container.flatMap { self[host].engine.container($0)?.publisher }
  }

  /// Whether something that a caller has sent has yet to arrive: it is on its way, or its way is closed, or a node stands
  /// still.
  public func isOnItsWay(from caller: RequestID) -> Bool {
    guard let id = traffic.sockets[.caller(caller)], let flow = traffic.flows[id] else { return false }
    if let host = flow.listener?.host, sites[host].isFrozen { return true }
    return !flow.there.waiting.isEmpty || flow.there.lastArrival > now
  }
}

extension Container {
  /// Who has published its ports: its service, or itself.
  fileprivate var publisher: String { task?.value.serviceName ?? name }
}

/// The ports of many nodes, looked at one after the other: where all nodes hear of each other, one picture of the routing mesh
/// does for all of them.
public struct PortSurvey: Sendable {
  private let isShared: Bool
  private var meshes = Table<EngineNetworkID, [MeshPort]>()

  /// A survey that begins now.
  public init(of world: World) {
    // No table at all is an old one: the answer is whether everybody hears everybody.
    isShared = world.traffic.gossip.hasTold(EndpointTable(), by: world.now)
  }

  /// The ports of a node that lead to containers: published on the routing mesh or on the node, or listened on in the node's
  /// own network. In order, each once.
  public mutating func ports(of host: HostID, in world: inout World) -> [NodePort] {
    if !world[host].isUp { return [] }
    var ports = Table<NodePort, Bool>()
    for record in world[host].engine.networks where record.isIngress {
      let known = isShared ? meshes[record.id] : nil
      let mesh = known ?? world.picture(of: record.id, at: host).meshPorts
      meshes[record.id] = mesh
      for port in mesh { ports[NodePort(number: port.published, transport: port.transport, address: .any)] = true }
    }
    for port in world[host].engine.publishedPorts {
      ports[NodePort(number: port.hostPort, transport: port.port.transport, address: port.address)] = true
    }
    return ports.keys
  }
}
