import Causes
import SimBase

/// Rules for links and disks that work, but slowly or unreliably.
extension Diagnosis {
  /// Returns what is wrong with a link, as a predicate; nil if nothing is worth telling.
  private static func defects(latency: Duration, lossPercent: Int) -> (text: String, isBad: Bool)? {
    var defects: [String] = []
    if lossPercent > 0 { defects.append("loses \(lossPercent) % of its packets") }
    if latency >= .milliseconds(50) { defects.append("delays packets by \(latency) each way") }
    return defects.isEmpty ? nil : (defects.listed, lossPercent > 0 || latency >= .milliseconds(250))
  }

  mutating func examineQuality(of machine: ObservedMachine) {
    guard let (text, isBad) = Self.defects(latency: machine.addedLatency, lossPercent: machine.lossPercent),
      let other = peer(of: machine)
    else { return }
    let finding = Finding(
      .poorLink, of: .nodes([machine.name]), isBad ? .risk : .note, "The link of \(machine.name) \(text).",
      quotes: [.on(other.name, "ping", "-q", "-c", "20", machine.address)],
      remedies: [.advice("Repair the link of \(machine.name), or drain the node.")])
    let reached = evidence.services.filter { !$0.networkIDs.isEmpty && $0.runningNodes.contains(machine.name) }
    add(finding.affecting(services: reached.map(\.name)))
  }

  /// Machines whose pings suffer alike to the same peers are on one side of a poor link.
  mutating func examineRoutes(among machines: [ObservedMachine]) {
    var told: [(near: [String], far: [String])] = []
    for machine in machines {
      for route in machine.poorRoutes {
        let ends = [machine.name, route.peer]
        guard !told.contains(where: { $0.near.overlaps(ends) && $0.far.overlaps(ends) }),
          let (text, isBad) = Self.defects(latency: route.addedLatency, lossPercent: route.lossPercent)
        else { continue }
        func side(facing peer: String) -> [String] {
          machines.filter { $0.poorRoutes.contains { $0 == (peer, route.addedLatency, route.lossPercent) } }.map(\.name)
        }
        let near = side(facing: route.peer)
        let far = ([route.peer] + side(facing: machine.name)).distinct.filter { !near.contains($0) }
        told.append((near, far))
        let finding = Finding(
          .poorLink, of: .nodes(near + far), isBad ? .risk : .note,
          "The link from \(near.listed) to \(far.listed) \(text).",
          quotes: [.on(route.peer, "ping", "-q", "-c", "20", machine.address)],
          remedies: [
            .advice("Repair the link, or keep a majority of the managers and each service's callers on one side.")
          ])
        add(finding.affecting(services: servicesSplit(between: near, and: far)))
      }
    }
  }

  mutating func examineQuality(of link: PoorServiceLink) {
    let services = link.services.compactMap(evidence.service(named:))
    guard services.count == 2, services[0].networkIDs.overlaps(services[1].networkIDs),
      let (text, isBad) = Self.defects(latency: link.addedLatency, lossPercent: link.lossPercent)
    else { return }
    let pings = services[0].runningTasks.prefix(1).map { task in
      Finding.Quote.docker(
        "run", "--rm", "--quiet", "--network", "container:" + task.shortContainerID, "busybox", "ping", "-q", "-c",
        "20",
        "tasks." + services[1].name, on: task.node)
    }
    let finding = Finding(
      .poorLink, of: .service(services[0].name), isBad ? .risk : .note,
      "The link between the services \(link.services.listed) \(text).", quotes: pings,
      remedies: [.advice("Remove what filters or shapes the traffic between their tasks.")])
    add(finding.affecting(services: [services[1].name]))
  }

  mutating func examineDiskSpeed(of machine: ObservedMachine) {
    guard machine.writeDelay >= .milliseconds(50), machine.isManager else { return }
    var text = "The disk of the manager \(machine.name) takes \(machine.writeDelay) for each Raft write."
    text += " Every change to the swarm waits for that while it leads, or while the quorum needs it."
    if machine.writeDelay >= .seconds(9) { text += " It sends no heartbeat meanwhile, so it can lose the leadership." }
    let line = machine.journal.last { $0.text.includes(" raft_id=") }
    let finding = Finding(
      .slowDisk, of: .nodes([machine.name]), machine.writeDelay >= .seconds(1) ? .risk : .note, text,
      quotes: line.map { [quoteJournal(of: machine, line: $0.text)] } ?? [],
      remedies: [
        .advice("Give /var/lib/docker/swarm on \(machine.name) a faster disk, or move what else writes to that disk.")
      ])
    add(finding, on: [machine])
  }
}
