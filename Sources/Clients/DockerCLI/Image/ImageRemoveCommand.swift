import EngineTypes

/// `docker rmi`: removes images.
///
/// Source: docker/cli `cli/command/image/remove.go`.
enum ImageRemoveCommand {
  static let command = CLICommand(
    use: "rm [OPTIONS] IMAGE [IMAGE...]", short: "Remove one or more images",
    aliases: ["docker image rm", "docker image remove", "docker rmi"], otherNames: ["remove"], arity: .atLeast(1),
    options: [
      CLIOption("force", "f", .bool, "Force removal of the image"),
      CLIOption("no-prune", nil, .bool, "Do not delete untagged parents"),
      CLIOption(
        "platform", nil, .strings,
        "Remove only the given platform variant. Formatted as \"os[/arch[/variant]]\" (e.g., \"linux/amd64\")"
      ),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    try call.checkPlatformFlag(ofImages: call.arguments)
    let isForced = call.flags.boolValue("force")
    var query = URLQueryParameters()
    if isForced { query["force"] = "1" }
    if call.flags.boolValue("no-prune") { query["noprune"] = "1" }
    var failures = CLIErrorCollector()
    var isFatal = false
    for image in call.arguments {
      do throws(CLIError) {
        for change in try call.session.daemonClient().delete("/images/\(pathEscaped(image))", query: query).array ?? []
        {
          if let id = change["Deleted"].string {
            call.session.print("Deleted: \(id)")
          } else {
            call.session.print("Untagged: \(change["Untagged"].string ?? "")")
          }
        }
      } catch {
        if !error.isNotFound { isFatal = true }
        failures.record(error)
      }
    }
    if isFatal || !isForced { return try failures.throwIfAny() }
    for failure in failures.all { call.session.printError(failure.message) }
  }
}
