import DockerCLI
import EngineTypes
import SimBase
import YAML

/// Loads Compose files into a `ComposeProject`.
///
/// Source: compose-spec/compose-go `loader/loader.go`, `loader/normalize.go`.
struct ProjectLoader {
  let session: CLISession
  let notices: WarningPrinter
  let options: ComposeProjectOptions
  private(set) var projectLocation: ComposeFileLocator
  private var environment: ComposeProjectVariables
  private let name: String

  /// Finds and reads the project's Compose files. Throws if there are none.
  init(options: ComposeProjectOptions, session: CLISession, warningPrinter: WarningPrinter) throws(CLIError) {
    self.options = options
    self.session = session
    self.notices = warningPrinter
    if let name = options.name, normalizeProjectName(name) != name { throw Self.invalidNameError(name) }
    projectLocation = try ComposeFileLocator(options, session, warningPrinter)
    environment = projectLocation.environment
    var contents: [String: [UInt8]] = [:]
    for path in projectLocation.files { contents[path] = try Self.readComposeFile(at: path, in: session) }
    self.contents = contents
    name = try Self.resolveProjectName(
      options: options, location: projectLocation, fileContents: contents, environment: environment,
      warningPrinter: warningPrinter)
    environment.fixed["COMPOSE_PROJECT_NAME"] = name
  }

  /// The contents of the files by path. They are cached because standard input can be read only once.
  private let contents: [String: [UInt8]]

  static func readComposeFile(at path: String, in session: CLISession) throws(CLIError) -> [UInt8] {
    if path == "-" { return try session.host.readAllInput(as: .text) }
    do throws(HostFileError) { return try session.host.readFile(path, as: .text) } catch {
      throw CLIError("open \(path): \(error.reason)")
    }
  }

  private static func invalidNameError(_ name: String) -> CLIError {
    CLIError(
      "invalid project name \(name.goQuoted): must consist only of lowercase alphanumeric characters, hyphens, and"
        + " underscores as well as start with a letter or number")
  }

  /// Returns the project name from `-p`, else `COMPOSE_PROJECT_NAME`, else a file's `name`, else the directory.
  private static func resolveProjectName(
    options: ComposeProjectOptions, location projectLocation: ComposeFileLocator,
    fileContents contents: [String: [UInt8]],
    environment: ComposeProjectVariables,
    warningPrinter: WarningPrinter
  ) throws(CLIError) -> String {
    if let name = options.name, !name.isEmpty { return name }
    if let name = environment["COMPOSE_PROJECT_NAME"], !name.isEmpty {
      if normalizeProjectName(name) != name { throw invalidNameError(name) }
      return name
    }
    var named = ""
    for path in projectLocation.files {
      if let text = try ComposeFileMerger.declaredProjectName(in: contents[path] ?? [], filePath: path), !text.isEmpty {
        named = text
      }
    }
    if !named.isEmpty, options.interpolates {
      let value = try ComposeVariableInterpolator(environment: environment, notices: warningPrinter).interpolate(
        .string(named))
      named = value.string ?? ""
    }
    let own = normalizeProjectName(named)
    return own.isEmpty
      ? normalizeProjectName(projectLocation.folder.split(separator: "/").last.map(String.init) ?? "") : own
  }

  /// Loads, normalizes and validates the project.
  func load() throws(CLIError) -> ComposeProject {
    var document = try loadMergedDocument()
    if document.fields?.isEmpty ?? true { throw CLIError("empty compose file") }
    if name.isEmpty { throw CLIError("project name must not be empty") }
    if options.normalizes { document = try ComposeNormalizer(name: name, environment: environment).normalize(document) }
    var project = try makeProject(of: document)
    project = project.withProfiles(profiles)
    if options.checksConsistency { try ProjectValidator(project: project).validate() }
    if options.resolvesEnvironment { try loadServiceEnvFiles(&project) }
    try loadServiceLabelFiles(&project)
    return project
  }

  private var profiles: [String] {
    if !options.profiles.isEmpty { return options.profiles }
    return (environment["COMPOSE_PROFILES"] ?? "").split(separator: ",").map { String($0).trimmed() }
  }

  /// Returns the files merged into one document in long syntax.
  func loadMergedDocument() throws(CLIError) -> JSON {
    var file = ComposeFileMerger(
      session: session, notices: notices, environment: environment, folder: projectLocation.folder)
    file.interpolates = options.interpolates
    file.isLegacy = options.isLegacy
    for path in projectLocation.files { try file.mergeFile(contents[path] ?? [], from: path) }
    var document = ComposeDefaultsApplier.applyingDefaults(file.document)
    try ComposeDefaultsApplier.validateAttributes(document)
    if options.resolvesPaths {
      document = try ComposePathResolver(
        folder: projectLocation.folder, home: session.host.environmentVariable("HOME") ?? ""
      )
      .resolvingPaths(
        document)
    }
    return document
  }

  private func makeProject(of document: JSON) throws(CLIError) -> ComposeProject {
    var project = ComposeProject(name: name)
    project.folder = projectLocation.folder
    project.files = projectLocation.files
    project.environmentFiles = options.environmentFiles
    if options.isLegacy || options.isCompatible || environment.isVariableTrue("COMPOSE_COMPATIBILITY") {
      project.separator = "_"
    }
    let writer = ComposeValueCanonicalizer(isJSON: true)
    func canonicalizeSection(_ section: String, schemaName structure: String) throws(CLIError) -> SortedMap<
      String, JSON
    > {
      var result = SortedMap<String, JSON>()
      for field in document[section].fields ?? [] {
        result[field.key] = try writer.encodeStructure(
          named: structure, value: field.value.isNull ? .object([]) : field.value, at: "\(section)[\(field.key)]")
      }
      return result
    }
    for field in document["services"].fields ?? [] {
      var json = try writer.encodeStructure(named: "Service", value: field.value, at: "services[\(field.key)]")
      for other in field.value.sortedFields where other.key.hasPrefix("x-") { json[field: other.key] = other.value }
      project.services[field.key] = ComposeService(name: field.key, json: json)
    }
    project.networks = try canonicalizeSection("networks", schemaName: "Network")
    project.volumes = try canonicalizeSection("volumes", schemaName: "Volume")
    project.secrets = try canonicalizeSection("secrets", schemaName: "Secret")
    project.configs = try canonicalizeSection("configs", schemaName: "Config")
    for (section, objects) in [("secrets", project.secrets), ("configs", project.configs)] {
      for (key, object) in objects {
        if let variable = object["environment"].string { project.contents["\(section).\(key)"] = environment[variable] }
      }
    }
    project.extensions = (document.withSortedKeys.fields ?? []).filter { $0.key.hasPrefix("x-") }
    return project
  }

  /// Loads each service's `label_file`. The service's own `labels` take precedence.
  private func loadServiceLabelFiles(_ project: inout ComposeProject) throws(CLIError) {
    for (key, service) in project.services where !service["label_file"].isNull {
      var labels = SortedMap<String, String>()
      for path in service["label_file"].stringElements {
        if !session.host.fileExists(path) {
          throw CLIError("label file \(path) not found: stat \(path): no such file or directory")
        }
        do throws(CLIError) {
          try DotEnvParser.parseFile(at: path, into: &labels, host: session.host) { _ in nil }
        } catch {
          throw CLIError("failed to read \(path): \(error.message)")
        }
      }
      for (name, value) in service["labels"].stringMap { labels[name] = value }
      project.services[key]?.setField("labels", to: .object(labels.map { .init($0.key, .string($0.value)) }))
      project.services[key]?.setField("label_file", to: nil)
    }
  }

  /// Loads each service's `env_file`. The service's own `environment` takes precedence.
  private func loadServiceEnvFiles(_ project: inout ComposeProject) throws(CLIError) {
    for key in project.services.keys {
      guard var service = project.services[key] else { continue }
      let own = service["environment"]
      var variables = SortedMap<String, String>()
      for file in service["env_file"].array ?? [] {
        let path = file["path"].string ?? file.string ?? ""
        if !session.host.fileExists(path) {
          if file["required"].bool == false { continue }
          throw CLIError("env file \(path) not found: stat \(path): no such file or directory")
        }
        let known = environment
        do throws(CLIError) {
          if file["format"].string == "raw" {
            for (name, value) in parseKeyValuePairs(try EnvFileAndFlagReader.readEnvFile(path, in: session.host)) {
              variables[name] = value
            }
          } else {
            try DotEnvParser.parseFile(at: path, into: &variables, host: session.host) { known[$0] ?? own[$0].string }
          }
        } catch {
          throw CLIError("failed to read \(path): \(error.message)")
        }
      }
      var all = JSON.object(variables.map { .init($0.key, .string($0.value)) })
      for field in own.fields ?? [] {
        all[field: field.key] = field.value.isNull ? environment[field.key].map { .string($0) } ?? .null : field.value
      }
      service.setField("environment", to: all == .object([]) ? nil : all)
      service.setField("env_file", to: nil)
      project.services[key] = service
    }
  }
}
