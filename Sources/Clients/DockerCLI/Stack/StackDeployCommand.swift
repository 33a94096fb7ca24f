import EngineTypes
import SimBase

/// `docker stack deploy`: creates or updates the objects that Compose files describe.
///
/// Networks are deployed first, then secrets and configs, then services, each in name order.
/// Source: docker/cli `cli/command/stack/deploy.go`, `deploy_composefile.go`.
enum StackDeployCommand {
  static let composeFile = CLIOption(
    "compose-file", "c", .strings, "Path to a Compose file, or \"-\" to read from stdin")

  static let command = CLICommand(
    use: "deploy [OPTIONS] STACK", short: "Deploy a new stack or update an existing stack",
    aliases: ["docker stack deploy", "docker stack up"], otherNames: ["up"], arity: .exactly(1),
    options: [
      composeFile, CLIOption("with-registry-auth", nil, .bool, "Send registry authentication details to Swarm agents"),
      CLIOption("prune", nil, .bool, "Prune services that are no longer referenced"),
      CLIOption(
        "resolve-image", nil, default: "always",
        "Query the registry to resolve image digest and supported platforms (\"always\", \"changed\", \"never\")"),
      CLIOption(
        "detach", "d", .bool, default: "true",
        "Exit immediately instead of waiting for the stack services to converge"),
      SharedCLIFlags.quietProgress,
    ], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let session = call.session
    let namespace = try StackNamespace(call.arguments[0])
    let file = try MergedStackFile(call.flags.allValues("compose-file"), in: session)
    for warning in file.unsupportedKeys.warnings { session.printError(warning) }
    try file.validateImageReferences()
    let policy = call.flags.stringValue("resolve-image")
    guard ["always", "changed", "never"].contains(policy) else {
      throw CLIError("Invalid option \(policy) for flag --resolve-image")
    }
    if !call.flags.isSet("detach") {
      session.printError(
        "Since --detach=false was not specified, tasks will be created in the background.\n"
          + "In a future release, --detach=false will become the default.")
    }
    let engine = session.daemonClient()
    guard try engine.get("/info")["Swarm"]["ControlAvailable"].bool == true else {
      throw CLIError(
        "this node is not a swarm manager. Use \"docker swarm init\" or \"docker swarm join\" to connect this node to"
          + " swarm and try again")
    }
    if call.flags.boolValue("prune") { try removeUndeclaredServices(of: namespace, notIn: file, session: session) }
    let deployment = StackDeployer(namespace: namespace, file: file, session: session, call: call)
    try deployment.checkExternalNetworks()
    try deployment.createNetworks()
    try deployment.deploySecretsOrConfigs(kind: "secret", definitions: file.secrets)
    try deployment.deploySecretsOrConfigs(kind: "config", definitions: file.configs)
    let services = try deployment.deployServicesReturningIDs()
    if call.flags.boolValue("detach") { return }
    var failures = CLIErrorCollector()
    for id in services {
      do throws(CLIError) {
        var progress = ServiceConvergenceWaiter(of: id, in: session, isQuiet: call.flags.boolValue("quiet"))
        try progress.waitUntilConverged()
      } catch {
        failures.record(CLIError("\(id): \(error.message)"))
      }
    }
    try failures.throwIfAny()
  }

  private static func removeUndeclaredServices(
    of namespace: StackNamespace, notIn file: MergedStackFile, session: CLISession
  ) throws(CLIError) {
    let services = try session.daemonClient().get("/services", query: namespace.filters.query).array ?? []
    let gone = services.filter { !file.services.contains(namespace.unprefixedName($0["Spec"]["Name"].string ?? "")) }
    _ = StackRemoveCommand.tryRemoveServices(gone, in: session)
  }
}

/// Runs the steps of one `docker stack deploy`.
private struct StackDeployer {
  let namespace: StackNamespace
  let file: MergedStackFile
  let session: CLISession
  let call: CommandInvocation

  private var engine: DaemonClient { session.daemonClient() }

  /// The networks that the services use, including `default` for a service that names none.
  private var usedNetworks: [String] {
    var names = Set<String>()
    for (_, service) in file.services {
      let wanted = service["networks"].fields ?? []
      if wanted.isEmpty { names.insert("default") }
      for network in wanted { names.insert(network.key) }
    }
    return names.sorted()
  }

  func checkExternalNetworks() throws(CLIError) {
    for name in usedNetworks {
      let full = namespace.fullName(ofDefinition: file.networks[name], key: name)
      guard file.networks[name]?["external"].bool == true, StackServiceConverter.isUserDefined(network: full) else {
        continue
      }
      let network: JSON
      do throws(CLIError) {
        network = try engine.get("/networks/\(pathEscaped(full))")
      } catch {
        if !error.isNotFound { throw error }
        throw CLIError(
          "network \(full.goQuoted) is declared as external, but could not be found. You need to create a swarm-scoped"
            + " network before the stack is deployed")
      }
      let scope = network["Scope"].string ?? ""
      if scope != "swarm" {
        throw CLIError(
          "network \(full.goQuoted) is declared as external, but it is not in the right scope: \(scope.goQuoted)"
            + " instead of \"swarm\"")
      }
    }
  }

  func createNetworks() throws(CLIError) {
    var existing = (try engine.get("/networks", query: namespace.filters.query).array ?? []).map { $0["Name"].string }
    for name in usedNetworks {
      // An undeclared network is created anyway; the service that names it is rejected later.
      let json = file.networks[name] ?? .object([])
      if json["external"].bool == true { continue }
      let full = namespace.fullName(ofDefinition: json, key: name)
      if existing.contains(full) { continue }
      existing.append(full)
      session.print("Creating network \(full)")
      do throws(CLIError) {
        try engine.post("/networks/create", body: makeNetworkCreateBody(json, named: full))
      } catch {
        throw CLIError("failed to create network \(full): \(error.message)")
      }
    }
  }

  private func makeNetworkCreateBody(_ json: JSON, named name: String) -> JSON {
    var request = GoValue.zero(ofStruct: "network.CreateRequest")
    request["Name"] = .string(name)
    request["Driver"] = .string(json["driver"].string ?? "overlay")
    request["Labels"] = .goStringMap(namespace.addingStackLabel(toLabels: json["labels"]))
    if !json["driver_opts"].isNull { request["Options"] = .goStringMap(json["driver_opts"].stringMap) }
    request["Internal"] = .bool(json["internal"].bool ?? false)
    request["Attachable"] = .bool(json["attachable"].bool ?? false)
    let ipam = json["ipam"]
    let subnets = (ipam["config"].array ?? []).map { $0["subnet"].string ?? "" }
    if ipam["driver"].string != nil || !subnets.isEmpty {
      request["IPAM"]["Driver"] = .string(ipam["driver"].string ?? "")
      let type = GoType.structure(engineStructs["network.IPAMConfig"])
      request["IPAM"]["Config"] = .slice(
        type,
        subnets.isEmpty
          ? nil
          : subnets.map { subnet in
            var config = type.zero
            config["Subnet"] = .string(subnet)
            return config
          })
    }
    return request.json
  }

  /// Creates the stack's secrets or configs, or updates those that exist. All files are read first.
  func deploySecretsOrConfigs(kind: String, definitions objects: SortedMap<String, JSON>) throws(CLIError) {
    var specs: [(name: String, spec: GoValue)] = []
    for (name, json) in objects {
      if json["external"].bool == true { continue }
      let full = namespace.fullName(ofDefinition: json, key: name)
      var spec = GoValue.zero(ofStruct: kind == "secret" ? "swarm.SecretSpec" : "swarm.ConfigSpec")
      spec["Name"] = .string(full)
      spec["Labels"] = .goStringMap(namespace.addingStackLabel(toLabels: json["labels"]))
      if let driver = json["driver"].string, kind == "secret" {
        spec["Driver"]["Name"] = .string(driver)
        spec["Driver"]["Options"] = .goStringMap(json["driver_opts"].stringMap)
      } else {
        spec["Data"] = .bytes(try session.host.readFileOrThrowCLIError(at: json["file"].string ?? "", as: .data))
      }
      if let template = json["template_driver"].string { spec["Templating"]["Name"] = .string(template) }
      specs.append((full, spec))
    }
    for (name, spec) in specs { try createOrUpdateSecretOrConfig(kind: kind, name: name, spec: spec) }
  }

  private func createOrUpdateSecretOrConfig(kind: String, name: String, spec: GoValue) throws(CLIError) {
    var known: JSON?
    do throws(CLIError) { known = try engine.get("/\(kind)s/\(pathEscaped(name))") } catch  where error.isNotFound {
      known = nil
    }
    if let known {
      let version = String(known["Version"]["Index"].int ?? 0)
      do throws(CLIError) {
        try engine.post("/\(kind)s/\(known["ID"].string ?? "")/update", query: ["version": version], body: spec.json)
      } catch {
        throw CLIError("failed to update \(kind) \(name): \(error.message)")
      }
      return
    }
    session.print("Creating \(kind) \(name)")
    do throws(CLIError) {
      try engine.post("/\(kind)s/create", body: spec.json)
    } catch {
      throw CLIError("failed to create \(kind) \(name): \(error.message)")
    }
  }

  /// Creates or updates the stack's services and returns their IDs.
  func deployServicesReturningIDs() throws(CLIError) -> [String] {
    let converter = StackServiceConverter(namespace: namespace, file: file, session: session)
    var specs: [(name: String, spec: GoValue)] = []
    for (name, service) in file.services {
      do throws(CLIError) { specs.append((name, try converter.makeServiceSpec(name: name, definition: service))) } catch
      {
        throw CLIError("service \(name): \(error.message)")
      }
    }
    let existing = try engine.get("/services", query: namespace.filters.query).array ?? []
    var ids: [String] = []
    for (name, spec) in specs {
      let full = namespace.prefixedName(name)
      let image = spec["TaskTemplate"]["ContainerSpec"]["Image"].string ?? ""
      let login =
        call.flags.boolValue("with-registry-auth")
        ? RegistryCredentialLookup(session: session).authHeader(for: image) : nil
      if let old = existing.first(where: { $0["Spec"]["Name"].string == full }) {
        ids.append(try updateService(old, with: spec, registryAuth: login))
      } else {
        session.print("Creating service \(full)")
        var spec = spec
        let asksRegistry = call.flags.stringValue("resolve-image") != "never"
        _ = ImageDigestResolver.pinImageDigestReturningWarning(
          in: &spec["TaskTemplate"], queryRegistry: asksRegistry, authorization: login, engine: engine)
        do throws(CLIError) {
          ids.append(
            try engine.post("/services/create", body: spec.json, headers: registryAuthHeaders(encodedAuth: login))["ID"]
              .string ?? ""
          )
        } catch {
          throw CLIError("failed to create service \(full): \(error.message)")
        }
      }
    }
    return ids
  }

  private func registryAuthHeaders(encodedAuth login: String?) -> [HTTPHeader] {
    login.map { [HTTPHeader("X-Registry-Auth", $0)] } ?? []
  }

  private func updateService(_ old: JSON, with spec: GoValue, registryAuth login: String?) throws(CLIError) -> String {
    var service = GoValue(old, as: "swarm.Service")
    let id = service["ID"].string ?? ""
    let name = spec["Name"].string ?? ""
    session.print("Updating service \(name) (id: \(id))")
    let image = spec["TaskTemplate"]["ContainerSpec"]["Image"].string ?? ""
    let isSameImage = service["Spec"]["Labels"].textMap[StackNamespace.imageLabel] == image
    let policy = call.flags.stringValue("resolve-image")
    let asksRegistry = policy == "always" || policy == "changed" && !isSameImage
    let stored = service["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"]
    let forced = service["Spec"]["TaskTemplate"]["ForceUpdate"]
    service["Spec"] = spec
    // An unchanged image that is not resolved again keeps its pinned digest.
    if !asksRegistry, isSameImage { service["Spec"]["TaskTemplate"]["ContainerSpec"]["Image"] = stored }
    // Keeps `ForceUpdate`, which every deployment would otherwise reset.
    service["Spec"]["TaskTemplate"]["ForceUpdate"] = forced
    let warning = ImageDigestResolver.pinImageDigestReturningWarning(
      in: &service["Spec"]["TaskTemplate"], queryRegistry: asksRegistry, authorization: login, engine: engine)
    do throws(CLIError) {
      let answer = try ServiceUpdateCommand.sendServiceUpdate(
        service, to: engine, headers: registryAuthHeaders(encodedAuth: login))
      for text in answer["Warnings"].array ?? [] { session.printError(text.string ?? "") }
      if let warning { session.printError(warning) }
    } catch {
      throw CLIError("failed to update service \(name): \(error.message)")
    }
    return id
  }
}
