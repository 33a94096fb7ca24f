import DockerCLI
import EngineTypes
import SimBase
import YAML

/// Merges Compose files into one document: each is parsed, interpolated, and merged over the earlier ones.
///
/// **Differs from Docker:** no files from git or registries.
/// Source: compose-spec/compose-go `loader/loader.go` (`loadYamlFile`), `loader/extends.go`, `loader/include.go`,
/// `loader/reset.go`.
struct ComposeFileMerger {
  let session: CLISession
  let notices: WarningPrinter
  var environment: ComposeProjectVariables
  /// The directory that `include` paths are relative to.
  let folder: String
  var interpolates = true
  /// Whether to behave as docker-compose 1.29, which accepts `version` without a warning.
  var isLegacy = false
  /// Whether this file is being loaded because another Compose file names it in `extends`. Such a file is not validated
  /// on its own; only the file that extends it is.
  var isExtendedFile = false
  /// The chain of files that include or extend this one, for detecting cycles.
  var including: [String] = []
  /// The paths that the current file tags with `!reset` or `!override`.
  private var resets: [ComposeKeyPath] = []
  /// The files merged so far, in long syntax.
  private(set) var document = JSON.object([])

  init(session: CLISession, notices: WarningPrinter, environment: ComposeProjectVariables, folder: String) {
    self.session = session
    self.notices = notices
    self.environment = environment
    self.folder = folder
  }

  /// Parses a file and merges its YAML documents into `document`.
  mutating func mergeFile(_ bytes: [UInt8], from path: String) throws(CLIError) {
    if including.count > InputLimits.nesting {
      throw CLIError("\(path): extends and include are \(InputLimits.tooDeep)")
    }
    for (raw, resets) in try parseYAMLDocuments(bytes, filePath: path) {
      try mergeDocument(raw, resetTags: resets, from: path)
    }
  }

  private func parseYAMLDocuments(_ bytes: [UInt8], filePath path: String) throws(CLIError) -> [(
    JSON, ComposeResetTagCollector
  )] {
    do throws(YAMLError) {
      var stream = try YAMLDocumentParser(bytes)
      var result: [(JSON, ComposeResetTagCollector)] = []
      while let root = try stream.next() {
        var resets = ComposeResetTagCollector()
        let node = resets.strippingTags(from: root, at: ComposeKeyPath())
        if let failure = resets.failure { throw YAMLError(failure, problem: failure, line: nil) }
        result.append((try JSON(node), resets))
      }
      return result
    } catch {
      let isRepeated = error.message.includes("already defined")
      if error.message.hasPrefix("non-string") { throw CLIError(error.message) }
      throw CLIError(
        isRepeated ? Self.duplicateKeyMessage(error, in: path) : "failed to parse \(path): \(error.message)")
    }
  }

  /// Returns the project name that a Compose file declares in its top-level `name`. This runs before the rest of the
  /// file is loaded, so YAML syntax errors are thrown from here.
  static func declaredProjectName(in bytes: [UInt8], filePath path: String) throws(CLIError) -> String? {
    do throws(YAMLError) {
      guard let root = try YAMLDocumentParser.firstDocument(in: bytes) else { return nil }
      switch root.content {
      case .mapping(let pairs): return pairs.first { $0.key.text == "name" }?.value.text
      case .sequence: throw makeUnmarshalError(at: root, valueDescription: "!!seq")
      case .scalar(let text, _): throw makeUnmarshalError(at: root, valueDescription: "!!str `\(text)`")
      }
    } catch {
      // Compose words the error for a duplicate top-level key differently from that for a nested key.
      let lines = String(unicodeConfigFile: bytes).textLines
      let line = error.line.flatMap { lines.indices.contains($0 - 1) ? lines[$0 - 1] : nil } ?? ""
      let isInside = error.message.includes("already defined") && line.first?.isWhitespace == true
      throw CLIError(isInside ? duplicateKeyMessage(error, in: path) : error.message)
    }
  }

  private static func makeUnmarshalError(at root: YAMLNode, valueDescription: String) -> YAMLError {
    let problem = "cannot unmarshal \(valueDescription) into cli.named"
    return YAMLError("yaml: unmarshal errors:\n  line \(root.line): \(problem)", problem: problem, line: root.line)
  }

  /// Returns Compose's error message for the first duplicate key.
  static func duplicateKeyMessage(_ failure: YAMLError, in path: String) -> String {
    let lines = failure.message.split(separator: "\n").dropFirst()
    return "failed to parse \(path): \((lines.first.map(String.init) ?? failure.message).trimmed())"
  }

  private mutating func mergeDocument(_ raw: JSON, resetTags resets: ComposeResetTagCollector, from path: String)
    throws(CLIError)
  {
    guard raw.fields != nil else { throw CLIError("top-level object must be a mapping") }
    self.resets = resets.paths
    var file =
      interpolates ? try ComposeVariableInterpolator(environment: environment, notices: notices).interpolate(raw) : raw
    if !isExtendedFile || file["services"].fields != nil {
      file = try resolvingExtends(in: file, filePath: path)
      if !isExtendedFile { file = try resolvingIncludes(in: file, filePath: path) }
    }
    for reset in resets.paths {
      document = ComposeResetTagCollector.removingValue(atPath: reset.parts[...], from: document)
    }
    document = try ComposeListDeduplicator.deduplicated(try ComposeMergeRules.merged(base: document, override: file))
    if !isExtendedFile {
      if let message = ComposeSchemaValidator.mostSpecificError(in: document) {
        throw CLIError("validating \(path): \(message)")
      }
      if document[field: "version"] != nil, !isLegacy {
        notices.warn(
          "\(path): the attribute `version` is obsolete, it will be ignored, please remove it to avoid potential confusion"
        )
      }
      document[field: "version"] = nil
    }
    document = try ComposeListDeduplicator.deduplicated(
      try ComposeShortSyntaxExpander.expanded(document) { notices.warn($0) })
  }

  // MARK: Extends

  private func resolvingExtends(in file: JSON, filePath path: String) throws(CLIError) -> JSON {
    guard let services = file[field: "services"] else { return file }
    if services.fields == nil { throw CLIError("services must be a mapping") }
    var file = file
    file[field: "services"] = try services.mapValues { (name, service) throws(CLIError) in
      try resolvingExtends(of: service, named: name, among: services, filePath: path, visited: [])
    }
    return file
  }

  private func resolvingExtends(
    of service: JSON, named name: String, among services: JSON, filePath path: String, visited seen: [String]
  ) throws(CLIError) -> JSON {
    guard let extends = service[field: "extends"] else { return service }
    let mark = "\(name) in \(path)"
    if seen.count > InputLimits.nesting { throw CLIError("extends of \(mark) is \(InputLimits.tooDeep)") }
    if seen.contains(mark) {
      throw CLIError("circular reference:\n  \(seen.joined(separator: "\n  extends "))\n  extends \(mark)")
    }
    guard let reference = extends.string ?? extends["service"].string else {
      throw CLIError("extends.\(name).service is required")
    }
    var others = services
    var otherPath = path
    if let file = extends["file"].string {
      let start = path == "-" ? folder : parentFolder(path)
      otherPath = cleanPath(file.hasPrefix("/") ? file : start + "/" + file)
      others = try loadExtendedFile(at: otherPath)["services"]
    }
    guard let base = others[field: reference] else {
      let location = otherPath == path ? "" : " in \(extends["file"].string ?? "")"
      throw CLIError(
        "cannot extend service \(name.goQuoted) in \(path): service \(reference.goQuoted) not found\(location)")
    }
    var whole = try resolvingExtends(
      of: base, named: reference, among: others, filePath: otherPath, visited: seen + [mark])
    for reset in resets where reset.parts.count > 2 && reset.parts[1] == name {
      whole = ComposeResetTagCollector.removingValue(atPath: reset.parts[2...], from: whole)
    }
    var merged = try ComposeMergeRules.merged(base: whole, override: service, at: ComposeKeyPath(["services", "x"]))
    merged[field: "extends"] = nil
    return merged
  }

  /// Loads a file that `extends` refers to, and makes its paths absolute.
  private func loadExtendedFile(at path: String) throws(CLIError) -> JSON {
    var file = ComposeFileMerger(
      session: session, notices: notices, environment: environment, folder: parentFolder(path))
    file.isExtendedFile = true
    file.interpolates = interpolates
    file.including = including + [path]
    try file.mergeFile(try ProjectLoader.readComposeFile(at: path, in: session), from: path)
    return try ComposePathResolver(folder: file.folder, home: session.host.environmentVariable("HOME") ?? "")
      .resolvingPaths(
        file.document)
  }

  // MARK: Include

  private func resolvingIncludes(in file: JSON, filePath path: String) throws(CLIError) -> JSON {
    guard let includes = file[field: "include"] else { return file }
    guard let list = includes.array else { throw CLIError("`include` must be a list, got \(includes.text)") }
    var file = file
    file[field: "include"] = nil
    for entry in list {
      let paths = (entry.string.map { [$0] } ?? ComposeValueConverter.toStringList(entry["path"])).map {
        absolutePath($0, relativeTo: folder)
      }
      guard let main = paths.first else { continue }
      let chain = including + [path]
      if chain.contains(main) {
        throw CLIError("include cycle detected:\n\((chain + [main]).joined(separator: "\n include "))")
      }
      let home = entry["project_directory"].string.map { absolutePath($0, relativeTo: folder) } ?? parentFolder(main)
      var variables = environment
      let named = ComposeValueConverter.toStringList(entry["env_file"]).map { absolutePath($0, relativeTo: folder) }
      let own = home + "/.env"
      try variables.loadEnvFiles(named.isEmpty && session.host.fileExists(own) ? [own] : named)
      var other = ComposeFileMerger(session: session, notices: notices, environment: variables, folder: home)
      other.interpolates = interpolates
      other.isLegacy = isLegacy
      other.including = chain
      for path in paths { try other.mergeFile(try ProjectLoader.readComposeFile(at: path, in: session), from: path) }
      let resolved = try ComposePathResolver(folder: home, home: session.host.environmentVariable("HOME") ?? "")
        .resolvingPaths(ComposeDefaultsApplier.applyingDefaults(other.document))
      try mergeIncluded(resolved, into: &file)
    }
    return file
  }

  private func mergeIncluded(_ other: JSON, into file: inout JSON) throws(CLIError) {
    for section in ["services", "volumes", "networks", "secrets", "configs", "models"] {
      guard let entries = other[section].fields else { continue }
      var all = file[field: section] ?? .object([])
      for entry in entries {
        if let known = all[field: entry.key], known != entry.value {
          throw CLIError("\(section).\(entry.key) conflicts with imported resource")
        }
        all[field: entry.key] = entry.value
      }
      file[field: section] = all
    }
  }

  private func absolutePath(_ path: String, relativeTo folder: String) -> String {
    cleanPath(path.hasPrefix("/") ? path : folder + "/" + path)
  }
}

/// Returns the parent directory of an absolute path.
func parentFolder(_ path: String) -> String { "/" + path.split(separator: "/").dropLast().joined(separator: "/") }

/// Collects the `!reset` and `!override` YAML tags of a Compose file. `!reset` removes the value that earlier files
/// set, and `!override` replaces that value instead of merging with it.
struct ComposeResetTagCollector {
  private(set) var paths: [ComposeKeyPath] = []
  /// The error message for the first mapping key in the file that is not a string; nil if all keys are strings.
  private(set) var failure: String?

  /// Returns the node without `!reset` and `!override` tags, and records their paths.
  mutating func strippingTags(from node: YAMLNode, at path: ComposeKeyPath) -> YAMLNode {
    var node = node
    switch node.content {
    case .scalar: break
    case .sequence(let elements):
      node.content = .sequence(elements.map { strippingTags(from: $0, at: path.appending("[]")) })
    case .mapping(let pairs):
      var kept: [YAMLNode.Pair] = []
      for var pair in pairs {
        if let key = try? pair.key.resolvedScalar(), failure == nil, !key.isText {
          let location = path.parts.isEmpty ? "at top level" : "in \(path)"
          failure = "non-string key \(location): \(pair.key.text ?? "")"
        }
        let childPath = path.appending(pair.key.text ?? "")
        let tag = pair.value.tag
        if tag == "!reset" || tag == "!override" { paths.append(childPath) }
        if tag == "!reset" { continue }
        if tag == "!override" { pair.value.tag = nil }
        pair.value = strippingTags(from: pair.value, at: childPath)
        kept.append(pair)
      }
      node.content = .mapping(kept)
    }
    return node
  }

  /// Returns the document without the value at a path.
  static func removingValue(atPath parts: ArraySlice<String>, from json: JSON) -> JSON {
    guard let first = parts.first, let value = json[field: first] else { return json }
    var json = json
    json[field: first] = parts.count == 1 ? nil : removingValue(atPath: parts.dropFirst(), from: value)
    return json
  }
}

extension YAMLScalar {
  fileprivate var isText: Bool { if case .text = self { true } else { false } }
}
