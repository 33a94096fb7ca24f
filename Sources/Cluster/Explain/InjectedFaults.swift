import Causes
import Diagnosis
import SimBase
import SimKernel
import Timeline
import World

/// A lab's list of injected faults. It is shown beside a diagnosis, and never used to make one.
struct InjectedFaults {
  private let world: World
  /// A firewall is the user's own set-up.
  private var faults: [ActiveFault] { world.faults.active.filter { $0.fault.verb != nil } }

  init(in world: World) { self.world = world }

  /// Describes the faults on some nodes and those of registries and services. Without nodes, it describes all.
  func descriptions(on nodes: [String]?) -> [String] {
    faults.filter { $0.fault.hosts.isEmpty || nodes?.overlaps($0.fault.hosts.map(world.name)) ?? true }
      .map { "`\(FaultParser.commandText(for: $0.fault, in: world))` (\($0.id))" }
  }

  /// Returns the remedy that stands for a repair which no command on a node makes, such as that of a cable.
  func remedy(for finding: Finding) -> Remedy? {
    let verbs: [FaultVerb] =
      switch finding.cause.kind {
      case .nodesCutOff: [.cut, .block, .blockOneWay, .partition]
      case .smallMTU: [.mtu]
      case .poorLink: [.slow, .lossy, .slowLink, .lossyLink]
      case .slowDisk: [.slowDisk]
      case .diskFull: [.fillDisk, .fillRaft]
      case .clockSkew: [.skew]
      case .registryUnavailable: [.registryDown, .registryLimit]
      default: []
      }
    let nodes = finding.cause.subject.nodes
    let matching = faults.filter { active in
      if let link = active.fault.serviceLink {
        return finding.isAboutServiceLink && link.services.allSatisfy(finding.services.contains)
      }
      return verbs.contains { $0 == active.fault.verb }
        && (active.fault.hosts.isEmpty || nodes.overlaps(active.fault.hosts.map(world.name)))
    }
    if matching.isEmpty { return nil }
    return Remedy.run(matching.map { .swarmlab(["chaos", "heal", $0.id.description]) }, cost: .keepsSettings)
      .advising("End the injected fault, which stands for the repair.")
  }
}
