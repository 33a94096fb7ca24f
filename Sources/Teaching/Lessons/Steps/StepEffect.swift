import ClusterControl
import DockerCLI
import EngineTypes
import SimBase

/// Something that a lesson's docker command leaves behind, as an engine shows it.
///
/// With it, a step counts however the student has achieved it: by another command, on another manager, or in a script.
struct StepEffect {
  /// The Engine API path that shows the effect.
  let path: String
  /// Takes the engine's response, which is an error message if there is no such object.
  let isShown: (JSON) -> Bool

  /// Returns the effects of a step; none if one of its docker commands changes something that is not known here.
  static func effects(of step: ParsedStep) -> [StepEffect] {
    let changes = step.invocations.filter { $0.name.hasPrefix("docker ") && !$0.isDockerListing }.map(effects)
    return changes.contains(where: \.isEmpty) ? [] : changes.flatMap { $0 }
  }

  private static func effects(of command: ParsedStep.Invocation) -> [StepEffect] {
    let words = command.name.split(separator: " ").map(String.init)
    guard words.count == 3 else { return [] }
    let kind = words[1]
    func onObjects(_ names: some Sequence<String>, _ isShown: @escaping (JSON) -> Bool) -> [StepEffect] {
      guard names.allSatisfy(isPlainName) else { return [] }
      return names.map { StepEffect(path: "/\(kind)s/\($0)" + (kind == "container" ? "/json" : ""), isShown: isShown) }
    }
    switch (kind, words[2]) {
    case ("service", "create"):
      var options = command.options
      options["image"] = Array(command.arguments.prefix(1))
      if options["mode"] == nil, options["replicas"] == nil { options["replicas"] = ["1"] }
      return onObjects(options["name"] ?? []) { exists($0) && meets(options, spec: $0["Spec"]) != false }
    case ("service", "update"), ("node", "update"):
      if meets(command.options, spec: .null) == nil { return [] }
      return onObjects(command.arguments) { exists($0) && meets(command.options, spec: $0["Spec"]) == true }
    case ("service", "scale"):
      return command.arguments.compactMap { $0.splitOnce("=") }.flatMap { name, count in
        onObjects([name]) { meets(["replicas": [count]], spec: $0["Spec"]) == true }
      }
    case ("node", "promote"): return onObjects(command.arguments) { $0["Spec"]["Role"] == "manager" }
    case ("node", "demote"): return onObjects(command.arguments) { $0["Spec"]["Role"] == "worker" }
    case ("container", "run"), ("container", "create"): return onObjects(command.options["name"] ?? [], exists)
    case ("container", "kill"), ("container", "stop"):
      return onObjects(command.arguments) { $0["State"]["Running"] != true }
    case ("network", "create"), ("volume", "create"), ("secret", "create"), ("config", "create"):
      return onObjects(command.arguments.prefix(1), exists)
    case ("swarm", "init"), ("swarm", "join"), ("swarm", "leave"):
      let state: JSON = words[2] == "leave" ? "inactive" : "active"
      return [StepEffect(path: "/info") { $0["Swarm"]["LocalNodeState"] == state }]
    case ("stack", "deploy"), ("stack", "rm"):
      return command.arguments.map { name in
        StepEffect(path: "/services") { services in
          let stacks = (services.array ?? []).map { $0["Spec"]["Labels"]["com.docker.stack.namespace"].string }
          return stacks.contains(name) == (words[2] == "deploy")
        }
      }
    case (_, "rm"): return onObjects(command.arguments) { !exists($0) }
    default: return []
    }
  }

  private static func isPlainName(_ name: String) -> Bool {
    name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "._-".contains($0)) }
  }

  private static func exists(_ object: JSON) -> Bool { object["message"].isNull }

  /// Returns whether a service's or node's spec has what the options ask for; nil if none of them is known here.
  private static func meets(_ options: [String: [String]], spec: JSON) -> Bool? {
    let verdicts = options.compactMap { name, values -> Bool? in
      guard let present = self.values(ofOption: name.replacing("-add", with: "").replacing("-rm", with: ""), in: spec)
      else { return nil }
      return values.allSatisfy { value in
        let isPresent = present.contains { $0 == value || $0 == value + ":latest" || $0.hasPrefix(value + "=") }
        return isPresent != name.hasSuffix("-rm")
      }
    }
    return verdicts.isEmpty ? nil : !verdicts.contains(false)
  }

  /// Returns the values of an option that would give a spec, spelled as in `ParsedStep`.
  private static func values(ofOption name: String, in spec: JSON) -> [String]? {
    let container = spec["TaskTemplate"]["ContainerSpec"]
    switch name {
    case "image": return [String((container["Image"].string ?? "").prefix { $0 != "@" })]
    case "replicas": return [spec["Mode"]["Replicated"]["Replicas"].int.map(String.init) ?? ""].filter { $0 != "" }
    case "env": return container["Env"].strings
    case "constraint":
      return spec["TaskTemplate"]["Placement"]["Constraints"].strings.map { $0.replacing(" ", with: "") }
    case "label": return (spec["Labels"].fields ?? []).map { "\($0.key)=\($0.value.string ?? "")" }
    case "availability": return [spec["Availability"].string ?? ""]
    case "role": return [spec["Role"].string ?? ""]
    case "publish":
      return (spec["EndpointSpec"]["Ports"].array ?? []).map { port in
        let mode = port["PublishMode"] == "host" ? "mode=host," : ""
        return mode + "published=\(port["PublishedPort"].int ?? 0),target=\(port["TargetPort"].int ?? 0)"
      }
    default: return nil
    }
  }
}
