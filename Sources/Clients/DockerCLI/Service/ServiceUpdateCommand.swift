import EngineTypes
import SimBase

/// `docker service update`: changes a service.
///
/// Source: docker/cli `cli/command/service/update.go`.
enum ServiceUpdateCommand {
  static let command = CLICommand(
    use: "update [OPTIONS] SERVICE", short: "Update a service", arity: .exactly(1),
    options: ServiceCreateAndUpdateFlags.update + ServiceCreateAndUpdateFlags.sharedOptions(showsDefaults: false),
    run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let flags = call.flags
    let session = call.session
    let engine = session.daemonClient()
    let name = call.arguments[0]
    var service = GoValue(
      try engine.get("/services/\(pathEscaped(name))", query: ["insertDefaults": "false"]), as: "swarm.Service")
    var query = URLQueryParameters()
    if flags.boolValue("rollback") {
      if flags.names.contains(where: { !["rollback", "detach", "quiet"].contains($0) }) {
        throw CLIError("other flags may not be combined with --rollback")
      }
      query["rollback"] = "previous"
    }
    var change = ServiceSpecUpdater(flags: flags, session: session)
    try change.applyUpdateFlags(to: &service["Spec"])
    var headers: [HTTPHeader] = []
    if flags.boolValue("with-registry-auth") {
      let image = service["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"].string ?? ""
      headers = [HTTPHeader("X-Registry-Auth", RegistryCredentialLookup(session: session).authHeader(for: image))]
    } else {
      query["registryAuthFrom"] = "spec"
    }
    let warning = ImageDigestResolver.pinImageDigestReturningWarning(
      in: &service["Spec"]["TaskTemplate"], queryRegistry: flags.isSet("image") && !flags.boolValue("no-resolve-image"),
      authorization: headers.first?.value, engine: engine)
    let answer = try sendServiceUpdate(service, to: engine, query: query, headers: headers)
    for text in answer["Warnings"].array ?? [] { session.printError(text.string ?? "") }
    if let warning { session.printError(warning) }
    session.print(name)
    if flags.boolValue("detach") { return }
    var progress = ServiceConvergenceWaiter(of: name, in: session, isQuiet: flags.boolValue("quiet"))
    try progress.waitUntilConverged()
  }

  /// Sends the service's modified spec to the engine. The request includes the version number that the service had when
  /// it was read.
  @discardableResult
  static func sendServiceUpdate(
    _ service: GoValue, to engine: DaemonClient, query: URLQueryParameters = URLQueryParameters(),
    headers: [HTTPHeader] = []
  ) throws(CLIError) -> JSON {
    var query = query
    query["version"] = String(service["Version"]["Index"].integer ?? 0)
    return try engine.post(
      "/services/\(service["ID"].string ?? "")/update", query: query, body: service["Spec"].json, headers: headers)
  }
}
