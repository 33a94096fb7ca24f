import ArgumentParser
import EngineTypes
import LabClient
import World

/// Asks for a page of the lab's again and again, and counts the answers.
struct Load: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "load", abstract: "Ask for a page again and again, and count who answers how.",
    discussion: """
      What does an update cost? Start it, and let `swarmlab load http://manager1:8080/ --rate 10 --for 30s` count the \
      requests that it loses. Requests go at an even pace in virtual time, each on a connection of its own.
      """)

  @OptionGroup var lab: LabOption
  @Argument(help: "The page: http://NODE:PORT/PATH, by a node's name or address.") var url: String
  @Option(help: "Requests per second.") var rate: Int64 = 10
  @Option(name: .customLong("for"), help: "For how long, in virtual time: 30s, 2m.") var span = "10s"
  @Option(help: "How long each may take.") var timeout = "5s"
  @Flag(help: "Print JSON.") var json = false

  private var words: [String] {
    [url, "--rate", String(rate), "--for", span, "--timeout", timeout] + (json ? ["--json"] : [])
  }

  func validate() throws {
    do { _ = try LoadPlan(words) } catch { throw ValidationError(error.reason) }
  }

  func run() throws {
    let answer = try lab.client().post("/run", ["words": .array((["load"] + words).map { .string($0) })])
    Terminal.say((answer["output"].string ?? "").trimmingEnd())
    if let errors = answer["errors"].string, !errors.isEmpty { Terminal.complain(errors.trimmingEnd()) }
    if let code = answer["code"].int, code != 0 { throw ExitCode(Int32(code)) }
  }
}

extension String {
  /// Without the line feed that the terminal adds by itself.
  fileprivate func trimmingEnd() -> String { hasSuffix("\n") ? String(dropLast()) : self }
}
