import ArgumentParser
import LabFiles

/// The flags that describe the nodes of an experiment.
struct ExperimentNodeOptions: ParsableArguments {
  @Option(parsing: .unconditional, help: "The number of managers. (default: 3)") var managers: Int?
  @Option(parsing: .unconditional, help: "The number of workers. (default: 3)") var workers: Int?
  @Option(
    help: ArgumentHelp(
      "A node label, such as 'worker1,manager1:zone=a'. Can be repeated.", valueName: "nodes:key=value"))
  var label: [String] = []
  @Option(
    parsing: .unconditionalSingleValue,
    help: ArgumentHelp("The CPUs of all or some nodes. Can be repeated. (default: 2)", valueName: "[nodes:]count"))
  var cpus: [String] = []
  @Option(help: ArgumentHelp("Their memory, such as 512M or 8G. (default: 23.5G)", valueName: "[nodes:]size"))
  var memory: [String] = []
  @Option(help: ArgumentHelp("Their architecture, amd64 or arm64. (default: amd64)", valueName: "[nodes:]name"))
  var arch: [String] = []
  @Option(help: ArgumentHelp("Their version of Docker, 28.5 or 29.7. (default: 28.5)", valueName: "[nodes:]version"))
  var engineVersion: [String] = []

  var machineOptions: [(kind: MachineSetting.Kind, texts: [String])] {
    [(.cpus, cpus), (.memory, memory), (.architecture, arch), (.engineVersion, engineVersion)]
  }

}
