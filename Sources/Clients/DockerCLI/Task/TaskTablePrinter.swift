import EngineTypes
import SimBase

/// Prints the table of tasks for `service ps`, `node ps` and `stack ps`.
///
/// Source: docker/cli `cli/command/task/print.go`, `formatter.go`.
struct TaskTablePrinter {
  static let options: [CLIOption] = [
    CLIOption("no-trunc", nil, .bool, "Do not truncate output"),
    CLIOption("no-resolve", nil, .bool, "Do not map IDs to Names"),
    CLIOption("filter", "f", .filter, "Filter output based on conditions provided"),
  ]

  private static let listing = ListCommandFormatter(
    headers: [
      ("ID", "ID"), ("Name", "NAME"), ("Image", "IMAGE"), ("Node", "NODE"), ("DesiredState", "DESIRED STATE"),
      ("CurrentState", "CURRENT STATE"), ("Error", "ERROR"), ("Ports", "PORTS"),
    ],
    table:
      "{{.ID}}\t{{.Name}}\t{{.Image}}\t{{.Node}}\t{{.DesiredState}}\t{{.CurrentState}}\t{{.Error}}\t{{.Ports}}",
    raw: "id: {{.ID}}\nname: {{.Name}}\nimage: {{.Image}}\nnode: {{.Node}}\ndesired_state: {{.DesiredState}}\n"
      + "current_state: {{.CurrentState}}\nerror: {{.Error}}\nports: {{.Ports}}\n")

  let session: CLISession
  var resolver: SwarmObjectNameResolver
  var isTruncated: Bool
  var isQuiet: Bool
  var format: String

  init(_ call: CommandInvocation, isTruncated: Bool) {
    session = call.session
    resolver = SwarmObjectNameResolver(engine: call.session.daemonClient(), isOff: call.flags.boolValue("no-resolve"))
    self.isTruncated = isTruncated
    isQuiet = call.flags.boolValue("quiet")
    format = call.flags.stringValue("format")
    if format.isEmpty, !isQuiet { format = call.session.settings["tasksFormat"].string ?? "" }
  }

  /// Prints the tasks sorted by name. Among tasks with the same name, the newest comes first.
  func print(_ tasks: [JSON]) throws(CLIError) {
    var named: [(name: String, task: JSON)] = []
    for task in tasks { named.append((try taskDisplayName(of: task), task)) }
    named = named.sorted { a, b in
      if a.name != b.name { return naturallyPrecedes(a.name, b.name) }
      return (parseGoTime(a.task["CreatedAt"].string ?? "") ?? .distantPast)
        > (parseGoTime(b.task["CreatedAt"].string ?? "") ?? .distantPast)
    }
    // The `\_` history prefix appears only in table formats.
    let drawsTree = format.isEmpty || format.hasPrefix("table")
    // Keyed by ID as in the real CLI, so a task that is listed twice gets the prefix both times.
    var names: [String: String] = [:]
    var previous = ""
    for (name, task) in named {
      names[task["ID"].string ?? ""] = drawsTree && name == previous ? " \\_ " + name : name
      previous = name
    }
    var rows: [TableRow] = []
    for (name, task) in named { rows.append(try makeTableRow(task, name: names[task["ID"].string ?? ""] ?? name)) }
    session.write(try Self.listing.formatRows(rows, format: format, quiet: isQuiet))
  }

  /// Returns a task's name: `web.1`, or `agent.<node>` for a task without a slot.
  private func taskDisplayName(of task: JSON) throws(CLIError) -> String {
    let service = try resolver.resolveServiceName(task["ServiceID"].string ?? "")
    let slot = task["Slot"].int ?? 0
    return "\(service).\(slot != 0 ? String(slot) : task["NodeID"].string ?? "")"
  }

  private func makeTableRow(_ task: JSON, name: String) throws(CLIError) -> TableRow {
    let id = task["ID"].string ?? ""
    let status = task["Status"]
    let age = formatAgeSince(parseGoTime(status["Timestamp"].string ?? ""), now: session.now).lowercased()
    var error = status["Err"].string ?? ""
    if isTruncated { error = truncateWithEllipsis(error, toColumns: 30) }
    let ports = (status["PortStatus"]["Ports"].array ?? []).map { port in
      "*:\(port["PublishedPort"].int ?? 0)->\(port["TargetPort"].int ?? 0)/\(port["Protocol"].string ?? "")"
    }
    return TableRow(
      "task.taskContext",
      [
        ("ID", .string(isTruncated ? truncatedID(id) : id)), ("Name", .string(name)),
        ("Image", .string(formatImageName(task["Spec"]["ContainerSpec"]["Image"].string ?? ""))),
        ("Node", .string(try resolver.resolveNodeName(task["NodeID"].string ?? ""))),
        ("DesiredState", .string(capitalizedWord(task["DesiredState"].string ?? ""))),
        ("CurrentState", .string("\(capitalizedWord(status["State"].string ?? "")) \(age) ago")),
        ("Error", .string(error.isEmpty ? "" : "\"\(error)\"")), ("Ports", .string(ports.joined(separator: ","))),
      ])
  }

  private func formatImageName(_ image: String) -> String {
    guard isTruncated, let reference = try? ImageReference(image), let tag = reference.tag else { return image }
    return reference.familiarName + ":" + tag
  }
}

extension Timestamp {
  /// A time earlier than any date in an engine response.
  static let distantPast = Timestamp(unixNanoseconds: .min)
}

/// Resolves node and service IDs to names, and caches the results.
///
/// Source: docker/cli `cli/command/idresolver/idresolver.go`.
final class SwarmObjectNameResolver {
  private let engine: DaemonClient
  private let isOff: Bool
  private var names: [String: String] = [:]

  init(engine: DaemonClient, isOff: Bool) {
    self.engine = engine
    self.isOff = isOff
  }

  /// Returns a service's name, or its ID if the name cannot be found.
  func resolveServiceName(_ id: String) throws(CLIError) -> String {
    try resolveCachedName(id: id) { (engine: DaemonClient) throws(CLIError) -> String in
      try engine.get("/services/\(pathEscaped(id))", query: ["insertDefaults": "false"])["Spec"]["Name"].string ?? ""
    }
  }

  /// Returns a node's name or hostname, or its ID if neither can be found.
  func resolveNodeName(_ id: String) throws(CLIError) -> String {
    try resolveCachedName(id: id) { (engine: DaemonClient) throws(CLIError) -> String in
      let node = try engine.get("/nodes/\(pathEscaped(id))")
      return node["Spec"]["Name"].string ?? node["Description"]["Hostname"].string ?? ""
    }
  }

  private func resolveCachedName(id: String, fetch ask: (DaemonClient) throws(CLIError) -> String) throws(CLIError)
    -> String
  {
    if isOff || id.isEmpty { return id }
    if let known = names[id] { return known }
    var name = id
    do throws(CLIError) {
      let answer = try ask(engine)
      if !answer.isEmpty { name = answer }
    } catch {
      // If the lookup fails, for example because the object was removed, the ID is used.
    }
    names[id] = name
    return name
  }
}
