import EngineTypes

/// `docker commit`: creates an image from a container.
///
/// Source: docker/cli `cli/command/container/commit.go`; docker/docker `client/container_commit.go`.
package enum ContainerCommitCommand {
  package static let command = CLICommand(
    use: "commit [OPTIONS] CONTAINER [REPOSITORY[:TAG]]", short: "Create a new image from a container's changes",
    aliases: ["docker container commit", "docker commit"], arity: .between(1, 2),
    options: [
      CLIOption("author", "a", "Author (e.g., \"John Hannibal Smith <hannibal@a-team.com>\")"),
      CLIOption("change", "c", .list, "Apply Dockerfile instruction to the created image"),
      CLIOption("message", "m", "Commit message"),
      CLIOption("pause", "p", .bool, default: "true", "Pause container during commit"),
      CLIOption("no-pause", nil, .bool, "Disable pausing container during commit").since(apiVersion: "1.52"),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    var query: URLQueryParameters = [
      "author": call.flags.stringValue("author"), "comment": call.flags.stringValue("message"),
      "container": call.arguments[0],
      "repo": "", "tag": "",
    ]
    if call.arguments.count > 1, !call.arguments[1].isEmpty {
      var reference = try ImageReference(argument: call.arguments[1])
      if reference.digest != nil { throw CLIError("refusing to create a tag with a digest reference") }
      reference = reference.withDefaultTag
      query["repo"] = reference.familiarName
      query["tag"] = reference.tag
    }
    if call.flags.isSet("pause"), call.flags.isSet("no-pause") {
      throw CLIError("conflicting options: --no-pause and --pause cannot be used together")
    }
    if !call.flags.boolValue("pause") || call.flags.boolValue("no-pause") { query["pause"] = "0" }
    query.append("changes", values: call.flags.allValues("change"))
    let answer = try call.session.daemonClient().post("/commit", query: query)
    call.session.print(answer["Id"].string ?? "")
  }
}
