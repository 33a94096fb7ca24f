import EngineTypes

/// `docker image prune`: removes the images that nothing uses.
///
/// Source: docker/cli `cli/command/image/prune.go`.
enum ImagePruneCommand {
  static let command = CLICommand(
    use: "prune [OPTIONS]", short: "Remove unused images",
    options: [
      SharedCLIFlags.force, CLIOption("all", "a", .bool, "Remove all unused images, not just dangling ones"),
      CLIOption("filter", nil, .filter, "Provide filter values (e.g. \"until=<timestamp>\")"),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let takesAll = call.flags.boolValue("all")
    let what =
      takesAll ? "all images without at least one container associated to them." : "all dangling images."
    let question = "WARNING! This will remove \(what)\nAre you sure you want to continue?"
    if !call.flags.boolValue("force"), !call.session.askForConfirmation(question) { return }
    let (text, space) = try pruneImages(
      matching: call.flags.filters(), all: takesAll, engine: call.session.daemonClient())
    call.session.write(text)
    call.session.print(PruneReportFormatter.formatReclaimedSpace(space))
  }

  /// Prunes images and returns the report to print and the number of bytes reclaimed.
  static func pruneImages(matching filters: APIListFilters, all: Bool, engine: DaemonClient) throws(CLIError) -> (
    text: String, space: Int64
  ) {
    var filters = filters
    filters.add(key: "dangling", value: String(!all))
    let answer = try engine.post("/images/prune", query: filters.query)
    let lines = (answer["ImagesDeleted"].array ?? []).map { change in
      change["Untagged"].string.map { "untagged: \($0)\n" } ?? "deleted: \(change["Deleted"].string ?? "")\n"
    }
    let text = lines.isEmpty ? "" : "Deleted Images:\n" + lines.joined() + "\n"
    return (text, answer["SpaceReclaimed"].int ?? 0)
  }
}
