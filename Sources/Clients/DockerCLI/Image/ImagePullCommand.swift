import EngineTypes
import SimBase

/// `docker pull`: downloads an image from its registry.
///
/// Source: docker/cli `cli/command/image/pull.go`.
package enum ImagePullCommand {
  package static let command = CLICommand(
    use: "pull [OPTIONS] NAME[:TAG|@DIGEST]", short: "Download an image from a registry",
    aliases: ["docker image pull", "docker pull"], arity: .exactly(1),
    options: [
      CLIOption("all-tags", "a", .bool, "Download all tagged images in the repository"),
      CLIOption("quiet", "q", .bool, "Suppress verbose output"),
      CLIOption("platform", nil, "Set platform if server is multi-platform capable"),
      CLIOption("disable-content-trust", nil, .bool, default: "true", "Skip image verification").markingUnimplemented(),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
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
    try pullImage(
      reference, platform: call.flags.stringValue("platform"), in: call.session, to: .output, isQuiet: isQuiet)
    call.session.print(reference.canonical)
  }

  /// Pulls an image and prints its progress unless `isQuiet`.
  package static func pullImage(
    _ reference: ImageReference, platform: String, in session: CLISession, to stream: CLIStandardStream, isQuiet: Bool
  ) throws(CLIError) {
    var query: URLQueryParameters = ["fromImage": reference.name]
    if let tag = reference.digest ?? reference.tag { query["tag"] = tag }
    if !platform.isEmpty { query["platform"] = platform }
    let login = HTTPHeader(
      "X-Registry-Auth", RegistryCredentialLookup(session: session).authHeader(for: reference.name))
    let answer = try session.daemonClient().openStream(
      method: "POST", path: "/images/create", query: query, headers: [login])
    var printer = ProgressPrinter(session: session, isQuiet: isQuiet, stream: stream)
    try printer.printJSONProgressStream(answer)
  }
}
