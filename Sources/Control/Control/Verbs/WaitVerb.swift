import ArgumentParser
import EngineTypes
import SimBase

package struct WaitVerb: ControlVerb {
  package static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "wait", abstract: "Wait until so much virtual time has passed.")

  @OptionGroup package var lab: LabOption
  @Argument(help: "How long: 500ms, 5s, 2m, 1h30m, 3d.", transform: Duration.init(argument:)) var span: Duration

  package init() {}

  package var command: ControlCommand { .wait(span) }

  package func text(of answer: JSON) -> String { "" }
}

extension Duration {
  init(argument: String) throws {
    guard let span = Duration(span: argument), span >= .zero else {
      throw ValidationError("'\(argument)' is no span of time: write 500ms, 30s, 5m or 3d.")
    }
    self = span
  }
}
