import SimKernel
import World

/// A machine of a running lab as its listeners know it: one of its plan, the laptop's own Docker, or one that somebody has added
/// there. Its place in the list is its number in the world.
package struct LabMachine: Sendable, Equatable {
  /// What it is called.
  package var name: String
  /// Its address in the lab.
  package var address: String
  /// Whether it is the laptop itself.
  package var isLaptop = false
  /// Whether it is still there.
  package var isThere = true
}

extension LabPlan {
  /// The machines that a lab begins with, the laptop last.
  package var machines: [LabMachine] {
    nodes.map { LabMachine(name: $0.name, address: $0.address) }
      + [LabMachine(name: LabSockets.laptopName(besides: nodes.map(\.name)), address: "", isLaptop: true)]
  }
}
