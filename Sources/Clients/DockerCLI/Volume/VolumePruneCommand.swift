import EngineTypes

/// `docker volume prune`: removes the volumes that no container uses.
///
/// Source: docker/cli `cli/command/volume/prune.go`.
enum VolumePruneCommand {
  static let command = CLICommand(
    use: "prune [OPTIONS]", short: "Remove unused local volumes",
    options: [
      CLIOption("all", "a", .bool, "Remove all unused volumes, not just anonymous ones"), SharedCLIFlags.force,
      CLIOption("filter", nil, .filter, "Provide filter values (e.g. \"label=<label>\")"),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    var filters = call.flags.filters()
    let takesAll = call.flags.boolValue("all")
    if takesAll {
      if filters.contains("all") {
        throw CLIError("conflicting options: cannot specify both --all and --filter all=1")
      }
      filters.add(key: "all", value: "true")
    }
    let question =
      "WARNING! This will remove \(takesAll ? "all" : "anonymous") local volumes not used by at least one container.\n"
      + "Are you sure you want to continue?"
    if !call.flags.boolValue("force"), !call.session.askForConfirmation(question) { return }
    let answer = try call.session.daemonClient().post("/volumes/prune", query: filters.query)
    call.session.write(
      PruneReportFormatter.formatDeletedList(title: "Deleted Volumes:", names: answer["VolumesDeleted"]))
    call.session.print(PruneReportFormatter.formatReclaimedSpace(answer["SpaceReclaimed"].int ?? 0))
  }
}
