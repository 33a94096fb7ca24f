import EngineTypes
import SimBase

/// `docker push`: uploads an image to its registry.
///
/// Source: docker/cli `cli/command/image/push.go`.
enum ImagePushCommand {
  static let command = CLICommand(
    use: "push [OPTIONS] NAME[:TAG]", short: "Upload an image to a registry",
    aliases: ["docker image push", "docker push"], arity: .exactly(1),
    options: [
      CLIOption("all-tags", "a", .bool, "Push all tags of an image to the repository"),
      CLIOption("quiet", "q", .bool, "Suppress verbose output"),
      CLIOption(
        "platform", nil,
        """
        Push a platform-specific manifest as a single-platform image to the registry.
        Image index won't be pushed, meaning that other manifests, including attestations won't be preserved.
        'os[/arch[/variant]]': Explicit platform (eg. linux/amd64)
        """
      ),
      CLIOption("disable-content-trust", nil, .bool, default: "true", "Skip image signing").markingUnimplemented(),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    try call.checkPlatformFlag(ofImages: call.arguments)
    var reference = try ImageReference(argument: call.arguments[0])
    let takesAll = call.flags.boolValue("all-tags")
    let isQuiet = call.flags.boolValue("quiet")
    if takesAll, reference.tag != nil || reference.digest != nil {
      throw CLIError("tag can't be used with --all-tags/-a")
    }
    if !takesAll, reference.tag == nil, reference.digest == nil {
      reference = reference.withDefaultTag
      if !isQuiet { call.session.print("Using default tag: latest") }
    }
    var query = URLQueryParameters()
    if let tag = reference.tag { query["tag"] = tag }
    let login = HTTPHeader(
      "X-Registry-Auth", RegistryCredentialLookup(session: call.session).authHeader(for: reference.name))
    let answer = try call.session.daemonClient().openStream(
      method: "POST", path: "/images/\(pathEscaped(reference.familiarName))/push", query: query, headers: [login])
    var printer = ProgressPrinter(session: call.session, isQuiet: isQuiet)
    try printer.printJSONProgressStream(answer)
    if isQuiet { call.session.print(reference.canonical) }
  }
}
