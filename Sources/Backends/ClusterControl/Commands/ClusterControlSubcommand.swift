import ArgumentParser
import OSSupport

/// A command that acts on a cluster. It is parsed and printed in the same way in a terminal, a lab file and the dashboard.
package protocol ClusterControlSubcommand: ParsableCommand {
  var lab: LabNameOption { get set }
  /// False if the command discards a part of what has happened in the lab.
  var keepsHistory: Bool { get }
  var command: ControlCommand { get }

  /// Formats the reply for standard output. Throws if the command must exit with a status other than 0.
  func outputText(of reply: ControlReply) throws -> String
  /// Formats the reply for the simulated shell of a lab file or of a dashboard terminal.
  func labShellOutputText(of reply: ControlReply) throws -> String
  /// The status with which the command exits after it has printed the reply.
  func exitStatus(of reply: ControlReply) -> Int32
}

extension ClusterControlSubcommand {
  package func labShellOutputText(of reply: ControlReply) throws -> String { try outputText(of: reply) }
  package func exitStatus(of reply: ControlReply) -> Int32 { 0 }
  package var keepsHistory: Bool { true }
}

/// The `--name` option, which selects a lab.
package struct LabNameOption: ParsableArguments {
  @Option(
    name: .customLong("name"),
    help: ArgumentHelp("The name of the lab. (default: $SWARMLAB_LAB, or lab)", valueName: "lab"))
  package var givenName: String?

  package var name: String { givenName ?? LabNameRules.standard }

  package init() {}

  /// The text ` --name NAME` for use in suggested commands; empty for the default lab.
  package var nameArgument: String { name == LabNameRules.standard ? "" : " --name \(name)" }
}
