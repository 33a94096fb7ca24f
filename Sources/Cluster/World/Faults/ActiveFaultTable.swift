import SimBase
import SimKernel

/// Identifies an active fault. IDs are never reused within a world.
public struct FaultID: Hashable, Comparable, BitwiseCopyable, Sendable, CustomStringConvertible {
  /// The sequence number, starting at 1.
  public var number: UInt32
  public init(number: UInt32) { self.number = number }
  /// The ID as users type it, such as `f3`.
  public var description: String { "f\(number)" }
  public static func < (a: FaultID, b: FaultID) -> Bool { a.number < b.number }
}

/// A fault that has been injected and remains in effect until it is healed.
public struct ActiveFault: Sendable, Equatable {
  public let id: FaultID
  public let fault: Fault
  /// When the fault was injected.
  public let since: Instant
  /// When the fault ends automatically; nil if it lasts until it is healed.
  public let until: Instant?
  /// The selectors, such as `leader`, that chose the fault's nodes. They let a later command heal the same nodes by
  /// repeating the selector. They are not saved to disk.
  public let selectors: [String]

  public init(id: FaultID, fault: Fault, since: Instant, until: Instant?, selectors: [String] = []) {
    self.id = id
    self.fault = fault
    self.since = since
    self.until = until
    self.selectors = selectors
  }
}

/// The list of active faults. Faults can overlap: if two faults break the same thing, it works again only after both
/// are healed.
public struct ActiveFaultTable: Sendable, Equatable {
  /// The faults, oldest first.
  public private(set) var active: [ActiveFault] = []
  private var last: UInt32 = 0

  public init() {}

  mutating func addFault(_ fault: Fault, since now: Instant, until: Instant?, selectors: [String]) -> FaultID {
    last += 1
    let id = FaultID(number: last)
    active.append(ActiveFault(id: id, fault: fault, since: now, until: until, selectors: selectors))
    return id
  }

  /// Removes and returns the matching faults, oldest first.
  mutating func remove(where matches: (ActiveFault) -> Bool) -> [ActiveFault] {
    let removed = active.filter(matches)
    active.removeAll(where: matches)
    return removed
  }

  /// Returns whether an equal fault is already active.
  func contains(_ fault: Fault) -> Bool { active.contains { $0.fault == fault } }

  /// Returns the longest delay among the node's slow disks.
  public func writeDelay(on host: HostID) -> Duration {
    active.reduce(.zero) { if case .slowDisk(host, let delay) = $1.fault { max($0, delay) } else { $0 } }
  }

  /// Returns whether an active fault keeps the node down.
  public func isKeptDownByFault(_ host: HostID) -> Bool { active.contains { $0.fault.downedHost == host } }
}

extension ActiveFaultTable: Archivable {
  /// Encodes or decodes the last assigned ID and the active faults.
  public mutating func archive(_ a: inout Archive) {
    a.field(&last)
    a.archiveArray(&active, blank: .blank) { a, active in
      var id = active.id
      var fault = active.fault
      var since = active.since
      var until = active.until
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
