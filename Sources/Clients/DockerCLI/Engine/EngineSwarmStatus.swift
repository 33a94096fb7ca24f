import SimBase

/// An engine's swarm membership and role, from the `Swarm` header of its ping response.
///
/// The help omits commands that the engine cannot run: a worker's `docker --help` has no `service`.
/// Source: docker/docker `client/ping.go`; docker/cli `cmd/docker/docker.go` (`hideUnsupportedFeatures`).
package struct EngineSwarmStatus: Equatable {
  /// The swarm role that a command or flag requires of the engine.
  package enum RequiredSwarmRole: Sendable {
    case manager
    /// The engine must belong to a swarm, in any role or state.
    case member
  }

  private let state: String
  private let isManager: Bool

  /// Parses the `Swarm` header, such as `inactive` or `active/manager`.
  package init(header: String) {
    let parts = header.splitOnce("/")
    state = parts?.before ?? header
    isManager = parts?.after == "manager"
  }

  /// Returns whether the engine has the required swarm role.
  package func meets(_ requirement: RequiredSwarmRole) -> Bool {
    switch requirement {
    case .manager: isManager
    case .member: state != "inactive"
    }
  }
}
