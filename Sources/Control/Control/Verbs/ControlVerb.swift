import ArgumentParser
import EngineTypes
import OSSupport

/// A verb that acts on a cluster. It is parsed, and its result is shown, in the same way wherever it is typed.
package protocol ControlVerb: ParsableCommand {
  var lab: LabOption { get }
  var command: ControlCommand { get }

  /// The text for standard output. Throws where the verb is to end with another status than 0.
  func text(of answer: JSON) throws -> String
  /// The same at a prompt of a lab file or of the page.
  func promptText(of answer: JSON) throws -> String
}

extension ControlVerb {
  package func promptText(of answer: JSON) throws -> String { try text(of: answer) }
}

/// The option that picks a lab, the same for all verbs.
package struct LabOption: ParsableArguments {
  @Option(help: ArgumentHelp("Which lab; inside `swarmlab shell`, that shell's.", valueName: "lab"))
  package var name: String = LabName.standard

  package init() {}

  /// ` --name x` where the lab is not the standard one: for lines that people are to type.
  package var typed: String { name == LabName.standard ? "" : " --name \(name)" }
}
