import SimBase
import SimKernel

/// A lasting fault, by a number that is never used again in its world.
public struct FaultID: Hashable, Comparable, BitwiseCopyable, Sendable, CustomStringConvertible {
  /// Its number, from 1.
  public var number: UInt32
  /// The fault with this number.
  public init(number: UInt32) { self.number = number }
  /// `f3`.
  public var description: String { "f\(number)" }
  /// By number.
  public static func < (a: FaultID, b: FaultID) -> Bool { a.number < b.number }
}

/// A fault that lasts until it is mended.
public struct ActiveFault: Sendable, Equatable {
  /// Its name.
  public let id: FaultID
  /// What it is.
  public let fault: Fault
  /// Since when.
  public let since: Instant
  /// When it ends by itself; nil for one that does not.
  public let until: Instant?
  /// The words that chose its nodes, such as `leader`. A remedy with one of them means the same nodes. Not stored.
  public let selectors: [String]

  public init(id: FaultID, fault: Fault, since: Instant, until: Instant?, selectors: [String] = []) {
    (self.id, self.fault, self.since, self.until, self.selectors) = (id, fault, since, until, selectors)
  }
}

/// The faults that last now. Each is a layer of its own: what two of them break stays broken until both are mended.
public struct FaultBook: Sendable, Equatable {
  /// The faults, oldest first.
  public private(set) var active: [ActiveFault] = []
  private var last: UInt32 = 0

  /// No faults.
  public init() {}

  mutating func add(_ fault: Fault, since now: Instant, until: Instant?, selectors: [String]) -> FaultID {
    last += 1
    let id = FaultID(number: last)
    active.append(ActiveFault(id: id, fault: fault, since: now, until: until, selectors: selectors))
    return id
  }

  /// Takes out the faults that are meant, oldest first.
  mutating func remove(where isMeant: (ActiveFault) -> Bool) -> [ActiveFault] {
    let removed = active.filter(isMeant)
    active.removeAll(where: isMeant)
    return removed
  }

  /// Whether a fault like this lasts already.
  func contains(_ fault: Fault) -> Bool { active.contains { $0.fault == fault } }

  /// Whether one of them keeps a machine down.
  public func keepsDown(_ host: HostID) -> Bool { active.contains { $0.fault.downedHost == host } }
}

extension FaultBook: Archivable {
  /// The last number given, and the faults.
  public mutating func archive(_ a: inout Archive) {
    a.field(&last)
    a.list(&active, .blank) { a, active in
      var (id, fault, since, until) = (active.id, active.fault, active.since, active.until)
      a.field(&id.number)
      a.field(&fault)
      a.field(&since)
      a.field(&until)
      if a.isReading {
        active = ActiveFault(id: id, fault: fault, since: since, until: until)
      }
    }
  }
}

extension ActiveFault {
  fileprivate static let blank = ActiveFault(
    id: FaultID(number: 0), fault: Fault(), since: .zero, until: nil)
}
