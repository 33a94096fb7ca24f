import ArgumentParser
import EngineTypes
import OSSupport
import SimBase

/// Explains the state of a service, task or node, and suggests a remedy.
package struct ExplainCommand: ClusterControlSubcommand {
  package static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "explain", abstract: "Explain the state of a service, task or node, and suggest a remedy.",
    discussion:
      "A remedy is suggested only if it has worked in a copy of the lab. The lab itself is not changed.\n\nExample:\n  swarmlab explain web"
  )

  @OptionGroup package var lab: LabNameOption
  @Argument(help: "The name or ID of a service, a node, or a task such as web.2.") var subject: String
  @Flag(help: "Print JSON.") var json: Bool = false

  package init() {}

  package var command: ControlCommand { .explain(subject) }

  package func outputText(of reply: ControlReply) -> String { explanationText(of: reply, isInLabShell: false) }
  package func labShellOutputText(of reply: ControlReply) -> String { explanationText(of: reply, isInLabShell: true) }

  private func explanationText(of reply: ControlReply, isInLabShell: Bool) -> String {
    guard case .explanation(let explanation) = reply else { return "" }
    let steps = explanation.steps
    if json {
      let line: JSON = steps.isEmpty ? .null : .string(steps.map(formatStepForTerminal).joined(separator: " && "))
      return JSON.object((explanation.json.fields ?? []) + [JSON.Field("command", line)]).text + "\n"
    }
    let lines =
      [explanation.state] + explanation.causes.map { "  - " + $0 } + [explanation.outlook]
      + steps.map { "  " + (isInLabShell ? formatStepForLabShell($0) : formatStepForTerminal($0)) }
    return lines.map { $0.printable + "\n" }.joined()
  }

  private func formatStepForTerminal(_ step: ExplanationReply.RemedyCommandLine) -> String {
    let arguments = (step.node.map { ["exec", $0] } ?? []) + step.arguments
    return "swarmlab \(arguments[0])\(lab.nameArgument) \(Self.joinShellQuoted(arguments.dropFirst()))"
  }

  private func formatStepForLabShell(_ step: ExplanationReply.RemedyCommandLine) -> String {
    step.node.map { "\($0)# \(Self.joinShellQuoted(step.arguments))" } ?? formatStepForTerminal(step)
  }

  private static func joinShellQuoted(_ arguments: some Sequence<String>) -> String {
    arguments.map(\.shellWord).joined(separator: " ")
  }
}
