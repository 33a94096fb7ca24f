import ArgumentParser
import EngineTypes
import OSSupport
import SimBase
import World

/// Injects, heals and lists faults.
package struct ChaosVerb: ParsableCommand {
  package static let configuration: CommandConfiguration = configuration(adding: [])

  package init() {}

  package static func configuration(adding more: [any ParsableCommand.Type]) -> CommandConfiguration {
    CommandConfiguration(
      commandName: "chaos",
      abstract: "Break something: `chaos kill node1`, `chaos cut workers --for 30s`, `chaos heal all`.",
      discussion: faultTable, subcommands: [Inject.self, Listing.self] + more, defaultSubcommand: Inject.self)
  }

  static let faultTable: String = {
    let rows = FaultParser.verbs.map { ("\($0.word) \($0.usage)", $0.sentence) }
    let width = rows.map(\.0.count).max() ?? 0
    let selectors = [
      "", "NODES are names, patterns such as worker*, or: leader, followers, managers,",
      "workers, all, label:zone=a, one(X), random(2,X), random(30%,X), majority(X),",
      "minority(X), node-of(web.2). TASKS are web.2, web, one(web) or random(2,web).",
      "Faults that last take --for SPAN, after which they are mended.",
    ]
    return (rows.map { $0.0.padded(to: width + 3) + $0.1 } + selectors).joined(separator: "\n")
  }()

  struct Inject: ControlVerb {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "fault", abstract: "Break or mend something in a lab; the word `fault` may be left out.",
      usage: "swarmlab chaos [--name <lab>] VERB TARGET ... [--for SPAN]", discussion: faultTable)

    @OptionGroup var lab: LabOption
    @Argument(parsing: .allUnrecognized, help: "The fault and what it hits.") var words: [String] = []

    var command: ControlCommand { .fault(words) }

    func validate() throws {
      if words.isEmpty {
        throw ValidationError("Which fault? `chaos kill NODE`, `chaos restart NODE`, …: `swarmlab chaos --help`")
      }
    }

    func text(of answer: JSON) throws -> String {
      guard let reason = answer["reason"].string else { return "" }
      let remark = "chaos \(words.joined(separator: " ")) changed nothing: \(reason)."
      if answer["moot"].bool != true { return remark + "\n" }
      throw LabError.undecided(
        remark + " `swarmlab chaos ls\(lab.typed)` lists what lasts, `swarmlab status\(lab.typed)` who is up.")
    }
  }

  struct Listing: ControlVerb {
    static let configuration: CommandConfiguration = CommandConfiguration(
      commandName: "ls", abstract: "List the faults that last, and what each has done so far.")

    @OptionGroup var lab: LabOption

    var command: ControlCommand { .listFaults }

    func text(of answer: JSON) -> String { FaultParser.text(ofListing: (answer["rows"].array ?? []).map(\.strings)) }
  }
}

extension FaultParser.ParseError {
  package var labError: LabError { isUsage ? .malformed(reason) : .refused(reason) }
}

extension JSON {
  package static func strings(_ texts: [String]) -> JSON { .array(texts.map(JSON.string)) }

  package var strings: [String] { array?.compactMap(\.string) ?? [] }
}

extension FaultOutcome {
  /// As a lab's control API tells it.
  package var json: JSON { ["moot": .bool(isMoot), "reason": reason.map(JSON.string) ?? .null] }
}
