import EngineTypes

/// `docker network prune`: removes the networks that nothing uses.
enum NetworkPrune {
  static let command = Command(
    use: "prune [OPTIONS]", short: "Remove all unused networks",
    options: [
      SharedOptions.force, Option("filter", nil, .filter, "Provide filter values (e.g. \"until=<timestamp>\")"),
    ],
    run: { (call: Invocation) throws(CLIError) in
      let question =
        "WARNING! This will remove all custom networks not used by at least one container.\n"
        + "Are you sure you want to continue?"
      if !call.flags.isOn("force"), !call.session.confirms(question) { return }
      let answer = try call.session.engine().post("/networks/prune", call.flags.filters().query)
      call.session.write(PruneReport.list("Deleted Networks:", answer["NetworksDeleted"]))
    })
}

/// Formats the output of the `prune` commands.
enum PruneReport {
  /// Returns the title, the removed names and a blank line, or an empty string if nothing was removed.
  static func list(_ title: String, _ names: JSON) -> String {
    let names = (names.array ?? []).compactMap(\.string)
    return names.isEmpty ? "" : title + "\n" + names.map { $0 + "\n" }.joined() + "\n"
  }

  static func total(_ bytes: Int64) -> String { "Total reclaimed space: \(humanSize(Double(bytes)))" }
}
