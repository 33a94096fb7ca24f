import SimBase

/// Phantom types that give each kind of object its own ID type.
public enum IDPhantomTypes {
  public enum Cluster {}
  public enum Node {}
  public enum Service {}
  public enum Task {}
  public enum Network {}
  public enum Secret {}
  public enum Config {}
  public enum Volume {}
  /// An agent's session with a dispatcher.
  public enum Session {}
}

/// A cluster's ID, which is also the organisation (O) in the cluster's certificates.
public typealias ClusterID = ID<IDPhantomTypes.Cluster>
/// A node's ID, which is also the common name (CN) in the node's certificate.
public typealias NodeID = ID<IDPhantomTypes.Node>
/// A service's ID.
public typealias ServiceID = ID<IDPhantomTypes.Service>
/// A task's ID.
public typealias TaskID = ID<IDPhantomTypes.Task>
/// A swarm network's ID.
public typealias NetworkID = ID<IDPhantomTypes.Network>
/// A secret's ID.
public typealias SecretID = ID<IDPhantomTypes.Secret>
/// A config's ID.
public typealias ConfigID = ID<IDPhantomTypes.Config>
/// A cluster volume's ID.
public typealias VolumeID = ID<IDPhantomTypes.Volume>
/// A session's ID.
public typealias SessionID = ID<IDPhantomTypes.Session>

/// Labels or options: a string-to-string map, sorted by key as in Go's JSON output.
public typealias Labels = SortedMap<String, String>

/// The version and timestamps of a stored object.
///
/// Source: moby/swarmkit `api/objects.proto` (`Meta`).
public struct ObjectMeta: Sendable, Equatable, Archivable {
  /// The object's version, which is the Raft index at the start of the last transaction that wrote the object. An
  /// update request must include this version, so that concurrent updates are detected.
  public var version: UInt64 = 0
  /// The time at which the object was created, by the leader's clock.
  public var createdAt = Instant.zero
  /// The time at which the object was last written, by the leader's clock.
  public var updatedAt = Instant.zero

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&version)
    a.field(&createdAt)
    a.field(&updatedAt)
  }
}

/// A name and labels: the part that all specs share.
public struct Annotations: Sendable, Equatable, Archivable {
  /// The object's name. Except for nodes and tasks, it is unique among objects of the same kind, ignoring case.
  public var name = ""
  /// The user's labels.
  public var labels = Labels()

  public init() {}

  public init(name: String, labels: Labels = Labels()) {
    self.name = name
    self.labels = labels
  }

  public mutating func archive(_ a: inout Archive) {
    a.field(&name)
    a.field(&labels)
  }
}

/// An object in the swarm's store, with an ID and metadata.
public protocol StoreObject: Archivable, Equatable {
  /// The phantom type of the object's ID.
  associatedtype Tag
  var id: ID<Tag> { get set }
  /// The object's version and timestamps.
  var meta: ObjectMeta { get set }
}
