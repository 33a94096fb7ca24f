import EngineTypes
import SimBase

/// `docker stack rm`: removes the services, secrets, configs and networks of stacks.
///
/// Source: docker/cli `cli/command/stack/remove.go`.
enum StackRemoveCommand {
  static let command = CLICommand(
    use: "rm [OPTIONS] STACK [STACK...]", short: "Remove one or more stacks",
    aliases: ["docker stack rm", "docker stack remove", "docker stack down"], otherNames: ["remove", "down"],
    arity: .atLeast(1),
    options: [CLIOption("detach", "d", .bool, default: "true", "Do not wait for stack removal")], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let engine = call.session.daemonClient()
    var failures = CLIErrorCollector()
    for name in call.arguments {
      let namespace = try StackNamespace(name)
      let query = namespace.filters.query
      let services = try engine.get("/services", query: query).array ?? []
      let networks = try engine.get("/networks", query: query).array ?? []
      let secrets = try engine.get("/secrets", query: query).array ?? []
      let configs = try engine.get("/configs", query: query).array ?? []
      if services.isEmpty, networks.isEmpty, secrets.isEmpty, configs.isEmpty {
        call.session.printError("Nothing found in stack: \(name)")
        continue
      }
      var removedAll = tryRemoveServices(services, in: call.session)
      for (kind, objects) in [("secret", secrets), ("config", configs)] {
        for object in objects {
          let id = object["ID"].string ?? ""
          if !tryRemoveObject(kind: kind, id: id, name: object["Spec"]["Name"].string ?? "", in: call.session) {
            removedAll = false
          }
        }
      }
      for network in networks {
        let id = network["Id"].string ?? ""
        if !tryRemoveObject(kind: "network", id: id, name: network["Name"].string ?? "", in: call.session) {
          removedAll = false
        }
      }
      if !removedAll {
        failures.record(CLIError("failed to remove some resources from stack: \(name)"))
      } else if !call.flags.boolValue("detach") {
        try waitUntilTasksEnd(for: namespace, in: call.session)
      }
    }
    try failures.throwIfAny()
  }

  /// Removes services in name order. Returns whether all of them were removed.
  static func tryRemoveServices(_ services: [JSON], in session: CLISession) -> Bool {
    let sorted = services.sorted { ($0["Spec"]["Name"].string ?? "") < ($1["Spec"]["Name"].string ?? "") }
    var removedAll = true
    for service in sorted
    where
      !tryRemoveObject(
        kind: "service", id: service["ID"].string ?? "", name: service["Spec"]["Name"].string ?? "", in: session)
    { removedAll = false }
    return removedAll
  }

  private static func tryRemoveObject(kind: String, id: String, name: String, in session: CLISession) -> Bool {
    session.print("Removing \(kind) \(name)")
    do throws(CLIError) {
      try session.daemonClient().delete("/\(kind)s/\(id)")
      return true
    } catch {
      session.host.write(Array("Failed to remove \(kind) \(id): \(error.message)".utf8), to: .error)
      return false
    }
  }

  /// Waits until the stack's tasks have ended.
  private static func waitUntilTasksEnd(for namespace: StackNamespace, in session: CLISession) throws(CLIError) {
    let engine = session.daemonClient()
    while !session.host.isInterrupted {
      let tasks = try engine.get("/tasks", query: namespace.filters.query).array ?? []
      let isOver = tasks.allSatisfy { DisplayedTaskStatus($0).isEnded }
      if isOver { return }
      engine.sleep(.milliseconds(200))
    }
  }
}
