import ArgumentParser
import SimBase

package struct VirtualTimeWaitCommand: ClusterControlSubcommand {
  package static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "wait", abstract: "Wait for a duration of virtual time.", discussion: "Example:\n  swarmlab wait 30s")

  @OptionGroup package var lab: LabNameOption
  @Argument(help: "How long to wait, such as 500ms, 5s, 2m, 1h30m or 3d.", transform: Duration.init(argument:))
  var duration: Duration

  package init() {}

  package var command: ControlCommand { .wait(duration) }

  package func outputText(of reply: ControlReply) -> String { "" }
}

extension Duration {
  init(argument: String) throws {
    guard let duration = Duration(parsing: argument), duration >= .zero else {
      throw ValidationError("'\(argument)' is not a duration: write 500ms, 30s, 5m or 3d.")
    }
    self = duration
  }
}
