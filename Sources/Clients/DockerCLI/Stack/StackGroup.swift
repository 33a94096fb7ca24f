import EngineTypes
import SimBase

extension DockerCommandTree {
  static let stack = CLICommand(
    use: "stack COMMAND", short: "Manage Swarm stacks",
    options: [
      CLIOption("orchestrator", nil, hidden: true, "Orchestrator to use (swarm|all)").markingDeprecated(
        "option will be ignored")
    ], need: .manager,
    children: [
      StackConfigCommand.command, StackDeployCommand.command, StackListCommand.command, StackPsCommand.command,
      StackRemoveCommand.command,
      StackServicesCommand.command,
    ])
}

/// A stack's name, which its objects carry both as a label and as a name prefix.
struct StackNamespace {
  var name: String

  static let label = "com.docker.stack.namespace"
  static let imageLabel = "com.docker.stack.image"

  /// Creates the namespace for a stack name. Throws if the name consists only of whitespace and quotes.
  init(_ name: String) throws(CLIError) {
    if name.trimmed().allSatisfy({ "'\" ".contains($0) }) { throw CLIError("invalid stack name: \(name.goQuoted)") }
    self.name = name
  }

  /// Returns an object's name with the stack's prefix.
  func prefixedName(_ short: String) -> String { name + "_" + short }

  /// Returns a declared object's full name: its explicit `name`, or else its key with the stack's prefix.
  func fullName(ofDefinition declared: JSON?, key: String) -> String { declared?["name"].string ?? prefixedName(key) }

  /// Returns a full name without the stack's prefix.
  func unprefixedName(_ full: String) -> String {
    full.hasPrefix(name + "_") ? String(full.dropFirst(name.count + 1)) : full
  }

  /// The filters that match the stack's objects.
  var filters: APIListFilters { APIListFilters(("label", "\(Self.label)=\(name)")) }

  /// Returns the given labels plus the stack's namespace label.
  func addingStackLabel(toLabels json: JSON) -> SortedMap<String, String> {
    var labels = json.stringMap
    labels[Self.label] = name
    return labels
  }
}
