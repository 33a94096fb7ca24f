import ArgumentParser
import World

package struct LoadTestCommand: ClusterControlSubcommand {
  package static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "load", abstract: "Send requests at a fixed rate, and count the responses by status and task.",
    usage: "swarmlab load <url> [<options>]",
    discussion: """
      Run it during an update or a fault to count the lost requests. The requests are evenly spaced in virtual time, and \
      each uses a new connection.

      Example:
        swarmlab load http://manager1:8080/ --rate 10 --for 30s
      """)

  @OptionGroup package var lab: LabNameOption
  @Argument(help: "The URL, with localhost or a node's name or address. With tcp://, it only connects.")
  package var url: String
  @Option(help: "Requests per second.") var rate: Int64 = 10
  @Option(name: .customLong("for"), help: "How long to send requests, in virtual time.") var duration: String = "10s"
  @Option(help: "How long each request may take.") var timeout: String = "5s"
  @Option(help: ArgumentHelp("The Host header, if it differs from the URL's host.", valueName: "name")) package
    var host: String?
  @Option(help: ArgumentHelp("Exit with 1 if requests are lost for longer than this.", valueName: "duration"))
  var maxOutage: String?
  @Option(help: ArgumentHelp("Exit with 1 if more requests than this are lost, such as 50 or 1%.", valueName: "count"))
  var maxLost: String?
  @Flag(help: "Print JSON.") var json: Bool = false

  package init() {}

  private var toolArguments: [String] {
    let given = [("--host", host), ("--max-outage", maxOutage), ("--max-lost", maxLost)]
    return [url, "--rate", String(rate), "--for", duration, "--timeout", timeout] + (json ? ["--json"] : [])
      + given.flatMap { flag, value in value.map { [flag, $0] } ?? [] }
  }

  package var command: ControlCommand { .tool(["load"] + toolArguments, at: .laptop) }

  package func validate() throws {
    do { _ = try LoadTestOptions(arguments: toolArguments) } catch { throw ValidationError(error.reason) }
  }

  package func outputText(of reply: ControlReply) throws -> String {
    if let code = reply.exitStatus, code != 0 { throw ExitCode(Int32(code)) }
    return ""
  }
}
