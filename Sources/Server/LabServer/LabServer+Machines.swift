import LabStore
import PortProxy

extension LabServer {
  /// The number of the machine of this name; nil where there is none.
  func machine(named name: String) -> Int? {
    machines.firstIndex { $0.isThere && !$0.isLaptop && $0.name == name }
      ?? machines.firstIndex { $0.isLaptop && $0.name == name }
  }

  /// Opens listeners for machines that have come, and closes those of machines that are gone.
  func followMachines() {
    let mark = world.machinesMark()
    if mark == machinesMark { return }
    machinesMark = mark
    let known = world.machines()
    for (number, machine) in known.enumerated().dropFirst(machines.count) {
      // One that is gone already has its place too, so that places stay numbers.
      endpoints?.add(machine.name, number: number, plan)
      ports?.add(plan.loopback(of: number), number: number)
      if machine.isThere { _ = endpoints?.openSecurely(number, machine, plan) }
    }
    if known.count > plan.nodes.count { machines = known }
    followNodes()
  }

  /// The same for a world that was replaced, and may have fewer machines, or others under the same numbers.
  func followReplacedMachines() {
    let same = max(plan.machines.count, zip(machines, world.machines()).prefix { $0.name == $1.name }.count)
    for number in machines.indices.dropFirst(same) { _ = endpoints?.set(number, isOpen: false) }
    machines = plan.machines + machines.prefix(same).dropFirst(plan.machines.count)
    machinesMark = -1
    followMachines()
  }
}
