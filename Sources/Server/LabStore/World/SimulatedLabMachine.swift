import SimKernel
import World

/// A machine in a running lab: an initial node, the simulated client machine, or a node that was added later.
///
/// Its index in the list of machines is its node index in the simulation.
package struct SimulatedLabMachine: Sendable, Equatable {
  package var name: String
  /// The machine's IP address on the simulated network.
  package var address: String
  package var isLaptop = false
  /// Whether the machine is still part of the lab. It is false once the machine has been removed.
  package var exists = true
}

extension LabConfiguration {
  /// The lab's initial machines: the configured nodes, followed by the simulated client machine.
  package var machines: [SimulatedLabMachine] {
    nodes.map { SimulatedLabMachine(name: $0.name, address: $0.address) }
      + [
        SimulatedLabMachine(
          name: LabSocketFolder.clientMachineName(avoiding: nodes.map(\.name)), address: "", isLaptop: true)
      ]
  }
}
