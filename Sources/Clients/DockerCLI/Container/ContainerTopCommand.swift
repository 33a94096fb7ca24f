import EngineTypes

/// `docker top`: lists a container's processes.
enum ContainerTopCommand {
  static let command = CLICommand(
    use: "top CONTAINER [ps OPTIONS]", short: "Display the running processes of a container",
    aliases: ["docker container top", "docker top"], arity: .atLeast(1), endsFlagsAtArgument: true,
    run: { (call: CommandInvocation) throws(CLIError) in
      let options = call.arguments.dropFirst().joined(separator: " ")
      let query: URLQueryParameters = options.isEmpty ? [:] : ["ps_args": options]
      let answer = try call.session.daemonClient().get(
        "/containers/\(pathEscaped(call.arguments[0]))/top", query: query)
      func formatRow(_ cells: JSON) -> String {
        (cells.array ?? []).compactMap(\.string).joined(separator: "\t") + "\n"
      }
      let text = formatRow(answer["Titles"]) + (answer["Processes"].array ?? []).map(formatRow).joined()
      call.session.write(TabWriter(minimum: 20, padding: 1).alignTabSeparatedColumns(text))
    })
}
