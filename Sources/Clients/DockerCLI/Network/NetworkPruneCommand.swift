import EngineTypes

/// `docker network prune`: removes the networks that nothing uses.
enum NetworkPruneCommand {
  static let command = CLICommand(
    use: "prune [OPTIONS]", short: "Remove all unused networks",
    options: [
      SharedCLIFlags.force, CLIOption("filter", nil, .filter, "Provide filter values (e.g. \"until=<timestamp>\")"),
    ],
    run: { (call: CommandInvocation) throws(CLIError) in
      let question =
        "WARNING! This will remove all custom networks not used by at least one container.\n"
        + "Are you sure you want to continue?"
      if !call.flags.boolValue("force"), !call.session.askForConfirmation(question) { return }
      let answer = try call.session.daemonClient().post("/networks/prune", query: call.flags.filters().query)
      call.session.write(
        PruneReportFormatter.formatDeletedList(title: "Deleted Networks:", names: answer["NetworksDeleted"]))
    })
}

/// Formats the output of the `prune` commands.
enum PruneReportFormatter {
  /// Returns the title, the removed names and a blank line, or an empty string if nothing was removed.
  static func formatDeletedList(title: String, names: JSON) -> String {
    let names = (names.array ?? []).compactMap(\.string)
    return names.isEmpty ? "" : title + "\n" + names.map { $0 + "\n" }.joined() + "\n"
  }

  static func formatReclaimedSpace(_ bytes: Int64) -> String {
    "Total reclaimed space: \(formatDecimalSize(Double(bytes)))"
  }
}
