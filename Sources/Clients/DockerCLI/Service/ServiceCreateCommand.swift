import EngineTypes
import SimBase

/// `docker service create`: creates a service and waits for it to converge.
///
/// Source: docker/cli `cli/command/service/create.go`.
enum ServiceCreateCommand {
  static let command = CLICommand(
    use: "create [OPTIONS] IMAGE [COMMAND] [ARG...]", short: "Create a new service", arity: .atLeast(1),
    options: ServiceCreateAndUpdateFlags.create + ServiceCreateAndUpdateFlags.sharedOptions(showsDefaults: true),
    endsFlagsAtArgument: true,
    run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let flags = call.flags
    let session = call.session
    let builder = ServiceSpecBuilder(
      flags: flags, session: session, image: call.arguments[0], arguments: Array(call.arguments.dropFirst()))
    var spec = try builder.makeServiceSpec()
    for (flag, field) in [("secret", "Secrets"), ("config", "Configs")] {
      let references = try ServiceSpecFlagConverter.parseSecretOrConfigReferences(
        flags.allValues(flag), kind: flag, in: session)
      spec["TaskTemplate"]["ContainerSpec"][field] = ServiceSpecFlagConverter.makeReferenceSlice(references, kind: flag)
    }
    try ServiceSpecFlagConverter.resolveCredentialSpec(
      flags: flags, containerSpec: &spec["TaskTemplate"]["ContainerSpec"], in: session)
    let id = try sendCreateRequest(spec: spec, flags: flags, in: session)
    session.print(id)
    if flags.boolValue("detach") { return }
    var progress = ServiceConvergenceWaiter(of: id, in: session, isQuiet: flags.boolValue("quiet"))
    try progress.waitUntilConverged()
  }

  private static func sendCreateRequest(spec: GoValue, flags: ParsedFlags, in session: CLISession) throws(CLIError)
    -> String
  {
    var spec = spec
    let engine = session.daemonClient()
    let image = spec["TaskTemplate"]["ContainerSpec"]["Image"].string ?? ""
    let authorization =
      flags.boolValue("with-registry-auth") ? RegistryCredentialLookup(session: session).authHeader(for: image) : nil
    let warning = ImageDigestResolver.pinImageDigestReturningWarning(
      in: &spec["TaskTemplate"], queryRegistry: !flags.boolValue("no-resolve-image"), authorization: authorization,
      engine: engine)
    let headers = authorization.map { [HTTPHeader("X-Registry-Auth", $0)] } ?? []
    let answer = try engine.post("/services/create", body: spec.json, headers: headers)
    for text in answer["Warnings"].array ?? [] { session.printError(text.string ?? "") }
    if let warning { session.printError(warning) }
    return answer["ID"].string ?? ""
  }
}
