import Classroom
import ClusterControl
import Engine
import EngineTypes
import LabClient
import LabFiles
import LabStore
import Lessons
import OSSupport
import RealContainers
import SimBase

/// What `up` prints.
extension LabUpCommand {
  /// Says which versions stand in for others, except for those of a lesson, which its loader has reported.
  func printVersionNotices(of plan: LabConfiguration, lesson: Lesson?) {
    var printed: Set<String> = Set(lesson?.document.engineVersions.compactMap(\.notice) ?? [])
    let notices: [String?] = [plan.machineDefaults.versionNotice] + plan.nodes.map(\.daemon.versionNotice)
    for case let notice? in notices where printed.insert(notice).inserted { CommandLineIO.writeError(notice) }
  }

  func printRemark(_ line: String) {
    if json { CommandLineIO.writeError(line) } else { CommandLineIO.printLine(line) }
  }

  func printJSON(of folder: LabFolder) throws {
    let status = try LabControlSocketClient(folder).get("/status")
    let nodes = (status["nodes"].array ?? []).map { node -> JSON in
      let host = folder.sockets.dockerHost(forNode: node["name"].string ?? "")
      return ["name": node["name"], "address": node["address"], "dockerHost": .string(host)]
    }
    let lab: JSON = [
      "name": status["name"], "seed": status["seed"],
      "dashboard": .string(try DashboardCommand.fetchDashboardURL(of: folder)), "nodes": .array(nodes),
    ]
    CommandLineIO.printLine(lab.text)
  }

  func printLabSummary(_ folder: LabFolder, _ plan: LabConfiguration, isNew: Bool) {
    if json { return }
    let status = try? LabControlSocketClient(folder).get("/status")
    let machines = status?["nodes"].array ?? []
    let names =
      plan.nodes.isEmpty || plan.isComposed ? machines.compactMap { $0["name"].string } : plan.nodes.map(\.name)
    CommandLineIO.printLine("Lab \(plan.name) is up: \(plan.summary(machineCount: names.count)), seed \(plan.seed).")
    if let real = plan.real { CommandLineIO.printLine("Its real containers run on \(real.host).") }
    if plan.real?.machines != nil {
      CommandLineIO.printLine(
        "Each node is a real machine there. `\(CommandLineIO.program) ssh-config\(lab.nameArgument)` lets ssh reach it."
      )
    } else if plan.real != nil {
      CommandLineIO.printLine("Its nodes cannot be entered: their machines need Docker 26 or later, and their image.")
    }
    if let path = plan.projectPath {
      CommandLineIO.printLine("Its nodes share a copy of your project at \(path.printable).")
    }
    if let notice = plan.realEngine?.limitsNotice { CommandLineIO.printLine(notice) }
    if !isNew, let now = try? folder.readConfiguration(), now.block != plan.block {
      CommandLineIO.writeError(
        "its loopback addresses have changed, since another program has the old ones: tcp://\(plan.loopbackAddress(of: 0)):2375 "
          + "is now tcp://\(now.loopbackAddress(of: 0)):2375. `\(CommandLineIO.program) ports\(lab.nameArgument)` shows all."
      )
    }
    let sockets = folder.sockets
    var rows = [["NODE", "ADDRESS", "DOCKER_HOST"]]
    for name in names.prefix(20) {
      let address = machines.first { $0["name"].string == name }?["address"].string
      let planned = plan.nodes.first { $0.name == name }?.address
      rows.append([name, address ?? planned ?? "", sockets.dockerHost(forNode: name)])
    }
    if !names.isEmpty { CommandLineIO.printTable(rows) }
    if names.count > 20 {
      CommandLineIO.printLine("… and \(names.count - 20) more: \(CommandLineIO.program) ports\(lab.nameArgument)")
    }
    CommandLineIO.printLine("")
    if let page = LabGatewayAddress(of: folder).dashboardURL ?? status?["dashboard"].string {
      CommandLineIO.printLine("Dashboard: \(page)")
    }
    CommandLineIO.printLine("Next:")
    guard lesson == nil, let first = plan.nodes.first?.name else {
      return CommandLineIO.printLine(
        "  \(CommandLineIO.program) \(lesson == nil ? "shell" : "dashboard")\(lab.nameArgument)")
    }
    // Bare nodes may have formed a swarm since.
    let bareCommand: String = isNew ? "docker swarm init" : "docker info"
    let docker = plan.isBare ? bareCommand : "docker node ls"
    if plan.real?.machines != nil {
      CommandLineIO.printLine("  \(CommandLineIO.program) exec\(lab.nameArgument) \(first) bash")
    } else if CommandLineIO.hasProgram("docker") {
      CommandLineIO.printLine(
        "  \(ShellDialect.ofCaller.evalStatement("\(CommandLineIO.program) env\(lab.nameArgument) \(first)")) && \(docker)"
      )
    } else {
      CommandLineIO.printLine("  \(CommandLineIO.program) exec\(lab.nameArgument) \(first) \(docker)")
    }
  }
}
