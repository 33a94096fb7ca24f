import EngineTypes
import SimBase
import SwarmModel

/// A successful response of the control API. Its objects are shared with the store.
public enum ControlAPIReply: Sendable {
  /// The request succeeded and has no result.
  case done
  /// An object was created, with this ID and these warnings.
  case created(id: String, warnings: [String])
  /// A service was updated. The value holds any warnings for the client.
  case serviceUpdated(warnings: [String])
  /// One node.
  case node(NodeWithManagerStatus)
  /// Nodes, ascending by ID.
  case nodes([NodeWithManagerStatus])
  /// One service.
  case service(Shared<Service>)
  /// Services, ascending by ID.
  case services([ServiceWithTaskCounts])
  /// One task.
  case task(Shared<SwarmTask>)
  /// Tasks, ascending by ID.
  case tasks([Shared<SwarmTask>])
  /// One network.
  case network(Shared<Network>)
  /// Networks, ascending by ID.
  case networks([Shared<Network>])
  /// One secret. Its data must not be shown to clients.
  case secret(Shared<Secret>)
  /// Secrets, ascending by ID.
  case secrets([Shared<Secret>])
  /// One config.
  case config(Shared<Config>)
  /// Configs, ascending by ID.
  case configs([Shared<Config>])
  /// One cluster volume.
  case volume(Shared<ClusterVolume>)
  /// Cluster volumes, ascending by ID.
  case volumes([Shared<ClusterVolume>])
  /// The cluster object. Its private keys must not be shown to clients.
  case cluster(Shared<Cluster>)
  /// The unlock key's text; empty without autolock.
  case unlockKey(String)
  /// The cluster with its node and manager counts.
  case summary(DockerInfoSwarmSummary)
  /// The ID of the task that represents a new network attachment.
  case attached(TaskID)
}

/// A node with its Raft membership status.
public struct NodeWithManagerStatus: Sendable, Equatable {
  public var node: Shared<Node>
  /// The node's Raft membership; nil if the node is not a manager.
  public var manager: RaftMembershipView.Member?

  public init(_ node: Shared<Node>, manager: RaftMembershipView.Member? = nil) {
    self.node = node
    self.manager = manager
  }
}

/// A service with its task counts, if they were requested.
public struct ServiceWithTaskCounts: Sendable, Equatable {
  public var service: Shared<Service>
  /// The service's task counts; nil if they were not requested.
  public var status: ServiceTaskCounts?

  public init(_ service: Shared<Service>, status: ServiceTaskCounts? = nil) {
    self.service = service
    self.status = status
  }
}

/// The swarm information that `docker info` shows.
public struct DockerInfoSwarmSummary: Sendable, Equatable {
  public var cluster: Shared<Cluster>
  /// How many nodes there are.
  public var nodes: Int
  /// The number of nodes that are Raft members.
  public var managers: Int

  public init(cluster: Shared<Cluster>, nodes: Int, managers: Int) {
    self.cluster = cluster
    self.nodes = nodes
    self.managers = managers
  }
}

/// The ID that a manager assigns to a control API call, to match the response to it.
public struct ControlAPICallID: Hashable, Comparable, Sendable {
  public var raw: UInt64

  public init(_ raw: UInt64) { self.raw = raw }

  public static func < (a: ControlAPICallID, b: ControlAPICallID) -> Bool { a.raw < b.raw }
}

/// The reply or error for one control API call.
public struct ControlAPICallResult: Sendable {
  public var id: ControlAPICallID
  public var result: Result<ControlAPIReply, APIError>

  public init(_ id: ControlAPICallID, _ result: Result<ControlAPIReply, APIError>) {
    self.id = id
    self.result = result
  }
}
