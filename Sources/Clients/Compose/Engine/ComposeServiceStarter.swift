import Archives
import DockerCLI
import EngineTypes
import SimBase

/// Starts a project's containers, each service after its dependencies are ready.
///
/// Source: docker/compose `pkg/compose/start.go`, `pkg/compose/convergence.go` (`startService`), `pkg/compose/secrets.go`.
struct ComposeServiceStarter {
  let call: ComposeInvocation
  let project: ComposeProject
  let progress: ComposeProgressDisplay
  /// Whether to wait until all services are running or healthy (`--wait`).
  var waitsForAll = false
  /// How long to wait until all services are running or healthy (`--wait-timeout`).
  var timeout: Duration?
  /// Called between steps, so that an attached `up` can print pending container output.
  var onPoll: () throws(CLIError) -> Void = {}

  init(call: ComposeInvocation, project: ComposeProject, progress: ComposeProgressDisplay) {
    self.call = call
    self.project = project
    self.progress = progress
  }

  private var engine: DaemonClient { call.engine }

  func startAllServices() throws(CLIError) {
    let replicas = try engine.listComposeContainers(
      ComposeContainerQuery(project: project.name, requiresConfigHash: false))
    for wave in project.dependencyLevels {
      // Services in one group are independent, so a failure is thrown only after the others have started.
      var failure: CLIError?
      for name in wave {
        guard let service = project.services[name], failure?.status != 130 else { continue }
        do throws(CLIError) { try startService(service, projectContainers: replicas) } catch {
          failure = failure ?? error
        }
      }
      if let failure { throw failure }
    }
    if !waitsForAll { return }
    var all = SortedMap<String, ServiceDependency>()
    for name in project.services.keys {
      let isJob = project.services.contains {
        $0.value.dependencies[name]?.condition == "service_completed_successfully"
      }
      all[name] = ServiceDependency(condition: isJob ? "service_completed_successfully" : "running_or_healthy")
    }
    var waiting = ServiceDependencyWaiter(call: call, project: project, progress: progress, meanwhile: onPoll)
    waiting.timeout = timeout
    waiting.isForAll = true
    try waiting.waitForDependencies(all, ofService: project.name, amongContainers: replicas)
  }

  private func startService(_ service: ComposeService, projectContainers replicas: [ComposeContainer]) throws(CLIError)
  {
    if service["deploy"]["replicas"].int == 0 { return }
    try ServiceDependencyWaiter(call: call, project: project, progress: progress, meanwhile: onPoll)
      .waitForDependencies(service.dependencies, ofService: service.name, amongContainers: replicas)
    let own = replicas.filter { $0.service == service.name }
    if replicas.isEmpty, service.scale > 0 {
      throw CLIError("service \(service.name.goQuoted) has no container to start")
    }
    for replica in own.sorted(by: { $0.number < $1.number }) where replica.state != "running" {
      try InlineSecretAndConfigCopier(call: call, project: project, service: service).copySecretsAndConfigs(
        intoContainer: replica.id)
      progress.reportContainer(named: replica.name, status: "Starting")
      try engine.post("/containers/\(replica.id)/start")
      progress.reportContainer(named: replica.name, status: "Started", state: .done)
      try onPoll()
    }
  }
}

/// Copies secrets and configs defined by `content` or `environment` into a container before it starts.
struct InlineSecretAndConfigCopier {
  let call: ComposeInvocation
  let project: ComposeProject
  let service: ComposeService

  func copySecretsAndConfigs(intoContainer id: String) throws(CLIError) {
    try copyInlineFiles(
      section: "secrets", kind: "secret", definitions: project.secrets, defaultFolder: "/run/secrets/", containerID: id)
    try copyInlineFiles(
      section: "configs", kind: "config", definitions: project.configs, defaultFolder: "/", containerID: id)
  }

  private func copyInlineFiles(
    section key: String, kind: String, definitions known: SortedMap<String, JSON>, defaultFolder folder: String,
    containerID id: String
  ) throws(CLIError) {
    for reference in service[key].array ?? [] {
      let source = reference["source"].string ?? ""
      let object = known[source] ?? .null
      guard let content = try inlineContent(of: object, kind: kind, sourceName: source), !content.isEmpty else {
        continue
      }
      if service["read_only"].bool == true {
        throw CLIError(
          "cannot create \(kind) \((object["name"].string ?? source).goQuoted) in read-only service \(service.name):"
            + " `file` is the sole supported option")
      }
      let target = reference["target"].string ?? source
      let mode = reference["mode"].string.flatMap { UInt16($0, radix: 8) } ?? 0o444
      var item = TarArchive.Item(
        path: target.hasPrefix("/") ? target : folder + target, kind: .file(Array(content.utf8)), mode: mode)
      item.user = reference["uid"].string.flatMap { UInt32($0) } ?? 0
      item.group = reference["gid"].string.flatMap { UInt32($0) } ?? 0
      var archive = TarArchive()
      archive.add(item)
      try call.engine.send(
        method: "PUT", path: "/containers/\(id)/archive", query: ["noOverwriteDirNonDir": "true", "path": "/"],
        bytes: archive.bytes,
        headers: [HTTPHeader("Content-Type", "application/x-tar")])
    }
  }

  private func inlineContent(of object: JSON, kind: String, sourceName source: String) throws(CLIError) -> String? {
    if let text = object["content"].string { return text }
    guard let name = object["environment"].string else { return nil }
    if let value = project.contents["\(kind)s.\(source)"] { return value }
    throw CLIError(
      "environment variable \(name.goQuoted) required by \(kind) \((object["name"].string ?? "").goQuoted) is not set")
  }
}
