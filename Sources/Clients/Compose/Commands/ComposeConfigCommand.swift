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
      Option("environment", nil, .bool, "Print environment used for interpolation."),
      Option("format", nil, "Format the output. Values: [yaml | json]"),
      Option("hash", nil, "Print the service config hash, one per line."),
      Option("images", nil, .bool, "Print the image names, one per line."),
      Option("lock-image-digests", nil, .bool, "Produces an override file with image digests"),
      Option("models", nil, .bool, "Print the model names, one per line."),
      Option("networks", nil, .bool, "Print the network names, one per line."),
      Option(
        "no-consistency", nil, .bool,
        "Don't check model consistency - warning: may produce invalid Compose output"),
      Option("no-env-resolution", nil, .bool, "Don't resolve service env files"),
      Option("no-interpolate", nil, .bool, "Don't interpolate environment variables"),
      Option("no-normalize", nil, .bool, "Don't normalize compose model"),
      Option("no-path-resolution", nil, .bool, "Don't resolve file paths"),
      Option("output", "o", "Save to file (default to stdout)"),
      Option("profiles", nil, .bool, "Print the profile names, one per line."),
      Option("quiet", "q", .bool, "Only validate the configuration, don't print anything"),
      Option("resolve-image-digests", nil, .bool, "Pin image tags to digests"),
      Option("services", nil, .bool, "Print the service names, one per line."),
      Option("variables", nil, .bool, "Print model variables and default values."),
      Option("volumes", nil, .bool, "Print the volume names, one per line."),
    ], run: run)

  private static func run(_ call: ComposeInvocation) throws(CLIError) {
    let flags = call.flags
    for flag in ["lock-image-digests", "resolve-image-digests", "variables"] where flags.isOn(flag) {
      throw CLIError("the built-in docker compose has no --\(flag)")
    }
    var options = call.options
    options.interpolates = !flags.isOn("no-interpolate")
    options.resolvesPaths = !flags.isOn("no-path-resolution")
    options.normalizes = !flags.isOn("no-normalize")
    options.checksConsistency = !flags.isOn("no-consistency")
    options.resolvesEnvironment = !flags.isOn("no-env-resolution") && !flags.isSet("hash")
    if !options.interpolates {
      return try printDocument(
        try ProjectLoader(options: options, session: call.session, warningPrinter: call.notices).loadMergedDocument()
          .withSortedKeys, for: call)
    }
    let project = try call.loadProject(services: hasListingFlag(flags) ? [] : call.arguments, options: options)
    if let lines = try linesRequestedByListFlag(of: project, for: call) {
      for line in lines { call.session.print(line) }
      return
    }
    if options.checksConsistency { try project.checkContainerNames() }
    try printDocument(
      try ComposeProjectEncoder(project: project, isJSON: flags.stringValue("format") == "json").makeComposeDocument(),
      for: call)
  }

  private static func hasListingFlag(_ flags: ParsedFlags) -> Bool {
    flags.isSet("hash") || ["services", "volumes", "networks", "models"].contains { flags.isOn($0) }
  }

  /// Returns the list that a flag such as `--services` asks for, one item per line. Returns nil if no such flag was
  /// given.
  private static func linesRequestedByListFlag(of project: ComposeProject, for invocation: ComposeInvocation)
    throws(CLIError)
    -> [String]?
  {
    let flags = invocation.flags
    if flags.isOn("services") { return try project.serviceNames(startingFrom: []) }
    if flags.isOn("volumes") { return project.volumes.keys }
    if flags.isOn("networks") { return project.networks.keys }
    if flags.isOn("models") { return [] }
    if flags.isSet("hash") {
      let request = flags.stringValue("hash")
      let names = request == "*" ? project.services.keys : request.split(separator: ",").map(String.init).sorted()
      return try names.map { (name) throws(CLIError) in "\(name) \(try project.service(name).hash)" }
    }
    if flags.isOn("profiles") {
      let all = project.services.map { $0.value } + project.disabled.map { $0.value }
      return Set(all.flatMap(\.profiles)).sorted()
    }
    if flags.isOn("images") { return project.services.map { project.imageName(of: $0.value) } }
    if flags.isOn("environment") {
      let environment = try ComposeProjectLocation(invocation.options, invocation.session, invocation.notices)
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
    if invocation.flags.isOn("quiet") { return }
    // Escapes `$`, which would start a variable when the output is loaded again.
    let safe = invocation.flags.isOn("no-interpolate") ? text : text.replacing("$", with: "$$")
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
    let writer = CanonicalComposeEncoder(isJSON: isJSON)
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
