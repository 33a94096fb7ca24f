import LabStore
import PortProxy

extension LabServer {
  /// Returns the index of the machine with this name, or nil if there is none.
  func machineIndex(named name: String) -> Int? {
    machines.firstIndex { $0.exists && !$0.isLaptop && $0.name == name }
      ?? machines.firstIndex { $0.isLaptop && $0.name == name }
  }

  /// Opens listeners for added and restarted machines, and closes those of removed machines.
  func syncListenersWithMachines() {
    let mark = world.machineListRevision()
    if mark == machinesMark, world.activeFaultCount() == faultCountOfListeners { return }
    machinesMark = mark
    let known = world.machines()
    for (number, machine) in known.enumerated().dropFirst(machines.count) {
      // Removed machines get an entry too, so that array indices stay equal to node indices.
      endpoints?.addMachine(named: machine.name, number: number, plan: plan)
      ports?.addMachine(address: plan.loopbackAddress(of: number), number: number)
      if machine.exists { _ = endpoints?.openTLSPort(ofNode: number, machine: machine, plan: plan) }
    }
    if known.count > plan.nodes.count { machines = known }
    syncListenersWithNodeStates()
  }

  /// Updates the Engine API listeners to match the machines after a rewind. The restored simulation may have fewer
  /// machines, or different machines at the same indices.
  func syncMachinesAfterRewind() {
    let same = max(plan.machines.count, zip(machines, world.machines()).prefix { $0.name == $1.name }.count)
    for number in machines.indices.dropFirst(same) {
      _ = endpoints?.openOrCloseListeners(ofNode: number, shouldBeOpen: false)
    }
    machines = plan.machines + machines.prefix(same).dropFirst(plan.machines.count)
    machinesMark = -1
    syncListenersWithMachines()
  }
}
