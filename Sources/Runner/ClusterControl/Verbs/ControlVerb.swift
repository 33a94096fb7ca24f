import ArgumentParser
import OSSupport

/// A command that acts on a cluster. It is parsed and printed in the same way in a terminal, a lab file and the dashboard.
package protocol ControlVerb: ParsableCommand {
  var lab: LabOption { get }
  var command: ControlCommand { get }

  /// Formats the reply for standard output. Throws if the command must exit with a status other than 0.
  func text(of reply: ControlReply) throws -> String
  /// Formats the reply for a prompt in a lab file or the dashboard.
  func promptText(of reply: ControlReply) throws -> String
}

extension ControlVerb {
  package func promptText(of reply: ControlReply) throws -> String { try text(of: reply) }
}

/// The `--name` option, which selects a lab.
package struct LabOption: ParsableArguments {
  @Option(help: ArgumentHelp("The name of the lab. $SWARMLAB_LAB sets the default.", valueName: "lab"))
  package var name: String = LabName.standard

  package init() {}

  /// The text ` --name NAME` for use in suggested commands; empty for the default lab.
  package var nameArgument: String { name == LabName.standard ? "" : " --name \(name)" }
}
