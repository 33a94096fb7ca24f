import ArgumentParser
import EngineTypes
import OSSupport
import SimBase

/// Explains the state of a service, task or node, and suggests a remedy.
package struct ExplainVerb: ControlVerb {
  package static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "explain", abstract: "Explain the state of a service, task or node, and suggest a remedy.",
    discussion:
      "A remedy is suggested only if it has worked in a copy of the lab. The lab itself is not changed.\n\nExample:\n  swarmlab explain web"
  )

  @OptionGroup package var lab: LabOption
  @Argument(help: "The name or ID of a service, a node, or a task such as web.2.") var subject: String
  @Flag(help: "Print JSON.") var json: Bool = false

  package init() {}

  package var command: ControlCommand { .explain(subject) }

  package func text(of reply: ControlReply) -> String { text(of: reply, isAtPrompt: false) }
  package func promptText(of reply: ControlReply) -> String { text(of: reply, isAtPrompt: true) }

  private func text(of reply: ControlReply, isAtPrompt: Bool) -> String {
    guard case .explanation(let explanation) = reply else { return "" }
    let steps = explanation.steps
    if json {
      let line: JSON = steps.isEmpty ? .null : .string(steps.map(terminalLine).joined(separator: " && "))
      return JSON.object((explanation.json.fields ?? []) + [JSON.Field("command", line)]).text + "\n"
    }
    let lines =
      [explanation.state] + explanation.causes.map { "  - " + $0 } + [explanation.outlook]
      + steps.map { "  " + (isAtPrompt ? promptLine($0) : terminalLine($0)) }
    return lines.map { $0.printable + "\n" }.joined()
  }

  private func terminalLine(_ step: ExplanationReply.Step) -> String {
    let words = (step.node.map { ["exec", $0] } ?? []) + step.arguments
    return "swarmlab \(words[0])\(lab.nameArgument) \(Self.quoted(words.dropFirst()))"
  }

  private func promptLine(_ step: ExplanationReply.Step) -> String {
    step.node.map { "\($0)# \(Self.quoted(step.arguments))" } ?? terminalLine(step)
  }

  private static func quoted(_ words: some Sequence<String>) -> String {
    words.map(\.shellWord).joined(separator: " ")
  }
}
