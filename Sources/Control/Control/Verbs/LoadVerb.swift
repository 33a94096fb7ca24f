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
  @Argument(help: "The page: http://NODE:PORT/PATH, by a node's name or address. tcp://NODE:PORT only connects.")
  var url: String
  @Option(help: "Requests per second.") var rate: Int64 = 10
  @Option(name: .customLong("for"), help: "For how long, in virtual time: 30s, 2m.") var span: String = "10s"
  @Option(help: "How long each may take.") var timeout: String = "5s"
  @Option(help: ArgumentHelp("The Host header, where it is not the URL's.", valueName: "name")) var host: String?
  @Option(help: ArgumentHelp("Exit with 1 if requests are lost for longer than this.", valueName: "span"))
  var maxOutage: String?
  @Option(help: ArgumentHelp("Exit with 1 if more requests are lost: 50, or 1%.", valueName: "count")) var maxLost:
    String?
  @Flag(help: "Print JSON.") var json: Bool = false

  package init() {}

  private var words: [String] {
    let given = [("--host", host), ("--max-outage", maxOutage), ("--max-lost", maxLost)]
    return [url, "--rate", String(rate), "--for", span, "--timeout", timeout] + (json ? ["--json"] : [])
      + given.flatMap { flag, value in value.map { [flag, $0] } ?? [] }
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
