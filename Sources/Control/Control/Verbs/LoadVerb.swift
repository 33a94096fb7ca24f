import ArgumentParser
import EngineTypes
import World

package struct LoadVerb: ControlVerb {
  package static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "load", abstract: "Ask for a page again and again, and count who answers how.",
    discussion: """
      What does an update cost? Start it, and let `swarmlab load http://manager1:8080/ --rate 10 --for 30s` count the \
      requests that it loses. Requests go at an even pace in virtual time, each on a connection of its own.
      """)

  @OptionGroup package var lab: LabOption
  @Argument(help: "The page: http://NODE:PORT/PATH, by a node's name or address.") var url: String
  @Option(help: "Requests per second.") var rate: Int64 = 10
  @Option(name: .customLong("for"), help: "For how long, in virtual time: 30s, 2m.") var span: String = "10s"
  @Option(help: "How long each may take.") var timeout: String = "5s"
  @Flag(help: "Print JSON.") var json: Bool = false

  package init() {}

  private var words: [String] {
    [url, "--rate", String(rate), "--for", span, "--timeout", timeout] + (json ? ["--json"] : [])
  }

  package var command: ControlCommand { .tool(["load"] + words, at: .laptop) }

  package func validate() throws {
    do { _ = try LoadPlan(words) } catch { throw ValidationError(error.reason) }
  }

  package func text(of answer: JSON) throws -> String {
    if let code = answer["code"].int, code != 0 { throw ExitCode(Int32(code)) }
    return ""
  }
}
