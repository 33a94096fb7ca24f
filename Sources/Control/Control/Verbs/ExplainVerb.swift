import ArgumentParser
import EngineTypes
import OSSupport
import SimBase

/// Says why a service, task or node is as it is, and what helps.
package struct ExplainVerb: ControlVerb {
  package static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "explain", abstract: "Say why a service, a task or a node is as it is, and what would help.",
    discussion: "A command is offered only after it has helped in a copy of the lab. The lab itself is not changed.")

  @OptionGroup package var lab: LabOption
  @Argument(help: "A service, a task such as web.2, or a node; by name or ID.") var subject: String
  @Flag(help: "Print JSON.") var json: Bool = false

  package init() {}

  package var command: ControlCommand { .explain(subject) }

  package func text(of answer: JSON) -> String { text(of: answer, isAtPrompt: false) }
  package func promptText(of answer: JSON) -> String { text(of: answer, isAtPrompt: true) }

  private func text(of answer: JSON, isAtPrompt: Bool) -> String {
    let steps = answer["steps"].array ?? []
    if json {
      let line: JSON = steps.isEmpty ? .null : .string(steps.map(terminalLine).joined(separator: " && "))
      return JSON.object((answer.fields ?? []) + [JSON.Field("command", line)]).text + "\n"
    }
    let lines =
      [answer["state"].string ?? ""] + answer["causes"].strings.map { "  - " + $0 } + [answer["outlook"].string ?? ""]
      + steps.map { "  " + (isAtPrompt ? promptLine($0) : terminalLine($0)) }
    return lines.map { $0.printable + "\n" }.joined()
  }

  private func terminalLine(_ step: JSON) -> String {
    let words = (step["node"].string.map { ["exec", $0] } ?? []) + step["words"].strings
    return "swarmlab \(words[0])\(lab.typed) \(Self.quoted(words.dropFirst()))"
  }

  private func promptLine(_ step: JSON) -> String {
    step["node"].string.map { "\($0)# \(Self.quoted(step["words"].strings))" } ?? terminalLine(step)
  }

  private static func quoted(_ words: some Sequence<String>) -> String {
    words.map(\.shellWord).joined(separator: " ")
  }
}
