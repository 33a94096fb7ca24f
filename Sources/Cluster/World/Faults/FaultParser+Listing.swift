import Engine
import SimBase
import SimKernel
import SimSockets

/// Formats faults as text.
extension FaultParser {
  /// Returns one table row per active fault, including its effect so far.
  public static func activeFaultRows(of world: World) -> [[String]] {
    world.faults.active.map { active in
      [
        active.id.description, commandText(for: active.fault, in: world), "\((world.now - active.since).seconds) s",
        active.until.map { "\(($0 - world.now).seconds) s" } ?? "", world.describeImpactSoFar(of: active).text,
      ]
    }
  }

  /// The header row of the table of active faults.
  public static let listingHeader = ["ID", "FAULT", "FOR", "LEFT", "EFFECT"]

  /// Formats table rows as aligned columns. `rows` must include the header row.
  public static func formatTable(rows: [[String]]) -> String {
    let widths = listingHeader.indices.map { column in rows.map { $0[column].count }.max() ?? 0 }
    return rows.map { row in
      let cells = zip(row, widths).map { $0 + String(repeating: " ", count: $1 - $0.count) }
      return cells.joined(separator: "   ").trimmed() + "\n"
    }.joined()
  }

  /// Returns the fault as the command that a user would type, such as `slow worker1 200ms`.
  public static func commandText(for fault: Fault, in world: any FaultInjectableCluster) -> String {
    func formatHostnames(_ hosts: [HostID]) -> String { hosts.map { world.hostname(of: $0) }.joined(separator: " ") }
    func list(_ hosts: [HostID]) -> String { hosts.map { world.hostname(of: $0) }.joined(separator: ",") }
    let arguments: String
    switch fault {
    case .kill, .powerCut, .stop, .restart, .freeze, .thaw, .wipe, .cut, .heal, .block, .blockOneWay, .unblock,
      .fullDisk, .fullRaftLog:
      arguments = formatHostnames(fault.hosts)
    case .partition(let some, let others): arguments = "\(formatHostnames(some)) | \(formatHostnames(others))"
    case .blockPort(let host, let port, let transport), .rejectPort(let host, let port, let transport),
      .unblockPort(let host, let port, let transport):
      arguments = "\(formatHostnames([host])) \(port)\(transport.map { "/" + $0.name } ?? "")"
    case .narrowMTU(let host, let size): arguments = "\(formatHostnames([host])) \(size)"
    case .slow(let host, let amount), .skew(let host, let amount), .slowDisk(let host, let amount):
      arguments = "\(formatHostnames([host])) \(amount)"
    case .lossy(let host, let percent): arguments = "\(formatHostnames([host])) \(percent)%"
    case .task(_, _, _, let name), .registry(let name, _): arguments = name
    case .slowLink(let some, let others, let delay): arguments = "\(list(some)) \(list(others)) \(delay)"
    case .lossyLink(let some, let others, let percent): arguments = "\(list(some)) \(list(others)) \(percent)%"
    case .betweenServices(let link): arguments = argumentText(for: link, in: world)
    case .healFault(let id): arguments = id.description
    case .firewall(let host, let tool): return "\(tool.rawValue) on \(formatHostnames([host]))"
    }
    return "\(fault.verb?.word ?? "") \(arguments)"
  }
}
