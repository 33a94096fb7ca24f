import DockerCLI
import SimBase

/// `docker compose scale`: sets the number of containers of services.
///
/// Source: docker/compose `cmd/compose/scale.go`.
enum ComposeScaleCommand {
  static let command = ComposeCommand(
    use: "scale [SERVICE=REPLICAS...]", short: "Scale services ", minimumArgumentCount: 1,
    options: [CLIOption("no-deps", nil, .bool, "Don't start linked services")],
    run: { (call: ComposeInvocation) throws(CLIError) in
      var counts = SortedMap<String, Int>()
      for text in call.arguments {
        guard let (name, count) = text.splitOnce("="), !name.isEmpty, !count.isEmpty else {
          throw CLIError("invalid scale specifier: \(text)")
        }
        guard let number = Int(count) else {
          throw CLIError("invalid scale specifier: can't parse replica value as int: \(text)")
        }
        counts[name] = number
      }
      var project = try call.loadProject(services: counts.keys)
      if call.flags.boolValue("no-deps") { project = try project.selectingServices(counts.keys, including: .none) }
      for (name, count) in counts {
        _ = try project.service(name)
        project.services[name]?.scale = count
      }
      try call.withProgress { (progress) throws(CLIError) in
        try ComposeProjectReconciler(call, project, ComposeCreateOptions(services: counts.keys), progress)
          .createMissingResources()
        try ComposeServiceStarter(call: call, project: project, progress: progress).startAllServices()
      }
    })
}
