import DockerCLI
import EngineTypes
import SimBase

/// `docker compose build`: builds the images of services that have a `build` section.
///
/// Source: docker/compose `cmd/compose/build.go`.
enum ComposeBuildCommand {
  static let command = ComposeCommand(
    use: "build [OPTIONS] [SERVICE...]", short: "Build or rebuild services",
    options: [
      CLIOption("build-arg", nil, .texts, "Set build-time variables for services"),
      CLIOption("builder", nil, "Set builder to use"),
      CLIOption("check", nil, .bool, "Check build configuration"),
      CLIOption("memory", "m", .bytes, "Set memory limit for the build container. Not supported by BuildKit."),
      CLIOption("no-cache", nil, .bool, "Do not use cache when building the image"),
      CLIOption("print", nil, .bool, "Print equivalent bake file"),
      CLIOption("provenance", nil, "Add a provenance attestation"),
      CLIOption("pull", nil, .bool, "Always attempt to pull a newer version of the image"),
      CLIOption("push", nil, .bool, "Push service images"), CLIOption("quiet", "q", .bool, "Suppress the build output"),
      CLIOption("sbom", nil, "Add a SBOM attestation"),
      CLIOption(
        "ssh", nil,
        "Set SSH authentications used when building service images. (use 'default' for using your default SSH Agent)"),
      CLIOption("with-dependencies", nil, .bool, "Also build dependencies (transitively)"),
    ], legacy: LegacyComposeBuildCommand.run, run: run)

  /// Returns an image builder configured from the command's flags.
  static func makeImageBuilder(_ invocation: ComposeInvocation, project: ComposeProject) -> ServiceImageBuilder {
    var building = ServiceImageBuilder(call: invocation, project: project)
    building.arguments = invocation.flags.allValues("build-arg")
    building.memory = invocation.flags.valueIfGiven("memory")
    building.hasNoCache = invocation.flags.boolValue("no-cache")
    building.pulls = invocation.flags.boolValue("pull")
    building.isQuiet = invocation.flags.boolValue("quiet")
    return building
  }

  private static func run(_ call: ComposeInvocation) throws(CLIError) {
    for flag in ["print", "check", "provenance", "sbom", "ssh"] where call.flags.isSet(flag) {
      throw CLIError("--\(flag) needs BuildKit, which the built-in docker compose does not have")
    }
    let project = try call.loadProject().enablingServices(call.arguments)
    let reach: ComposeProject.RelatedServiceSelection =
      call.flags.boolValue("with-dependencies") ? .dependencies : .none
    let names = try project.serviceNames(startingFrom: call.arguments, includingRelated: reach)
    try call.withProgress("Building") { (progress) throws(CLIError) in
      _ = try makeImageBuilder(call, project: project).buildImagesReturningIDs(ofServices: names, progress: progress)
    }
    if call.flags.boolValue("push") {
      try ComposePushCommand.pushServiceImages(
        of: try project.selectingServices(names, including: .none), invocation: call)
    }
  }
}
