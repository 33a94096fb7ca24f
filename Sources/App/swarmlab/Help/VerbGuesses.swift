import ArgumentParser
import ClusterControl
import LabStore
import OSSupport
import SimBase
import World

/// The verbs that users know from docker, kind, k3d and minikube.
enum VerbGuesses {
  private static let aliases: [String: String] = [
    "start": "up", "list": "ls", "version": "--version", "docker-env": "env", "ui": "dashboard",
    "--generate-completion-script": "completion",
  ]
  private static let dockerVerbs: Set<String> = [
    "node", "service", "stack", "swarm", "network", "volume", "secret", "config", "container", "image", "compose", "ps",
    "info", "inspect", "events", "build", "pull", "push", "stats", "system",
  ]

  /// Replaces a verb that means the same as one of swarmlab's. For another known verb, it throws what to type.
  static func translate(_ arguments: [String]) throws(LabError) -> [String] {
    guard let verb = arguments.first else { return arguments }
    let rest = Array(arguments.dropFirst())
    if let meant = misplacedWords(in: arguments) { throw .malformed("did you mean \(quoted(meant))?".printable) }
    if verb == "chaos", rest.first == "list" { return ["chaos", "ls"] + rest.dropFirst() }
    if verb == "help", rest.count == 1 { return try [verb] + translate(rest).prefix(1) }
    if SwarmlabCommand.verbs.contains(where: { $0._commandName == verb }) { return arguments }
    if let alias = aliases[verb] { return [alias] + rest }
    if verb == "ssh" { return login(rest) }
    guard let pointer = pointer(for: verb, rest) else { return arguments }
    throw .malformed("there is no command '\(verb)'. \(pointer)".printable)
  }

  static func quoted(_ words: [String]) -> String {
    "`" + ([CommandLineIO.program] + words.map(\.shellWord)).joined(separator: " ") + "`"
  }

  /// Returns what is meant by a command line that has one of swarmlab's verbs, but cannot work.
  private static func misplacedWords(in words: [String]) -> [String]? {
    let third = words.dropFirst(2).first ?? ""
    switch (words[0], words.dropFirst().first ?? "") {
    case (let flag, let lab) where ["--name", "-p", "--profile"].contains(flag) && !third.isEmpty:
      return [third, "--name", lab] + words.dropFirst(3)
    case ("exec", let node) where third == "--name" && words.count > 3:
      return ["exec", third, words[3], node] + words.dropFirst(4)
    case ("lab", let number) where Int(number) != nil: return ["up", "--lab", number]
    case ("lab", "start"), ("lab", "open"), ("lab", "up"): return ["up", "--lab", third.isEmpty ? "100" : third]
    case ("images", "ls"), ("images", "list"): return ["docker", "image", "ls"]
    case ("class", "ls"), ("class", "list"): return ["class", "status"]
    case ("chaos", _) where words.contains("-n") || words.contains("-p"):
      return words.map { ["-n", "-p"].contains($0) ? "--name" : $0 }
    default: return nil
    }
  }

  /// As in ssh, a shell on the node reads the command.
  private static func login(_ arguments: [String]) -> [String] {
    let lab = arguments.prefix(arguments.first == "--name" ? 2 : 0)
    var rest = arguments.dropFirst(lab.count).drop { ["-n", "--node"].contains($0) }
    let node = rest.popFirst() ?? "leader"
    let script = rest.drop { $0 == "--" }.joined(separator: " ")
    return ["exec"] + lab + [node, "bash"] + (script.isEmpty ? [] : ["-c", script])
  }

  private static func pointer(for verb: String, _ rest: [String]) -> String? {
    func typing(_ words: String..., then more: [String] = []) -> String { "Type \(quoted(words + more))." }
    let tail = Array(rest.dropFirst())
    switch (verb, rest.first) {
    case ("node", "add"), ("node", "create"), ("add", _), ("add-node", _), ("join", _): return addingNode
    case ("node", "stop"), ("node", "start"), ("node", "kill"): return typing("chaos", then: rest)
    case ("scale", let first):
      return first?.contains("=") == true ? typing("docker", "service", "scale", then: rest) : addingNode
    case ("create", _), ("init", _), ("cluster", "create"), ("cluster", "start"):
      return typing("up", then: Array(rest.drop { ["cluster", "create", "start"].contains($0) }))
    case ("delete", _), ("destroy", _), ("rm", _), ("reset", _), ("prune", _), ("cluster", "delete"):
      return deleting(rest.filter { !["cluster", "delete"].contains($0) })
    case ("get", "nodes"), ("nodes", _), ("ip", _), ("leader", _): return typing("status")
    case ("get", "services"), ("get", "pods"), ("services", _): return typing("docker", "service", "ls")
    case ("get", _), ("cluster", _), ("clusters", _), ("profile", _): return typing("ls")
    case ("logs", let name):
      return
        "A node's log is \(quoted(["exec", name ?? "manager1", "journalctl", "-u", "docker"])), and a service's is \(quoted(["docker", "service", "logs", name ?? "web"]))."
    case ("lessons", _), ("lesson", _), ("labs", _), ("tutorial", _):
      return "\(quoted(["lab", "ls"])) lists the lessons, and \(quoted(["up", "--lab", "100"])) opens one."
    case ("restart", nil): return "Type \(quoted(["stop"])), and then \(quoted(["up"]))."
    case ("pause", nil): return typing("clock", "pause")
    case ("unpause", nil), ("resume", nil): return typing("clock", "resume")
    case ("undo", nil): return typing("clock", "rewind")
    case ("heal", nil): return typing("chaos", "heal", "all")
    case ("snapshot", _), ("export", _), ("backup", _): return typing("save", "lab.swarmlab")
    case ("restore", let file): return typing("up", "--from", file ?? "lab.swarmlab")
    case ("port", _), ("port-forward", _), ("tunnel", _): return typing("ports")
    case ("why", _), ("doctor", _), ("diagnose", _), ("describe", _): return typing("explain", then: rest.suffix(1))
    case ("deploy", _), ("apply", _):
      return typing("docker", "stack", "deploy", "-c", rest.first { $0.contains(".") } ?? "stack.yml", "app")
    case ("drain", _), ("node", "drain"):
      return typing("docker", "node", "update", "--availability", "drain", then: verb == "node" ? tail : rest)
    case ("cp", _), ("scp", _): return typing("shell", "-c", (["scp"] + rest).map(\.shellWord).joined(separator: " "))
    case ("run", _):
      return "\(quoted(["docker", verb] + rest)) runs a container, and \(quoted(["lab", verb] + rest)) a lesson."
    default: break
    }
    if dockerVerbs.contains(verb) { return typing("docker", verb, then: rest) }
    if FaultVerb(name: verb) != nil { return typing("chaos", verb, then: rest) }
    let group = SwarmlabCommand.verbs.first { $0.verbs.contains { $0._commandName == verb } }
    return group.map { typing($0._commandName, verb, then: rest) }
  }

  /// If the user has named anything, a plain `down` would delete the default lab in its place.
  private static func deleting(_ words: [String]) -> String {
    let labs = (try? LabFolderLocator.current())?.labs.map(\.name) ?? []
    let lab: [String] = words.isEmpty ? [] : ["--name", words.last(where: labs.contains) ?? "LAB"]
    return "\(quoted(["down"] + lab)) deletes a whole lab with its data, and \(quoted(["stop"] + lab)) keeps the data."
  }

  private static var addingNode: String {
    let workers = ShellCompletion.nodeNames(ofLab: nil).count { $0.hasPrefix("worker") }
    return
      "\(quoted(["up", "--workers", String(workers + 1)])) adds a worker to the running lab, and --managers adds managers."
  }
}
