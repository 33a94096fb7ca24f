import EngineTypes
import SimBase

/// `docker system prune`: removes unused containers, networks, images, build cache and optionally volumes.
///
/// Source: docker/cli `cli/command/system/prune.go`.
enum SystemPruneCommand {
  static let command = CLICommand(
    use: "prune [OPTIONS]", short: "Remove unused data",
    options: [
      SharedCLIFlags.force, CLIOption("all", "a", .bool, "Remove all unused images not just dangling ones"),
      CLIOption("volumes", nil, .bool, "Prune anonymous volumes"),
      CLIOption("filter", nil, .filter, "Provide filter values (e.g. \"label=<key>=<value>\")"),
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let engine = call.session.daemonClient()
    let filters = call.flags.filters()
    let takesAll = call.flags.boolValue("all")
    let takesVolumes = call.flags.boolValue("volumes")
    if takesVolumes, filters.contains("until") {
      throw CLIError("ERROR: The \"until\" filter is not supported with \"--volumes\"")
    }
    if !call.flags.boolValue("force"),
      !call.session.askForConfirmation(
        confirmationPrompt(prunesAllUnusedImages: takesAll, prunesVolumes: takesVolumes, filters: filters))
    {
      return
    }
    var space: Int64 = 0
    func pruneResources(kind: String, reportTitle title: String, deletedListKey key: String, query: URLQueryParameters)
      throws(CLIError)
    {
      let answer = try engine.post("/\(kind)/prune", query: query)
      call.session.write(PruneReportFormatter.formatDeletedList(title: title, names: answer[key]))
      space += answer["SpaceReclaimed"].int ?? 0
    }
    try pruneResources(
      kind: "containers", reportTitle: "Deleted Containers:", deletedListKey: "ContainersDeleted", query: filters.query)
    try pruneResources(
      kind: "networks", reportTitle: "Deleted Networks:", deletedListKey: "NetworksDeleted", query: filters.query)
    if takesVolumes {
      try pruneResources(
        kind: "volumes", reportTitle: "Deleted Volumes:", deletedListKey: "VolumesDeleted", query: filters.query)
    }
    let images = try ImagePruneCommand.pruneImages(matching: filters, all: takesAll, engine: engine)
    call.session.write(images.text)
    space += images.space
    var query: URLQueryParameters = ["filters": filters.isEmpty ? "" : filters.text]
    if takesAll { query["all"] = "1" }
    try pruneResources(
      kind: "build", reportTitle: "Deleted build cache objects:", deletedListKey: "CachesDeleted", query: query)
    call.session.print(PruneReportFormatter.formatReclaimedSpace(space))
  }

  private static func confirmationPrompt(
    prunesAllUnusedImages takesAll: Bool, prunesVolumes takesVolumes: Bool, filters: APIListFilters
  ) -> String {
    var lines = ["all stopped containers", "all networks not used by at least one container"]
    if takesVolumes { lines.append("all anonymous volumes not used by at least one container") }
    lines.append(takesAll ? "all images without at least one container associated to them" : "all dangling images")
    lines.append(takesAll ? "all build cache" : "unused build cache")
    var text = "WARNING! This will remove:\n" + lines.map { "  - \($0)\n" }.joined()
    if !filters.isEmpty {
      text += "\n  Items to be pruned will be filtered with:\n"
      for pair in filters.pairs { text += "  - \(pair.key)=\(pair.value)\n" }
    }
    return text + "\nAre you sure you want to continue?"
  }
}
