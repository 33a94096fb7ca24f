import ArgumentParser
import Classroom
import ClusterControl
import DockerCLI
import EngineTypes
import LabClient
import LabStore
import RealContainers
import SimBase

/// The `swarmlab status` command, which prints a lab's clock, its nodes and the settings that are not modelled.
struct LabStatusCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "status", abstract: "Show a lab's clock and nodes, and the settings in use that are not modelled.",
    discussion: "Example:\n  swarmlab status --json")

  @OptionGroup var lab: LabNameOption
  @Flag(help: "Print JSON.") var json = false

  func run() throws {
    let folder = try lab.existingLabFolder()
    let holder = folder.holder
    if holder?.status != .running && !json {
      let plan = try folder.readConfiguration()
      let process = holder?.pid.map { " (process \($0))" } ?? ""
      let standing = (holder?.status ?? .stopped).rawValue
      CommandLineIO.printLine("Lab \(folder.name) is \(standing)\(process): \(plan.summary), seed \(plan.seed).")
      return
    }
    let control = try LabControlSocketClient(folder)
    let status = try control.get("/status")
    let unmodelled: [JSON] = try control.get("/unmodelled")["notModelled"].array ?? []
    let machines: [JSON] = try control.get("/machines")["nodes"].array ?? []
    let absence: String? = (try? folder.readConfiguration())?.realEngine?.reasonForAbsence
    if json {
      let nodes = JSON.Field("nodes", .array(machines))
      var fields: [JSON.Field] = (status.fields ?? []).map { $0.key == nodes.key ? nodes : $0 }
      if let absence { fields.append(JSON.Field("realEngineAbsence", .string(absence))) }
      CommandLineIO.printLine(JSON.object(fields + [JSON.Field("notModelled", .array(unmodelled))]).text)
      return
    }
    let summary = try folder.readConfiguration().summary(machineCount: status["nodes"].array?.count ?? 0)
    CommandLineIO.printLine("Lab \(folder.name) is running: \(summary), seed \(status["seed"].string ?? "?").")
    CommandLineIO.printLine("process       \(status["pid"].int ?? 0), up for \(status["upFor"].string ?? "?")")
    if let page = LabGatewayAddress(of: folder).dashboardURL ?? status["dashboard"].string {
      CommandLineIO.printLine("dashboard     \(page)")
    }
    CommandLineIO.printWithReadableVirtualTimes(ClockCommand.statusText(of: ClockStatus(status)))
    if status["heldUp"].bool == true {
      CommandLineIO.printLine(
        "held up       a client has stopped reading, so its output is buffered; the clock continues")
    }
    for bug in status["bugs"].array ?? [] {
      CommandLineIO.printLine("BUG           this is a bug in swarmlab, please report it: \(bug.string ?? "?")")
    }
    if machines.contains(where: { $0["role"].string != nil }) {
      let leaders = machines.filter { $0["leader"] == true }.compactMap { $0["name"].string }
      CommandLineIO.printLine("leader        \(leaders.isEmpty ? "none" : leaders.joined(separator: ", "))")
    }
    printMachines(machines)
    if let real = try folder.readConfiguration().real {
      CommandLineIO.printLine(
        "real engine   \(real.host)\(real.machines == nil ? "" : ", with a real machine for each node")")
    }
    if let absence {
      CommandLineIO.printLine("absent        \(absence). Services and restart policies resume when it returns.")
    }
    for line in unmodelled { CommandLineIO.printLine("not modelled  \(line.string ?? "")") }
    if !unmodelled.isEmpty, try folder.readConfiguration().canBeConverted {
      let command = "\(CommandLineIO.program) up\(lab.nameArgument) --real"
      CommandLineIO.printLine("programs      are models; `\(command)` runs the real ones in this lab")
    }
    CommandLineIO.printLine("trace         \(status["trace"].string ?? "?")")
    CommandLineIO.printLine("")
    NodeTablePrinter.printNodes(["nodes": .array(machines)])
  }

  /// Prints one line for each combination of version, architecture and size.
  private func printMachines(_ nodes: [JSON]) {
    var groups: SortedMap<String, [String]> = [:]
    for node in nodes {
      let cpus: Int64 = node["cpus"].int ?? 0
      let memory: String = formatBinarySize(Double(node["memoryBytes"].int ?? 0))
      let platform: String = "Docker \(node["engineVersion"].string ?? "?"), \(node["architecture"].string ?? "?")"
      groups["\(platform), \(cpus) \(cpus == 1 ? "CPU" : "CPUs"), \(memory)", default: []].append(
        node["name"].string ?? "")
    }
    for (machine, names) in groups {
      let some: String =
        names.prefix(8).joined(separator: ", ") + (names.count > 8 ? " and \(names.count - 8) more" : "")
      CommandLineIO.printLine("machines      \(machine)" + (groups.count == 1 ? "" : ": \(some)"))
    }
  }
}

/// Prints the table of a lab's nodes that several commands show.
enum NodeTablePrinter {
  static func printNodes(_ document: JSON) {
    let nodes = document["nodes"].array ?? []
    var rows = [
      ["NODE", "STATE", "ADDRESS", "TCP", "SOCKET"] + (nodes.contains { $0["role"].string != nil } ? ["ROLE"] : [])
    ]
    for node in nodes {
      let role = node["role"].string.map { [$0 + (node["leader"] == true ? " (leader)" : "")] } ?? []
      let address = ["address", "tcp", "socket"].map { node[$0].string ?? "" }
      let state =
        if node["engineStopped"].bool == true { "no engine" } else if node["up"].bool == false { "dead" } else { "up" }
      rows.append([node["name"].string ?? "", state] + address + role)
    }
    CommandLineIO.printTable(rows)
  }
}
