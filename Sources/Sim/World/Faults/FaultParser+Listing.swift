import Engine
import SimBase
import SimKernel
import SimSockets

/// Formats faults as text.
extension FaultParser {
  /// Returns one table row per active fault, including its effect so far.
  public static func listing(of world: World) -> [[String]] {
    world.faults.active.map { active in
      [
        active.id.description, words(for: active.fault, in: world), "\((world.now - active.since).seconds) s",
        active.until.map { "\(($0 - world.now).seconds) s" } ?? "", world.effect(of: active).text,
      ]
    }
  }

  /// The header row of the table of active faults.
  public static let listingHead = ["ID", "FAULT", "FOR", "LEFT", "EFFECT"]

  /// Formats table rows as aligned columns. `rows` must include the header row.
  public static func text(ofListing rows: [[String]]) -> String {
    let widths = listingHead.indices.map { column in rows.map { $0[column].count }.max() ?? 0 }
    return rows.map { row in
      let cells = zip(row, widths).map { $0 + String(repeating: " ", count: $1 - $0.count) }
      return cells.joined(separator: "   ").trimmed() + "\n"
    }.joined()
  }

  /// Returns the fault as the command that a user would type, such as `slow worker1 200ms`.
  public static func words(for fault: Fault, in world: any FaultContext) -> String {
    func names(_ hosts: [HostID]) -> String { hosts.map { world.hostname(of: $0) }.joined(separator: " ") }
    func port(_ host: HostID, _ number: UInt16, _ transport: Transport?) -> String {
      "\(names([host])) \(number)\(transport.map { "/" + $0.name } ?? "")"
    }
    return switch fault {
    case .kill(let host): "kill \(names([host]))"
    case .powerCut(let host): "power-cut \(names([host]))"
    case .restart(let host): "restart \(names([host]))"
    case .freeze(let host): "freeze \(names([host]))"
    case .thaw(let host): "thaw \(names([host]))"
    case .cut(let host): "cut \(names([host]))"
    case .heal(let host): "heal \(names([host]))"
    case .block(let a, let b): "block \(names([a, b]))"
    case .unblock(let a, let b): "unblock \(names([a, b]))"
    case .partition(let some, let others): "partition \(names(some)) | \(names(others))"
    case .blockPort(let host, let number, let transport): "block-port " + port(host, number, transport)
    case .rejectPort(let host, let number, let transport): "reject-port " + port(host, number, transport)
    case .unblockPort(let host, let number, let transport): "unblock-port " + port(host, number, transport)
    case .stop(let host): "stop \(names([host]))"
    case .blockOneWay(let a, let b): "block-one-way \(names([a, b]))"
    case .narrowMTU(let host, let size): "mtu \(names([host])) \(size)"
    case .firewall(let host, let tool): "\(tool.rawValue) on \(names([host]))"
    case .fullDisk(let host): "fill-disk \(names([host]))"
    case .skew(let host, let span): "skew \(names([host])) \(span)"
    case .task(let fault, _, _, let name): "\(fault.rawValue) \(name)"
    case .registry(let name, let failure): "\(failure.rawValue) \(name)"
    case .slow(let host, let delay): "slow \(names([host])) \(delay)"
    case .lossy(let host, let percent): "lossy \(names([host])) \(percent)%"
    case .wipe(let host): "wipe \(names([host]))"
    case .mend(let id): "heal \(id)"
    }
  }
}
