import ArgumentParser
import Causes
import EngineTypes
import OSSupport
import World

/// Says what is wrong with a swarm, a service, a task or a node, and what helps; or follows one request.
package struct ExplainCommand: ClusterControlSubcommand {
  package static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "explain", abstract: "Say what is wrong with a swarm, a service, a task or a node, and what helps.",
    usage: "swarmlab explain [<subject>] [<options>]",
    discussion: """
      It lists each root cause once, with its evidence, and tries remedies in a copy. It changes nothing, in a lab or in \
      a real swarm. Given a URL, it sends one request on a copy of the lab, and lists its hops.

      Examples:
        swarmlab explain
        swarmlab explain web
        swarmlab explain http://worker1:8080/
        swarmlab explain http://worker1:8080/ --branches
        swarmlab explain tcp://db:5432 --from web.1
        swarmlab explain --context production --check
      """)

  @OptionGroup package var lab: LabNameOption
  @Argument(help: "The name or ID of a service, a node, or a task such as web.2; or a URL. (default: the whole swarm)")
  package var subject: String?
  @Option(help: ArgumentHelp("Read a real swarm through the Docker context of a manager.", valueName: "name"))
  package var context: String?
  @Option(
    help: ArgumentHelp(
      "Read a file that `swarmlab capture` wrote. With a URL: the task, container or node that sends the request.",
      valueName: "file"))
  package var from: String?
  @Option(help: ArgumentHelp("With a URL: the Host header, if it differs from the URL's host.", valueName: "name"))
  package var host: String?
  @Option(help: ArgumentHelp("With a URL: how long the request may take. (default: 5s)", valueName: "duration"))
  var timeout: String?
  @Flag(help: "With a URL: also try each task that a load balancer could choose.") var branches: Bool = false
  @Flag(help: "Exit with 1 if something is wrong.") var check: Bool = false
  @Option(
    help: ArgumentHelp(
      "Let --check pass with this finding of a service or node. Can be repeated.", valueName: "kind:name"))
  var accept: [String] = []
  @Flag(help: "Print JSON.") package var json: Bool = false

  package init() {}

  package func validate() throws {
    if context != nil, from != nil { throw ValidationError("give either --context or --from.") }
    if !accept.isEmpty, !check { throw ValidationError("--accept changes only the result of --check; add that.") }
    for text in accept where Cause.Kind(rawValue: String(text.prefix { $0 != ":" })) == nil || !text.contains(":") {
      throw ValidationError(
        "--accept \(text): write a finding's kind and its service or node, as --json gives them: node-down:worker3.")
    }
    if [subject, context, from].contains("") { throw ValidationError("a name is empty; is a shell variable unset?") }
    guard let url else {
      if branches { throw ValidationError("--branches needs a URL to follow.") }
      if host != nil || timeout != nil { throw ValidationError("--host and --timeout need a URL to follow.") }
      return
    }
    if context != nil { throw ValidationError("a request is followed only in a lab; leave out --context.") }
    if !accept.isEmpty { throw ValidationError("--accept is for findings; leave it out with a URL.") }
    do { _ = try RequestToFollow(url: url, sender: from, hostHeader: host, timeout: timeout) } catch {
      throw ValidationError(error.reason)
    }
  }

  /// The subject, if it is the URL of a request to follow.
  package var url: String? { subject.flatMap { RequestToFollow.isURL($0) ? $0 : nil } }

  /// Whether the swarm is a real or a captured one, and not a lab.
  package var readsRealSwarm: Bool { url == nil && (context != nil || from != nil) }

  package var command: ControlCommand {
    var request = url.flatMap { try? RequestToFollow(url: $0, sender: from, hostHeader: host, timeout: timeout) }
    request?.triesBranches = branches
    return request.map(ControlCommand.follow) ?? .explain(subject ?? "")
  }

  package func outputText(of reply: ControlReply) -> String { text(of: reply, isInLabShell: false) }

  package func labShellOutputText(of reply: ControlReply) throws -> String {
    if readsRealSwarm {
      throw LabError.malformed("this prompt reaches only its own lab; leave out --context and --from.")
    }
    return text(of: reply, isInLabShell: true)
  }

  package func exitStatus(of reply: ControlReply) -> Int32 {
    guard check, case .explanation(let explanation) = reply else { return 0 }
    let problemCount = explanation["problems"].int ?? 0
    return problemCount > acceptedCount(in: explanation) ? 1 : 0
  }

  /// Counts the accepted problems. One that has come to affect a service which the user has not named is not accepted.
  private func acceptedCount(in explanation: JSON) -> Int {
    let names = accept.map { String($0.drop { $0 != ":" }.dropFirst()) }
    return (explanation["findings"].array ?? []).count { finding in
      let service = finding["service"].string ?? ""
      let affected = finding["affects"]["services"].strings
      let subjects = [[service], finding["nodes"].strings, affected].first { !$0.allSatisfy(\.isEmpty) } ?? ["swarm"]
      return !["note", "in-progress", "doubt"].contains(finding["severity"].string)
        && affected.allSatisfy(names.contains)
        && subjects.allSatisfy { accept.contains("\(finding["kind"].string ?? ""):\($0)") }
    }
  }

  private func text(of reply: ControlReply, isInLabShell: Bool) -> String {
    guard case .explanation(let explanation) = reply else { return "" }
    if url != nil { return json ? explanation.text + "\n" : FollowedRequestPrinter(request: explanation).text }
    let terminal = ExplanationPrinter(explanation, labArgument: lab.nameArgument, showsPrompts: readsRealSwarm)
    if json {
      let command: JSON = readsRealSwarm ? .null : terminal.commandLine.map(JSON.string) ?? .null
      return JSON.object((explanation.fields ?? []) + [JSON.Field("command", command)]).text + "\n"
    }
    return isInLabShell
      ? ExplanationPrinter(explanation, labArgument: lab.nameArgument, showsPrompts: true).text : terminal.text
  }
}
