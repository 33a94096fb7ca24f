import EngineTypes
import SimKernel
import SwarmManager
import SwarmModel

/// A node's swarm status, which decides whether its API accepts manager requests.
public enum NodeSwarmStatus: Sendable, Equatable {
  /// The node is not in a swarm, or its swarm component is not running.
  case inactive
  /// The node is a worker.
  case worker
  /// A manager whose control API is not up yet.
  case managerStarting
  /// A manager that waits for its unlock key.
  case locked
  /// A manager that serves the control API.
  case manager

  /// The "not a manager" error that a node with this status returns for a control API request; nil for an active
  /// manager.
  ///
  /// Source: moby/moby `daemon/cluster/cluster.go` (`errNoManager`), `daemon/cluster/errors.go`.
  public var notManagerError: APIError? {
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

  /// The error for an unlock request on a node with this status; nil if the node is locked.
  public var unlockError: APIError? {
    switch self {
    case .locked: nil
    case .manager: APIError(.conflict, "swarm is not locked")
    case .inactive, .worker, .managerStarting: notManagerError
    }
  }
}

// Swarm membership errors. Source: moby/moby `daemon/cluster/errors.go`, `daemon/cluster/swarm.go`.

extension APIError {
  /// The error for `init` or `join` on a node that is already a member.
  public static let alreadyInSwarm = APIError(
    .unavailable,
    "This node is already part of a swarm. "
      + "Use \"docker swarm leave\" to leave this swarm and join another one.")

  /// The error for a join that takes longer than 20 s. The join continues in the background.
  public static let joinTimeout = APIError(
    .unavailable,
    "Timeout was reached before node joined. The attempt to join the swarm will continue in the background. "
      + "Use the \"docker info\" command to see the current swarm status of your node.")

  /// The error for a well-formed but wrong unlock key.
  public static let wrongUnlockKey = APIError(
    .unauthorized, "swarm could not be unlocked: invalid key provided")

  /// The error for a malformed unlock key.
  public static let malformedUnlockKey = APIError(.invalidParameter, "invalid key string")

  /// The error for a malformed join token.
  public static let malformedJoinToken = APIError(.system, "invalid join token")

  /// The error for leaving a locked swarm without force.
  public static let leaveLocked = APIError(
    .unavailable,
    "Swarm is encrypted and locked. Please unlock it first or use `--force` to ignore this message.")

  /// Returns the error for a manager that tries to leave the swarm without `--force`.
  ///
  /// - Parameters:
  ///   - isActive: whether the manager serves the control API.
  ///   - counts: the numbers of reachable and unreachable managers, including this one; nil if they could not be
  /// queried.
  public static func managerLeaveError(
    isServingControlAPI isActive: Bool, isReachable: Bool, managerCounts counts: (reachable: Int, unreachable: Int)?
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

// Address resolution errors. Source: moby/moby `daemon/cluster/listen_addr.go`.

extension APIError {
  private static func invalidAddressError(_ text: String) -> APIError { APIError(.invalidParameter, text) }

  /// The error for a listen address that is neither an IP address nor an interface.
  public static let badListenAddress = invalidAddressError(
    "listen address must be an IP address or network interface (with optional port number)")
  /// The error for an advertise address that is neither an IP address nor an interface.
  public static let badAdvertiseAddress = invalidAddressError(
    "advertise address must be a non-zero IP address or network interface (with optional port number)")
  /// The error for an invalid default advertise address in the daemon's configuration.
  public static let badDefaultAdvertiseAddress = invalidAddressError(
    "default advertise address must be a non-zero IP address or network interface (without a port number)")
  /// Returns the error for a listen address that cannot be bound.
  public static func listenError(on address: NetAddress, reason: String) -> APIError {
    APIError(.system, "manager stopped: failed to listen on remote API address: listen tcp \(address): bind: \(reason)")
  }
  /// The error for a data path address that is neither an IP address nor an interface.
  public static let badDataPathAddress = invalidAddressError(
    "data path address must be a non-zero IP address or network interface (without a port number)")
  /// Returns the error for a listen address that cannot be parsed.
  public static func unparsableListenAddressError(_ text: String) -> APIError {
    invalidAddressError("could not parse listen address \(text)")
  }
}
