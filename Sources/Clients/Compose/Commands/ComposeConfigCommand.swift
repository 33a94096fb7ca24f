import DockerCLI
import EngineTypes
import SimBase

/// `docker compose config`: prints the merged and resolved Compose files in long syntax.
///
/// Source: docker/compose `cmd/compose/config.go`; compose-spec/compose-go `types/project.go` (`MarshalYAML`).
enum ComposeConfigCommand {
  static let command = ComposeCommand(
    use: "config [OPTIONS] [SERVICE...]", short: "Parse, resolve and render compose file in canonical format",
    options: [
      CLIOption("environment", nil, .bool, "Print environment used for interpolation."),
      CLIOption("format", nil, "Format the output. Values: [yaml | json]"),
      CLIOption("hash", nil, "Print the service config hash, one per line."),
      CLIOption("images", nil, .bool, "Print the image names, one per line."),
      CLIOption("lock-image-digests", nil, .bool, "Produces an override file with image digests"),
      CLIOption("models", nil, .bool, "Print the model names, one per line."),
      CLIOption("networks", nil, .bool, "Print the network names, one per line."),
      CLIOption(
        "no-consistency", nil, .bool,
        "Don't check model consistency - warning: may produce invalid Compose output"),
      CLIOption("no-env-resolution", nil, .bool, "Don't resolve service env files"),
      CLIOption("no-interpolate", nil, .bool, "Don't interpolate environment variables"),
      CLIOption("no-normalize", nil, .bool, "Don't normalize compose model"),
      CLIOption("no-path-resolution", nil, .bool, "Don't resolve file paths"),
      CLIOption("output", "o", "Save to file (default to stdout)"),
      CLIOption("profiles", nil, .bool, "Print the profile names, one per line."),
      CLIOption("quiet", "q", .bool, "Only validate the configuration, don't print anything"),
      CLIOption("resolve-image-digests", nil, .bool, "Pin image tags to digests"),
      CLIOption("services", nil, .bool, "Print the service names, one per line."),
      CLIOption("variables", nil, .bool, "Print model variables and default values."),
      CLIOption("volumes", nil, .bool, "Print the volume names, one per line."),
    ], run: run)

  private static func run(_ call: ComposeInvocation) throws(CLIError) {
    let flags = call.flags
    for flag in ["lock-image-digests", "resolve-image-digests", "variables"] where flags.boolValue(flag) {
      throw CLIError("the built-in docker compose has no --\(flag)")
    }
    var options = call.options
    options.interpolates = !flags.boolValue("no-interpolate")
    options.resolvesPaths = !flags.boolValue("no-path-resolution")
    options.normalizes = !flags.boolValue("no-normalize")
    options.checksConsistency = !flags.boolValue("no-consistency")
    options.resolvesEnvironment = !flags.boolValue("no-env-resolution") && !flags.isSet("hash")
    if !options.interpolates {
      return try printDocument(
        try ProjectLoader(options: options, session: call.session, warningPrinter: call.notices).loadMergedDocument()
          .withSortedKeys, for: call)
    }
    let project = try call.loadProject(services: hasFlagThatPrintsList(flags) ? [] : call.arguments, options: options)
    if let lines = try requestedListLines(of: project, for: call) {
      for line in lines { call.session.print(line) }
      return
    }
    if options.checksConsistency { try project.rejectDuplicateContainerNames() }
    try printDocument(
      try ComposeProjectEncoder(project: project, isJSON: flags.stringValue("format") == "json").makeComposeDocument(),
      for: call)
  }

  private static func hasFlagThatPrintsList(_ flags: ParsedFlags) -> Bool {
    flags.isSet("hash") || ["services", "volumes", "networks", "models"].contains { flags.boolValue($0) }
  }

  /// Returns the list that a flag such as `--services` asks for, one item per line. Returns nil if no such flag was
  /// given.
  private static func requestedListLines(of project: ComposeProject, for invocation: ComposeInvocation)
    throws(CLIError)
    -> [String]?
  {
    let flags = invocation.flags
    if flags.boolValue("services") { return try project.serviceNames(startingFrom: []) }
    if flags.boolValue("volumes") { return project.volumes.keys }
    if flags.boolValue("networks") { return project.networks.keys }
    if flags.boolValue("models") { return [] }
    if flags.isSet("hash") {
      let request = flags.stringValue("hash")
      let names = request == "*" ? project.services.keys : request.split(separator: ",").map(String.init).sorted()
      return try names.map { (name) throws(CLIError) in "\(name) \(try project.service(name).hash)" }
    }
    if flags.boolValue("profiles") {
      let all = project.services.map { $0.value } + project.disabled.map { $0.value }
      return Set(all.flatMap(\.profiles)).sorted()
    }
    if flags.boolValue("images") { return project.services.map { project.imageName(of: $0.value) } }
    if flags.boolValue("environment") {
      let environment = try ComposeFileLocator(invocation.options, invocation.session, invocation.notices)
        .environment
      return environment.fromFiles.map { "\($0.key)=\(environment[$0.key] ?? $0.value)" }
        + ["COMPOSE_PROJECT_NAME=\(project.name)"]
    }
    return nil
  }

  private static func printDocument(_ document: JSON, for invocation: ComposeInvocation) throws(CLIError) {
    let text: String
    switch invocation.flags.stringValue("format") {
    case "", "yaml": text = YAMLWriter.serialize(document)
    case "json": text = document.indentedText()
    case let other: throw CLIError("unsupported format \(other.goQuoted)")
    }
    if invocation.flags.boolValue("quiet") { return }
    // Escapes `$`, which would start a variable when the output is loaded again.
    let safe = invocation.flags.boolValue("no-interpolate") ? text : text.replacing("$", with: "$$")
    let path = invocation.flags.stringValue("output")
    if path.isEmpty { return invocation.session.write(safe) }
    do throws(HostFileError) {
      try invocation.session.host.writeFile(invocation.session.host.absolutePath(path), contents: Array(safe.utf8))
    } catch {
      throw CLIError("open \(path): \(error.reason)")
    }
  }
}

/// Converts a loaded project back into a Compose document.
struct ComposeProjectEncoder {
  let project: ComposeProject
  /// Whether the output is JSON instead of YAML. In JSON, the top-level sections are sorted by name, and some unset
  /// fields are written as `null`.
  let isJSON: Bool

  func makeComposeDocument() throws(CLIError) -> JSON {
    let writer = ComposeValueCanonicalizer(isJSON: isJSON)
    func encodeSection(_ entries: SortedMap<String, JSON>, schemaName structure: String) throws(CLIError) -> JSON {
      var fields: [JSON.Field] = []
      for (key, value) in entries {
        fields.append(.init(key, try writer.encodeStructure(named: structure, value: value)))
      }
      return .object(fields)
    }
    var services: [JSON.Field] = []
    for (name, service) in project.services {
      services.append(.init(name, try writer.encodeStructure(named: "Service", value: service.json)))
    }
    var result: [JSON.Field] = [.init("name", .string(project.name)), .init("services", .object(services))]
    for (section, entries, structure) in [
      ("networks", project.networks, "Network"), ("volumes", project.volumes, "Volume"),
      ("secrets", project.secrets, "Secret"), ("configs", project.configs, "Config"),
    ] where !entries.isEmpty { result.append(.init(section, try encodeSection(entries, schemaName: structure))) }
    result += project.extensions
    return .object(isJSON ? result.sorted { $0.key < $1.key } : result)
  }
}

extension JSON {
  /// The document with the fields of every object sorted by key.
  var withSortedKeys: JSON {
    switch self {
    case .object: .object(sortedFields.map { Field($0.key, $0.value.withSortedKeys) })
    case .array(let elements): .array(elements.map(\.withSortedKeys))
    default: self
    }
  }

  /// Returns the document as indented JSON, laid out as Go's `MarshalIndent` does.
  func indentedText(margin: String = "") -> String {
    let inner = margin + "  "
    switch self {
    case .object(let fields) where !fields.isEmpty:
      let lines = fields.map { "\(inner)\(JSON.string($0.key).goText): \($0.value.indentedText(margin: inner))" }
      return "{\n" + lines.joined(separator: ",\n") + "\n\(margin)}"
    case .array(let elements) where !elements.isEmpty:
      return "[\n" + elements.map { inner + $0.indentedText(margin: inner) }.joined(separator: ",\n") + "\n\(margin)]"
    default: return goText
    }
  }
}
