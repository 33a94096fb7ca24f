import EngineTypes
import SimKernel
import SwarmManager
import SwarmModel

/// Where a node stands in a swarm, as far as its API goes.
public enum SwarmStanding: Sendable, Equatable {
  /// In no swarm, or its part of it does not run.
  case inactive
  /// A worker.
  case worker
  /// A manager whose control API is not up yet.
  case managerStarting
  /// A manager that waits for its unlock key.
  case locked
  /// A manager that serves.
  case manager

  /// Why it does not take requests for the control API; nil for a manager that serves.
  ///
  /// Source: moby/moby `daemon/cluster/cluster.go` (`errNoManager`), `daemon/cluster/errors.go`.
  public var managerRefusal: APIError? {
    let notManager = "This node is not a swarm manager. "
    switch self {
    case .inactive:
      return APIError(
        .unavailable,
        notManager
          + "Use \"docker swarm init\" or \"docker swarm join\" to connect this node to swarm and try again.")
    case .worker:
      return APIError(
        .unavailable,
        notManager + "Worker nodes can't be used to view or modify cluster state. "
          + "Please run this command on a manager node or promote the current node to a manager.")
    case .managerStarting:
      return APIError(
        .unavailable, notManager + "Manager is being prepared or has trouble connecting to the cluster.")
    case .locked:
      return APIError(
        .unavailable,
        "Swarm is encrypted and needs to be unlocked before it can be used. "
          + "Please use \"docker swarm unlock\" to unlock it.")
    case .manager: return nil
    }
  }

  /// Why it cannot be unlocked; nil where it is locked.
  public var unlockRefusal: APIError? {
    switch self {
    case .locked: nil
    case .manager: APIError(.conflict, "swarm is not locked")
    case .inactive, .worker, .managerStarting: managerRefusal
    }
  }
}

// Refusals of a node's own membership. Source: moby/moby `daemon/cluster/errors.go`, `daemon/cluster/swarm.go`.

extension APIError {
  /// Init or join on a member.
  public static let alreadyInSwarm = APIError(
    .unavailable,
    "This node is already part of a swarm. "
      + "Use \"docker swarm leave\" to leave this swarm and join another one.")

  /// A join that takes longer than 20 s; it goes on all the same.
  public static let joinTimeout = APIError(
    .unavailable,
    "Timeout was reached before node joined. The attempt to join the swarm will continue in the background. "
      + "Use the \"docker info\" command to see the current swarm status of your node.")

  /// The unlock key has the right form but is another one.
  public static let wrongUnlockKey = APIError(
    .unauthorized, "swarm could not be unlocked: invalid key provided")

  /// A text that is no unlock key.
  public static let malformedUnlockKey = APIError(.invalidParameter, "invalid key string")

  /// A text that is no join token.
  public static let malformedJoinToken = APIError(.system, "invalid join token")

  /// Init or join on a daemon whose containers outlive it.
  public static let restoresLive = APIError(
    .system, "--live-restore daemon configuration is incompatible with swarm mode")

  /// Leaving a locked swarm.
  public static let leaveLocked = APIError(
    .unavailable,
    "Swarm is encrypted and locked. Please unlock it first or use `--force` to ignore this message.")

  /// Why a manager does not leave without force. `reachable` and `unreachable` count managers, itself included; both nil
  /// where they could not be asked for. `isActive` says whether its control API serves.
  public static func leaveAsManager(
    isActive: Bool, isReachable: Bool, counts: (reachable: Int, unreachable: Int)?
  ) -> APIError {
    var text = "You are attempting to leave the swarm on a node that is participating as a manager. "
    if !isActive {
      text += "Doing so may lose the consensus of your cluster. "
    } else if isReachable, let (reachable, unreachable) = counts, reachable - 2 <= unreachable {
      if reachable == 1 && unreachable == 0 {
        text += "Removing the last manager erases all current state of the swarm. "
        return APIError(.unavailable, text + "Use `--force` to ignore this message. ")
      }
      text += "Removing this node leaves \(reachable - 1) managers out of \(reachable + unreachable). "
      text += "Without a Raft quorum your swarm will be inaccessible. "
    }
    text += "The only way to restore a swarm that has lost consensus is to reinitialize it with "
    text += "`--force-new-cluster`. Use `--force` to suppress this message."
    return APIError(.unavailable, text)
  }
}

// Refusals where addresses are looked for. Source: moby/moby `daemon/cluster/listen_addr.go`.

extension APIError {
  private static func address(_ text: String) -> APIError { APIError(.invalidParameter, text) }

  /// A listen address that is neither an address nor an interface.
  public static let badListenAddress = address(
    "listen address must be an IP address or network interface (with optional port number)")
  /// An advertised address that is neither.
  public static let badAdvertiseAddress = address(
    "advertise address must be a non-zero IP address or network interface (with optional port number)")
  /// The same for what the daemon was started with.
  public static let badDefaultAdvertiseAddress = address(
    "default advertise address must be a non-zero IP address or network interface (without a port number)")
  /// A listen address that the machine does not give, and its reason.
  public static func cannotListen(on address: NetAddress, _ reason: String) -> APIError {
    APIError(.system, "manager stopped: failed to listen on remote API address: listen tcp \(address): bind: \(reason)")
  }
  /// A data path address that is neither.
  public static let badDataPathAddress = address(
    "data path address must be a non-zero IP address or network interface (without a port number)")
  /// A listen address without a port that can be found.
  public static func unparsableListenAddress(_ text: String) -> APIError {
    address("could not parse listen address \(text)")
  }
}
