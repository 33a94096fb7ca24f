import DockerCLI
import EngineTypes
import SimBase

/// `docker compose cp`: replaces the service name with its containers and runs `docker cp`.
///
/// Source: docker/compose `cmd/compose/cp.go`, `pkg/compose/cp.go`.
enum ComposeCopyCommand {
  static let command = ComposeCommand(
    use: "cp [OPTIONS] SERVICE:SRC_PATH DEST_PATH|-\n\tdocker compose cp [OPTIONS] SRC_PATH|- SERVICE:DEST_PATH",
    short: "Copy files/folders between a service container and the local filesystem", minimumArgumentCount: 2,
    options: [
      CLIOption("all", nil, .bool, "Include containers created by the run command"),
      CLIOption("archive", "a", .bool, "Archive mode (copy all uid/gid information)"),
      CLIOption("follow-link", "L", .bool, "Always follow symbol link in SRC_PATH"),
      CLIOption("index", nil, .int, "Index of the container if service has multiple replicas"),
    ], run: run)

  private static func run(_ call: ComposeInvocation) throws(CLIError) {
    let source = call.arguments[0]
    let target = call.arguments[1]
    if source.isEmpty || target.isEmpty {
      throw CLIError("\(source.isEmpty ? "source" : "destination") can not be empty")
    }
    func splitServiceAndPath(_ text: String) -> (before: String, after: String)? {
      guard let parts = text.splitOnce(":"), !text.hasPrefix("/"), !parts.before.hasPrefix(".") else { return nil }
      return parts
    }
    let from = splitServiceAndPath(source)
    let to = splitServiceAndPath(target)
    if from != nil, to != nil { throw CLIError("copying between services is not supported") }
    guard let containerPath = from ?? to else { throw CLIError("unknown copy direction") }
    let number = Int(call.flags.intValue("index"))
    let replicas = try call.engine.listComposeContainers(
      ComposeContainerQuery(
        project: try call.projectName().lowercased(), oneOffs: call.flags.boolValue("all") ? .with : .without,
        services: [containerPath.before], number: number)
    )
    if replicas.isEmpty { throw CLIError("no container found for service \(containerPath.before.goQuoted)") }
    try call.withProgress("Copying") { (progress) throws(CLIError) in
      // Files are copied out of the first container only, but into all of them.
      let chosen = from == nil ? replicas : Array(replicas.prefix(1))
      func progressText(for replica: ComposeContainer) -> String {
        let whole = "\(replica.name):\(containerPath.after)"
        return from == nil ? "copy \(source) to \(whole)" : "copy \(whole) to \(target)"
      }
      for replica in chosen {
        progress.reportProgress(of: replica.name, status: "Copying", text: progressText(for: replica))
      }
      for replica in chosen {
        let whole = "\(replica.id):\(containerPath.after)"
        let ends = from == nil ? [source, whole] : [whole, target]
        let options = ["archive", "follow-link"].filter(call.flags.boolValue).map { "--" + $0 }
        try call.session.runCommand(
          ContainerCopyCommand.command, path: "docker cp", arguments: ["--quiet"] + options + ends)
        progress.reportProgress(of: replica.name, status: "Copied", state: .done, text: progressText(for: replica))
      }
    }
  }
}
