import SimBase

/// What an experiment believes about one service: what it needs in order to answer, and what it must not lose.
///
/// `ApplicationDescription` infers it from the stack's files. The user corrects it under `application:` in an
/// experiment file, whose keys are the raw values here.
struct ServiceDescription: Sendable {
  enum Key: String, CaseIterable, Comparable, Sendable {
    case role, needs, calls, state, paths, storage, writers, members, quorum, startup, critical

    static func < (a: Key, b: Key) -> Bool { a.rawValue < b.rawValue }
  }

  enum Role: String, CaseIterable, Sendable {
    case app, proxy, database, cache, queue, storage, tool, worker, exporter, agent, backup, scheduler, setup

    var isStore: Bool { [.database, .cache, .queue, .storage].contains(self) }
    /// Whether the role is one that users' requests never wait for.
    var isBackground: Bool { [.worker, .exporter, .agent, .backup, .scheduler, .setup].contains(self) }
  }

  enum State: String, CaseIterable, Sendable {
    case stateless = "none"
    /// The service may lose its content.
    case cache
    /// A service that returns without its content has not recovered.
    case data
  }

  /// What a service's state is tied to, from the least durable to the most.
  enum Storage: String, CaseIterable, Sendable {
    /// The container or an anonymous volume. Every new task starts empty.
    case task
    /// A local volume or a bind mount. A task on another node starts empty.
    case node
    /// A file server or a volume plugin, which every node reaches.
    case shared
  }

  /// Another service that this one calls.
  struct Dependency: Sendable {
    let service: String
    /// Whether every request fails while that service is unavailable.
    var isNeeded: Bool
    var evidence: String
  }

  var role: Role = .app
  var dependencies: [Dependency] = []
  var state: State = .stateless
  /// The folders in the container that hold the state.
  var paths: [String] = []
  var storage: Storage = .task
  /// Whether two tasks at once would split or corrupt the state, or do the same work twice.
  var isSingleWriter: Bool = false
  /// The services whose tasks form one clustered store, including this one. Empty if it is not clustered.
  var members: [String] = []
  /// The number of the members' tasks with which the clustered store serves.
  var quorum: Int = 1
  /// The time until its server listens; nil to use that of its image.
  var startup: Duration?
  /// Whether users depend on the service, so that thresholds apply to it.
  var isCritical: Bool = true
  /// The reason for each value that is not a default.
  var evidence: SortedMap<Key, String> = [:]

  /// The services without which this one cannot answer.
  var needs: [String] { dependencies.filter(\.isNeeded).map(\.service) }
}
