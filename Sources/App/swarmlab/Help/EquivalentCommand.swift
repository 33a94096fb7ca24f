import ArgumentParser
import ClusterControl
import DockerCLI
import OSSupport
import SimBase
import World

/// Finds the swarmlab command that does what a verb of docker, kubectl, kind, k3d or minikube does.
enum EquivalentCommand {
  private static let availabilities: [String: String] = ["drain": "drain", "cordon": "pause", "uncordon": "active"]

  /// Returns the words that follow `swarmlab`; nil if no command is known.
  static func words(for verb: String, _ rest: [String]) -> [String]? {
    if let words = ownCommand(for: verb, rest) { return words }
    if let words = dockerCommand(for: verb, rest) { return ["docker"] + words }
    if FaultVerb(name: verb) != nil { return ["chaos", verb] + rest }
    let group = SwarmlabCommand.verbs.first { $0.verbs.contains { $0._commandName == verb } }
    if let group { return [group._commandName, verb] + rest }
    let isDockers = verb == "compose" || DockerCommandLine.rootCommand.subcommand(verb) != nil
    return isDockers ? ["docker", verb] + rest : nil
  }

  private static func ownCommand(for verb: String, _ rest: [String]) -> [String]? {
    let tail = Array(rest.dropFirst())
    switch (verb, rest.first) {
    case ("node", let fault?) where FaultVerb(name: fault) != nil && !isDockerCommand(verb, fault):
      return ["chaos"] + rest
    case ("service", _) where rest.contains("--url"): return ["ports"]
    case ("kubectl", _):
      let inner = rest.drop { $0 == "--" }
      return inner.first.flatMap { words(for: $0, Array(inner.dropFirst())) }
    case ("machine", _), ("docker-machine", _): return inShell(["docker-machine"] + rest)
    case ("create", let noun?) where isDockerCommand(noun, verb): return ["docker", noun, verb] + tail
    case ("create", _), ("init", _), ("cluster", "create"), ("cluster", "start"):
      return ["up"] + rest.drop { ["cluster", "create", "start"].contains($0) }
    case ("shutdown", nil), ("halt", nil), ("suspend", nil), ("cluster", "stop"): return ["stop"] + tail
    case ("get", "nodes"), ("nodes", _), ("ip", _), ("leader", _), ("cluster-info", _): return ["status"]
    case ("get", "clusters"), ("get", "labs"), ("get", nil), ("cluster", _), ("clusters", _), ("profile", _):
      return ["ls"]
    case ("get", "lessons"): return ["lab", "ls"]
    case ("get", "faults"), ("faults", _): return ["chaos", "ls"]
    case ("get", "kubeconfig"), ("export", "kubeconfig"), ("kubeconfig", _): return ["context", "--use"]
    case ("validate", _), ("lint", _): return ["experiment", "-c", stackFile(in: rest) ?? "stack.yml"]
    case ("check", _), ("test", _): return stackFile(in: rest).map { ["experiment", "-c", $0] }
    case ("top", _), ("watch", _), ("open", _), ("visualizer", _): return ["dashboard"]
    case ("curl", _), ("ping", _): return ["exec", "leader", verb] + rest
    case ("attach", let node), ("sh", let node), ("bash", let node): return ["ssh", node ?? "leader"]
    case ("reboot", let node?): return ["chaos", "stop", node, "--for", "5s"]
    case ("pause", nil): return ["clock", "pause"]
    case ("unpause", nil), ("resume", nil): return ["clock", "resume"]
    case ("undo", nil): return ["clock", "rewind"]
    case ("heal", nil): return ["chaos", "heal", "all"]
    case ("clone", _): return ["fork", rest.last ?? "copy"]
    case ("export", "logs"), ("history", _): return ["report", "report.html"]
    case ("restore", _), ("snapshot", "restore"): return ["up", "--name", "restored", "--from", savedLab(rest.last)]
    case ("snapshot", _), ("export", _), ("backup", _): return ["save", savedLab(rest.last)]
    case ("port", _), ("port-forward", _), ("tunnel", _): return ["ports"]
    case ("why", _), ("doctor", _), ("diagnose", _), ("describe", _): return ["explain"] + rest.suffix(1)
    case ("cp", _), ("scp", _): return inShell(["scp"] + rest)
    default: return nil
    }
  }

  private static func dockerCommand(for verb: String, _ rest: [String]) -> [String]? {
    let tail = Array(rest.dropFirst())
    if let availability = availabilities[verb] { return ["node", "update", "--availability", availability] + rest }
    switch (verb, rest.first) {
    case ("node", let word?) where availabilities[word] != nil: return dockerCommand(for: word, tail)
    case ("docker-compose", _): return ["compose"] + rest
    case (_, "delete") where isDockerCommand(verb, "rm"): return [verb, "rm"] + tail
    case ("promote", _), ("demote", _): return ["node", verb] + rest
    case ("scale", let service?) where !service.contains("="):
      return ["service", "scale", "\(service)=\(tail.last?.split(separator: "=").last ?? "REPLICAS")"]
    case ("scale", _), ("rollback", _?), ("update", _?): return ["service", verb] + rest
    case ("get", "pods"), ("get", "tasks"), ("tasks", nil): return ["service", "ps", "SERVICE"]
    case ("get", "all"), ("get", "deployments"), ("get", "svc"): return ["service", "ls"]
    case ("get", let objects?): return listing(objects) ?? listing(objects + "s")
    case ("deploy", _), ("apply", _):
      let name = rest.last { !$0.contains(".") && !$0.hasPrefix("-") }
      return ["stack", "deploy", "-c", stackFile(in: rest) ?? "stack.yml", name ?? "app"]
    default: return listing(verb)
    }
  }

  private static func inShell(_ command: [String]) -> [String] {
    ["shell", "-c", command.map(\.shellWord).joined(separator: " ")]
  }

  /// Returns the command that lists objects such as `networks`.
  private static func listing(_ plural: String) -> [String]? {
    let noun = String(plural.dropLast())
    return plural.hasSuffix("s") && isDockerCommand(noun, "ls") ? [noun, "ls"] : nil
  }

  private static func stackFile(in words: [String]) -> String? {
    words.first { $0.hasSuffix(".yml") || $0.hasSuffix(".yaml") }
  }

  static func isDockerCommand(_ group: String, _ word: String) -> Bool {
    word.hasPrefix("-") || DockerCommandLine.rootCommand.subcommand(group)?.subcommand(word) != nil
  }

  private static func savedLab(_ name: String?) -> String {
    guard let name, !name.hasPrefix("-") else { return "lab.swarmlab" }
    return name.contains(".") ? name : name + ".swarmlab"
  }
}
