import SimBase

/// A generic resource, such as GPUs: either a count or one named unit.
public enum GenericResource: Sendable, Equatable, Archivable {
  /// A number of interchangeable units.
  case discrete(kind: String, value: Int64)
  /// One named unit.
  case named(kind: String, value: String)

  /// Creates a placeholder to decode into.
  public init() { self = .discrete(kind: "", value: 0) }

  /// The kind of resource, such as `gpu` or `fpga`.
  public var kind: String {
    switch self {
    case .discrete(let kind, _), .named(let kind, _): kind
    }
  }

  public mutating func archive(_ a: inout Archive) {
    var isNamed = false
    var kind = self.kind
    var number = Int64(0)
    var text = ""
    switch self {
    case .discrete(_, let value): number = value
    case .named(_, let value):
      isNamed = true
      text = value
    }
    a.field(&isNamed)
    a.field(&kind)
    a.field(&number)
    a.field(&text)
    self = isNamed ? .named(kind: kind, value: text) : .discrete(kind: kind, value: number)
  }
}

/// Processors, memory and generic resources.
public struct Resources: Sendable, Equatable, Archivable {
  /// CPU in billionths of a core.
  public var nanoCPUs: Int64 = 0
  public var memoryBytes: Int64 = 0
  /// The maximum number of processes; 0 means no limit. Only meaningful in limits.
  public var pids: Int64 = 0
  /// Generic resources, such as GPUs.
  public var generic: [GenericResource] = []

  public init() {}

  public mutating func archive(_ a: inout Archive) {
    a.field(&nanoCPUs)
    a.field(&memoryBytes)
    a.field(&pids)
    a.field(&generic)
  }
}
