import EngineTypes
import SimBase

/// `docker node inspect`: prints the details of nodes.
///
/// Source: docker/cli `cli/command/node/inspect.go`, `formatter.go` (`nodeInspectPrettyTemplate`).
enum NodeInspectCommand {
  static let command = CLICommand(
    use: "inspect [OPTIONS] self|NODE [NODE...]", short: "Display detailed information on one or more nodes",
    arity: .atLeast(1), options: [InspectOutputPrinter.formatOption, SharedCLIFlags.pretty], run: run)

  private static func run(_ call: CommandInvocation) throws(CLIError) {
    let engine = call.session.daemonClient()
    let format = try call.inspectOutputFormat()
    func fetchNode(_ name: String) throws(CLIError) -> InspectOutputPrinter.InspectedObject {
      let node = try engine.get("/nodes/\(pathEscaped(try resolveNodeReference(name, engine: engine)))")
      return InspectOutputPrinter.InspectedObject(typed: GoValue(node, as: "swarm.Node"), raw: nil)
    }
    let write = { (node: GoValue) in String(formatPrettyNode(node).dropLast()) }
    try InspectPrettyPrinter.printObjects(call, format: format, lookUpObject: fetchNode, formatPretty: write)
  }

  private static func formatPrettyNode(_ node: GoValue) -> String {
    var text = "ID:\t\t\t\(node["ID"].string ?? "")\n"
    func appendLine(label: String, value: GoValue) { text += "\(label)\(value.string ?? "")\n" }
    func appendLabels(title: String, labels: GoValue) {
      guard labels.isTrue else { return }
      text += title + ":\n"
      for (key, value) in labels.textMap { text += " - \(key)\(value.isEmpty ? "" : "=" + value)\n" }
    }
    let spec = node["Spec"]
    let description = node["Description"]
    let status = node["Status"]
    if spec["Name"].isTrue { appendLine(label: "Name:\t\t\t", value: spec["Name"]) }
    appendLabels(title: "Labels", labels: spec["Labels"])
    appendLine(label: "Hostname:              \t", value: description["Hostname"])
    if case .time(let joined) = node["CreatedAt"] { text += "Joined at:             \t\(formatPrettyDate(joined))\n" }
    text += "Status:\n State:\t\t\t\(capitalizedWord(status["State"].string ?? ""))\n"
    if status["Message"].isTrue {
      text += " Message:              \t\(capitalizedWord(status["Message"].string ?? ""))\n"
    }
    text += " Availability:         \t\(capitalizedWord(spec["Availability"].string ?? ""))\n"
    if status["Addr"].isTrue { appendLine(label: " Address:\t\t", value: status["Addr"]) }
    if let manager = node["ManagerStatus"].target {
      text += "Manager Status:\n"
      appendLine(label: " Address:\t\t", value: manager["Addr"])
      text += " Raft Status:\t\t\(capitalizedWord(manager["Reachability"].string ?? ""))\n"
      text += " Leader:\t\t\(manager["Leader"].isTrue ? "Yes" : "No")\n"
    }
    text += "Platform:\n"
    appendLine(label: " Operating System:\t", value: description["Platform"]["OS"])
    appendLine(label: " Architecture:\t\t", value: description["Platform"]["Architecture"])
    text += "Resources:\n CPUs:\t\t\t\((description["Resources"]["NanoCPUs"].integer ?? 0) / 1_000_000_000)\n"
    let memory = description["Resources"]["MemoryBytes"].integer ?? 0
    text += " Memory:\t\t\(memory == 0 ? "" : formatBinarySize(Double(memory)))\n"
    let plugins = description["Engine"]["Plugins"].elements
    if !plugins.isEmpty {
      text += "Plugins:\n"
      for kind in ["Log", "Network", "Volume"] {
        let names = plugins.filter { $0["Type"].string == kind }.compactMap { $0["Name"].string }
        if !names.isEmpty { text += " \(kind):\t\t\(names.joined(separator: ", "))\n" }
      }
    }
    appendLine(label: "Engine Version:\t\t", value: description["Engine"]["EngineVersion"])
    appendLabels(title: "Engine Labels", labels: description["Engine"]["Labels"])
    let tls = description["TLSInfo"]
    if tls["TrustRoot"].isTrue {
      text += "TLS Info:\n TrustRoot:\n\(tls["TrustRoot"].string ?? "")\n"
      text += " Issuer Subject:\t\(tls["CertIssuerSubject"].json.string ?? "")\n"
      text += " Issuer Public Key:\t\(tls["CertIssuerPublicKey"].json.string ?? "")\n"
    }
    return text
  }
}
