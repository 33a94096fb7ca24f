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
  /// How many messages its nodes could not get through before it came.
  fileprivate(set) var stoppedBefore: UInt64
  /// How many messages its nodes had lost on bad cables before it came.
  fileprivate(set) var lostBefore: UInt64
}

/// The faults that last now. Each is a layer of its own: what two of them break stays broken until both are mended.
public struct FaultBook: Sendable, Equatable {
  /// The faults, oldest first.
  public private(set) var active: [ActiveFault] = []
  private var last: UInt32 = 0

  /// No faults.
  public init() {}

  mutating func add(_ fault: Fault, since now: Instant, until: Instant?, stoppedBefore: UInt64, lostBefore: UInt64)
    -> FaultID
  {
    last += 1
    let id = FaultID(number: last)
    active.append(
      ActiveFault(id: id, fault: fault, since: now, until: until, stoppedBefore: stoppedBefore, lostBefore: lostBefore))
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
  public func keepsDown(_ host: HostID) -> Bool {
    contains(.kill(host)) || contains(.powerCut(host)) || contains(.wipe(host))
  }

  /// Begins to count anew what they do: the network that had counted is gone.
  mutating func forgetCounts() {
    for index in active.indices { (active[index].stoppedBefore, active[index].lostBefore) = (0, 0) }
  }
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
        active = ActiveFault(id: id, fault: fault, since: since, until: until, stoppedBefore: 0, lostBefore: 0)
      }
    }
  }
}

extension ActiveFault {
  fileprivate static let blank = ActiveFault(
    id: FaultID(number: 0), fault: Fault(), since: .zero, until: nil, stoppedBefore: 0, lostBefore: 0)
}
