import DockerCLI
import EngineTypes
import SimBase

/// `docker compose events`: streams the events of a project's containers.
///
/// Source: docker/compose `cmd/compose/events.go`, `pkg/compose/events.go`.
enum ComposeEventsCommand {
  static let command = ComposeCommand(
    use: "events [OPTIONS] [SERVICE...]", short: "Receive real time events from containers",
    options: [
      CLIOption("json", nil, .bool, "Output events as a stream of json objects"),
      CLIOption("since", nil, "Show all events created since timestamp"),
      CLIOption("until", nil, "Stream events until this timestamp"),
    ], run: run)

  private static func run(_ call: ComposeInvocation) throws(CLIError) {
    let project = try call.projectName().lowercased()
    var query = APIListFilters(("label", "\(ComposeLabel.project)=\(project)")).query
    for key in ["since", "until"] {
      if let text = call.flags.valueIfGiven(key) {
        query[key] = try parseTimeFlag(text, now: call.session.now, flagName: key)
      }
    }
    let stream = try call.engine.openStream(method: "GET", path: "/events", query: query)
    defer { stream.close() }
    var lines = LineBuffer()
    while !call.session.host.isInterrupted, let bytes = stream.read() {
      for line in lines.appendAndTakeCompleteLines(bytes) {
        if let event = try? JSON.parse(Array(line.utf8)) { printEvent(event, for: call) }
      }
    }
    if call.session.host.isInterrupted { throw CLIError("", status: 130) }
  }

  private static func printEvent(_ event: JSON, for invocation: ComposeInvocation) {
    let attributes = event["Actor"]["Attributes"]
    let service = attributes[ComposeLabel.service].string ?? ""
    if event["Type"].string != "container" || attributes[ComposeLabel.oneOff].string == "True" { return }
    if !invocation.arguments.isEmpty, !invocation.arguments.contains(service) { return }
    let own = attributes.sortedFields.filter { !$0.key.hasPrefix("com.docker.compose.") }
    let date = Timestamp(unixNanoseconds: event["timeNano"].int ?? (event["time"].int ?? 0) * 1_000_000_000)
    let id = event["Actor"]["ID"].string ?? ""
    let action = event["Action"].string ?? ""
    if invocation.flags.boolValue("json") {
      let document: JSON = [
        "action": .string(action), "attributes": .object(own), "id": .string(id), "service": .string(service),
        "time": .string(date.rfc3339), "type": "container",
      ]
      return invocation.session.print(document.goText)
    }
    let micros = String(date.unixNanoseconds % 1_000_000_000 / 1000)
    let time = "\(date.dateAndTime(separator: " ")).\(String(repeating: "0", count: 6 - micros.count))\(micros)"
    let attributeText = own.map { "\($0.key)=\(ComposeValueConverter.scalarToString($0.value))" }.joined(
      separator: ", ")
    invocation.session.print("\(time) container \(action) \(id) (\(attributeText))\n")
  }
}

/// `docker compose wait`: blocks until the containers have exited.
///
/// Source: docker/compose `pkg/compose/wait.go`.
enum ComposeWaitCommand {
  static let command = ComposeCommand(
    use: "wait SERVICE [SERVICE...] [OPTIONS]", short: "Block until containers of all (or specified) services stop.",
    minimumArgumentCount: 1,
    options: [CLIOption("down-project", nil, .bool, "Drops project when the first container stops")],
    run: { (call: ComposeInvocation) throws(CLIError) in
      let project = try call.projectName()
      let replicas = try call.engine.listComposeContainers(
        ComposeContainerQuery(
          project: project.lowercased(), oneOffs: .with, includesStopped: false, services: call.arguments))
      if replicas.isEmpty { throw CLIError("no containers for project \(project.goQuoted)") }
      var status: Int32 = 0
      for replica in replicas {
        let answer = try call.engine.openStream(method: "POST", path: "/containers/\(replica.id)/wait")
        status = try ContainerStreamAttacher.readExitStatus(fromWaitResponse: answer)
        call.session.print("container \(replica.id.goQuoted) exited with status code \(status)")
      }
      if call.flags.boolValue("down-project") {
        let arguments = (call.options.name.map { ["-p", $0] } ?? []) + call.options.files.flatMap { ["-f", $0] }
        _ = ComposeCommandLine.run(arguments + ["down", "--remove-orphans"], as: call.form, in: call.session.host)
      }
      if status != 0 { throw CLIError("", status: status) }
    })
}
