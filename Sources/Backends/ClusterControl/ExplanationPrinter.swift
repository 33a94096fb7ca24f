import EngineTypes
import OSSupport
import SimBase

/// Turns the JSON of an explanation into text for a terminal.
struct ExplanationPrinter {
  private let explanation: JSON
  private let labArgument: String
  /// Whether a node's command is shown at that node's prompt, and not as `swarmlab exec`.
  private let showsPrompts: Bool

  private static let effectLimit: Int = 8

  init(_ explanation: JSON, labArgument: String, showsPrompts: Bool) {
    self.explanation = explanation
    self.labArgument = labArgument
    self.showsPrompts = showsPrompts
  }

  /// The commands that have helped, as one line for a shell; nil if there are none.
  var commandLine: String? {
    let commands = explanation["steps"].elements.map(command)
    return commands.isEmpty ? nil : commands.joined(separator: " && ")
  }

  var text: String {
    let lines = [explanation["state"].words] + (explanation["kind"] == "swarm" ? swarmLines : subjectLines)
    return lines.map { $0.printable + "\n" }.joined()
  }

  private var subjectLines: [String] {
    let causes = explanation["findings"].elements.flatMap { lines(of: $0, marker: "  - ") }
    let hasProblems = explanation["problems"] != 0
    return causes + faultLines + (hasProblems ? [] : coverageLines) + treatmentLines(of: explanation)
  }

  private var swarmLines: [String] {
    let findings = explanation["findings"].elements
    var lines: [String] = []
    for (index, finding) in findings.filter({ $0["severity"] != "note" }).enumerated() {
      let affected = finding["affects"]["services"].strings
      let rest = affected.count > 10 ? " and \(affected.count - 10) more" : ""
      lines += [""] + self.lines(of: finding, marker: "\(index + 1). [\(finding["severity"].words)] ", indent: "   ")
      if !affected.isEmpty { lines.append("   Affects: \(affected.prefix(10).joined(separator: ", "))\(rest).") }
      lines += treatmentLines(of: finding).map { "   " + $0 }
    }
    let notes = findings.filter { $0["severity"] == "note" }.map { "  - " + $0["evidence"].words }
    if !notes.isEmpty { lines += ["", "Notes:"] + notes }
    return lines + (lines.isEmpty ? [] : [""]) + faultLines + coverageLines + [explanation["outlook"].words]
  }

  /// A root cause with its evidence, and below it what follows from it.
  private func lines(of finding: JSON, marker: String, indent: String = "    ") -> [String] {
    var lines = [marker + finding["evidence"].words] + quoteLines(finding["quotes"]).map { indent + "  " + $0 }
    let effects = finding["effects"].elements
    for effect in effects.prefix(Self.effectLimit) {
      lines += [indent + "So: " + effect["evidence"].words] + quoteLines(effect["quotes"]).map { indent + "  " + $0 }
    }
    if effects.count > Self.effectLimit {
      lines.append(indent + "\(effects.count - Self.effectLimit) more effects are in --json.")
    }
    return lines
  }

  private func quoteLines(_ quotes: JSON) -> [String] {
    quotes.elements.flatMap { quote in
      let output = quote["lines"].strings.flatMap { $0.split(whereSeparator: \.isNewline) }.map { "| " + $0 }
      let isUnseen = output.isEmpty && explanation["source"] != "lab"
      return [(isUnseen ? "See also: " : "") + prompted(quote)] + output
    }
  }

  /// The advice and the cost of each remedy come before its commands.
  private func treatmentLines(of treatment: JSON) -> [String] {
    let remedies = treatment["remedies"].elements
    var lines: [String] = []
    for remedy in remedies.filter({ $0["helped"] == false }) + remedies.filter({ $0["helped"] == true }) {
      let isAdvice = remedy["steps"].elements.isEmpty
      let advice = [remedy["advice"], remedy["manualStep"]].compactMap(\.string).joined(separator: " ")
      let heading = "\(isAdvice ? "Advice" : "Remedy"): \(advice)"
      if remedy["helped"] == true, lines.contains(heading) { continue }
      lines.append(heading)
      if let cost = remedy["cost"].string { lines.append("  Cost: " + cost) }
      if remedy["helped"] == false { lines += remedy["steps"].elements.map { "  " + command($0) } }
    }
    return lines + [treatment["outlook"].words] + treatment["steps"].elements.map { "  " + command($0) }
  }

  private var faultLines: [String] {
    let faults = explanation["injectedFaults"].strings
    let rest = faults.count > 5 ? " and \(faults.count - 5) more" : ""
    return faults.isEmpty
      ? [] : ["Injected faults, which the diagnosis did not use: \(faults.prefix(5).joined(separator: ", "))\(rest)."]
  }

  private var coverageLines: [String] {
    let checked = explanation["checked"].strings
    var unseen = explanation["notChecked"].elements.flatMap { spot in
      ["  - " + spot["text"].words] + spot["tests"].elements.map { "      " + prompted($0) }
    }
    if let notice = explanation["gapNotice"].string { unseen.append("  - " + notice.printable) }
    return (checked.isEmpty ? [] : ["Checked: \(checked.joined(separator: "; "))."])
      + (unseen.isEmpty ? [] : ["Not checked:"] + unseen)
  }

  private func command(_ step: JSON) -> String {
    let node = step["node"].string
    if showsPrompts, node != nil { return prompted(step) }
    let words = (node.map { ["exec", $0] } ?? []) + step["words"].strings
    return "swarmlab \(words.first ?? "")\(labArgument) \(words.dropFirst().map(\.shellWord).joined(separator: " "))"
  }

  private func prompted(_ step: JSON) -> String {
    "\(step["node"].words)# \(step["words"].strings.map(\.shellWord).joined(separator: " "))"
  }
}

extension JSON {
  fileprivate var elements: [JSON] { array ?? [] }
  fileprivate var words: String { string ?? "" }
}
