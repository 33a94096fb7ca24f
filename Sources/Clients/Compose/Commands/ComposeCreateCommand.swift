import DockerCLI
import EngineTypes
import SimBase

/// The flags that `up` and `create` share.
///
/// Source: docker/compose `cmd/compose/create.go`.
enum ComposeCreateFlags {
  static let options: [CLIOption] = [
    CLIOption("build", nil, .bool, "Build images before starting containers"),
    CLIOption(
      "force-recreate", nil, .bool,
      "Recreate containers even if their configuration and image haven't changed"),
    CLIOption("no-build", nil, .bool, "Don't build an image, even if it's policy"),
    CLIOption(
      "no-recreate", nil, .bool,
      "If containers already exist, don't recreate them. Incompatible with --force-recreate."),
    CLIOption("pull", nil, default: "policy", "Pull image before running (\"always\"|\"missing\"|\"never\")"),
    CLIOption("quiet-pull", nil, .bool, "Pull without printing progress information"),
    CLIOption("remove-orphans", nil, .bool, "Remove containers for services not defined in the Compose file"),
    CLIOption(
      "scale", nil, .custom("scale", .many) { (_, _) throws(FlagError) in },
      "Scale SERVICE to NUM instances. Overrides the scale setting in the Compose file if present."),
    CLIOption("yes", "y", .bool, "Assume \"yes\" as answer to all prompts and run non-interactively"),
  ]

  /// Applies `--build`, `--pull` and `--scale` to the project's services.
  static func applyFlags(of invocation: ComposeInvocation, to project: inout ComposeProject) throws(CLIError) {
    let flags = invocation.flags
    if flags.boolValue("build"), flags.boolValue("no-build") {
      throw CLIError("--build and --no-build are incompatible")
    }
    if flags.boolValue("force-recreate"), flags.boolValue("no-recreate") {
      throw CLIError("--force-recreate and --no-recreate are incompatible")
    }
    let policy = flags.stringValue("pull")
    if flags.isSet("pull"), !["always", "never", "build", "missing", "if_not_present"].contains(policy) {
      throw CLIError("invalid --pull option \(policy.goQuoted)")
    }
    for name in project.services.keys {
      if flags.isSet("pull") { project.services[name]?.setField("pull_policy", to: .string(policy)) }
      if flags.boolValue("build"), project.services[name]?.hasBuild == true {
        project.services[name]?.setField("pull_policy", to: "build")
      }
    }
    for text in flags.allValues("scale") {
      guard let (name, count) = text.splitOnce("="), !count.contains("=") else {
        throw CLIError("invalid --scale option \(text.goQuoted). Should be SERVICE=NUM")
      }
      guard let count = Int(count) else {
        throw CLIError("strconv.Atoi: parsing \(count.goQuoted): invalid syntax")
      }
      _ = try project.service(name)
      project.services[name]?.scale = count
    }
  }

  /// Returns the options for creating containers that the flags specify.
  static func makeCreateOptions(from invocation: ComposeInvocation) -> ComposeCreateOptions {
    let flags = invocation.flags
    let isUp = invocation.command == "up"
    var options = ComposeCreateOptions(services: invocation.arguments)
    let renews = isUp && flags.boolValue("renew-anon-volumes")
    options.inheritsAnonymousVolumes = !renews
    if flags.boolValue("no-recreate") {
      options.recreation = .never
      options.dependencyRecreation = .never
    } else {
      if flags.boolValue("force-recreate") || renews { options.recreation = .always }
      if isUp, flags.boolValue("always-recreate-deps") { options.dependencyRecreation = .always }
    }
    if isUp { options.timeout = invocation.timeout }
    options.removesOrphans =
      flags.boolValue("remove-orphans") || invocation.isEnvironmentFlagSet("COMPOSE_REMOVE_ORPHANS")
    options.ignoresOrphans = invocation.isEnvironmentFlagSet("COMPOSE_IGNORE_ORPHANS")
    options.assumesYes = flags.boolValue("yes")
    options.builds = !flags.boolValue("no-build")
    options.isQuiet = flags.boolValue("quiet-pull")
    return options
  }
}

/// `docker compose create`: creates containers without starting them.
enum ComposeCreateCommand {
  static let command = ComposeCommand(
    use: "create [OPTIONS] [SERVICE...]", short: "Creates containers for a service",
    options: ComposeCreateFlags.options,
    run: { (call: ComposeInvocation) throws(CLIError) in
      var project = try call.loadProject(services: call.arguments)
      try ComposeCreateFlags.applyFlags(of: call, to: &project)
      try createContainers(of: project, invocation: call, progressTitle: "Creating")
    })

  static func createContainers(of project: ComposeProject, invocation: ComposeInvocation, progressTitle title: String)
    throws(CLIError)
  {
    try invocation.withProgress(title) { (progress) throws(CLIError) in
      try ComposeProjectReconciler(
        invocation, project, ComposeCreateFlags.makeCreateOptions(from: invocation), progress
      )
      .createMissingResources()
    }
  }
}
