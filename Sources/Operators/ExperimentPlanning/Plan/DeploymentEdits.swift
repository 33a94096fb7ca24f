import Capture
import Causes
import DockerCLI
import EngineTypes
import SimBase

/// What an experiment changes in a stack as it deploys it. Its analysis and its reports still read the user's files.
package struct DeploymentEdits: Sendable {
  /// A part of a service in whose place a plain stand-in has its own.
  package enum Part: Sendable {
    case placement, healthCheck, command, image
  }

  /// By the names of their services.
  package var plainStandIns: SortedMap<String, [Part]> = [:]
  /// The configs and secrets that get a new name, since Docker refuses to change them.
  var renamedObjects: [String] = []
  /// The services whose log plugin the lab lacks. They get the default driver.
  var servicesWithLogPlugin: [String] = []
  /// For each network that the user's settings name after the real stack, its name in the lab.
  var networkNames: [String: String] = [:]

  var isEmpty: Bool {
    plainStandIns.isEmpty && renamedObjects.isEmpty && servicesWithLogPlugin.isEmpty && networkNames.isEmpty
  }

  /// A command that no image has, for which the engine starts a server.
  private static let standInCommand: JSON = ["plain-stand-in"]
  private static let standInImage: JSON = "swarmlab/plain-stand-in"
  private static let keysOfStandIn: Set<String> = [
    "image", "networks", "ports", "environment", "volumes", "secrets", "configs", "labels", "deploy", "hostname",
  ]

  /// Returns the text of one file that has the whole stack, with the edits.
  func fileText(of stack: MergedStackDefinition) -> String {
    // The merged document has the long forms, which an early `version` does not allow.
    let document = stack.document.removing(["version"]).mapFields { section, entries in
      switch section {
      case "services": entries.mapFields { edit(service: $1, named: "\(stack.name)_\($0)") }
      case "configs", "secrets":
        entries.mapFields { edit(object: $1, named: stack.fullName(ofKey: $0, inSection: section)) }
      default: entries
      }
    }
    return document.mapStrings { $0.replacing("$", with: "$$") }.text
  }

  private func edit(object: JSON, named name: String) -> JSON {
    renamedObjects.contains(name) ? object.merging(["name": .string(name.prefix(50) + "-replacement")]) : object
  }

  private func edit(service written: JSON, named name: String) -> JSON {
    var service = written.removing(["env_file"]).mapFields { key, value in
      ["labels", "deploy", "command"].contains(key) ? value.mapStrings(translatingNetwork) : value
    }
    if servicesWithLogPlugin.contains(name) { service = service.removing(["logging"]) }
    return (plainStandIns[name] ?? []).reduce(service, Self.replacingPart)
  }

  /// Changes a text that is a network's name, or a flag with that value.
  private func translatingNetwork(in text: String) -> String {
    guard let (flag, value) = text.splitOnce("=") else { return networkNames[text] ?? text }
    return "\(flag)=\(networkNames[value] ?? value)"
  }

  private static func replacingPart(of service: JSON, _ part: Part) -> JSON {
    switch part {
    case .placement:
      return service.mapFields { key, value in
        if key == "deploy" { return value.removing(["placement", "resources"]) }
        return key == "ports" ? .array((value.array ?? []).map { $0.removing(["mode"]) }) : value
      }
    case .healthCheck: return service.removing(["healthcheck"]).merging(["healthcheck": ["disable": true]])
    case .command:
      let kept = JSON.object((service.fields ?? []).filter { keysOfStandIn.contains($0.key) })
      return replacingPart(of: kept.merging(["entrypoint": standInCommand]), .healthCheck)
    case .image: return service.merging(["image": standInImage])
    }
  }
}

extension JSON {
  fileprivate func removing(_ keys: [String]) -> JSON {
    fields.map { .object($0.filter { !keys.contains($0.key) }) } ?? self
  }

  fileprivate func mapFields(_ change: (_ key: String, _ value: JSON) -> JSON) -> JSON {
    fields.map { .object($0.map { Field($0.key, change($0.key, $0.value)) }) } ?? self
  }
}
