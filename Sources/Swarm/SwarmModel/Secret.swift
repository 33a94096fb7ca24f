import SimBase

/// A secret. Its data goes only to nodes whose tasks need it and never back to a user.
public struct Secret: StoreObject {
  public var id = SecretID(raw: 0)
  public var meta = ObjectMeta()
  /// Name and labels; only labels may change.
  public var annotations = Annotations()
  /// The secret's content: 1 to 511,999 bytes, or empty if a driver provides it.
  public var data: [UInt8] = []
  /// The template engine that expands the data; nil for none.
  public var templating: DriverSpec?
  /// The plugin that stores the secret's data; nil if the swarm stores it.
  public var driver: DriverSpec?
  /// Whether the swarm created the secret itself and hides it from lists.
  public var isInternal = false

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&id)
    a.field(&meta)
    a.field(&annotations)
    a.field(&data)
    a.field(&templating)
    a.field(&driver)
    a.field(&isInternal)
  }
}

/// A swarm config, which is like a secret except that its data can be read back.
public struct Config: StoreObject {
  public var id = ConfigID(raw: 0)
  public var meta = ObjectMeta()
  /// Name and labels; only labels may change.
  public var annotations = Annotations()
  /// The config's content: 1 to 1,023,999 bytes.
  public var data: [UInt8] = []
  /// The template engine that expands the data; nil for none.
  public var templating: DriverSpec?

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&id)
    a.field(&meta)
    a.field(&annotations)
    a.field(&data)
    a.field(&templating)
  }
}
