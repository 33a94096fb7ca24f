import EngineTypes

/// `docker container prune`: removes the containers that have stopped.
enum ContainerPruneCommand {
  static let command = CLICommand(
    use: "prune [OPTIONS]", short: "Remove all stopped containers",
    options: [
      SharedCLIFlags.force, CLIOption("filter", nil, .filter, "Provide filter values (e.g. \"until=<timestamp>\")"),
    ],
    run: { (call: CommandInvocation) throws(CLIError) in
      let question = "WARNING! This will remove all stopped containers.\nAre you sure you want to continue?"
      if !call.flags.boolValue("force"), !call.session.askForConfirmation(question) { return }
      let answer = try call.session.daemonClient().post("/containers/prune", query: call.flags.filters().query)
      call.session.write(
        PruneReportFormatter.formatDeletedList(title: "Deleted Containers:", names: answer["ContainersDeleted"]))
      call.session.print(PruneReportFormatter.formatReclaimedSpace(answer["SpaceReclaimed"].int ?? 0))
    })
}
