import EngineTypes
import SimBase

/// The Compose files of a stack, merged and in long syntax.
///
/// All files are parsed (`UnvalidatedStackFile`). Each is then interpolated (`StackFileInterpolator`), validated
/// (`StackFileValidator`), decoded (`StackFileDecoder`), resolved (`StackFileReferenceResolver`) and merged over the earlier
/// ones (`StackServiceMerger`). The engine is not contacted, so a file that is rejected here has created nothing.
///
/// Source: docker/cli `cli/compose/loader/loader.go`, `cli/command/stack/loader/loader.go`.
struct MergedStackFile {
  /// Describes a top-level section of a stack file other than `services`. Its `kind` is the singular of its key, such
  /// as `network` for `networks:`.
  typealias Section = (
    kind: String, record: StackFileMappingSchema, entries: WritableKeyPath<MergedStackFile, SortedMap<String, JSON>>
  )

  let version: String
  /// The merged service definitions, keyed by service name.
  private(set) var services = SortedMap<String, JSON>()
  private(set) var networks = SortedMap<String, JSON>()
  private(set) var volumes = SortedMap<String, JSON>()
  private(set) var secrets = SortedMap<String, JSON>()
  private(set) var configs = SortedMap<String, JSON>()
  /// The top-level `x-` extension fields of the first stack file.
  private(set) var extensions: [JSON.Field] = []
  private(set) var unsupportedKeys = UnsupportedServiceKeyChecker()

  static var sections: [Section] {
    [
      ("network", StackFileSchema.network, \.networks), ("volume", StackFileSchema.volume, \.volumes),
      ("secret", StackFileSchema.secret, \.secrets), ("config", StackFileSchema.config, \.configs),
    ]
  }

  /// Reads and merges stack files; the path `-` means standard input. If `explainsErrors` is true, an error about a
  /// forbidden service field also includes advice.
  init(_ paths: [String], in session: CLISession, interpolates: Bool = true, explainsErrors explains: Bool = true)
    throws(CLIError)
  {
    if paths.isEmpty { throw CLIError("Specify a Compose file (with --compose-file)") }
    var documents: [UnvalidatedStackFile] = []
    for path in paths {
      documents.append(
        try UnvalidatedStackFile(
          path == "-" ? try session.host.readAllInput(as: .text) : try session.host.readFileOrThrowCLIError(at: path)))
    }
    version = documents[0].version
    let folder = cleanPath(session.host.absolutePath(paths[0]) + "/..")
    for (index, document) in documents.enumerated() {
      if document.version != version {
        throw CLIError("version mismatched between two composefiles : \(version) and \(document.version)")
      }
      try unsupportedKeys.checkAndRecordServiceKeys(in: document.root, addsAdviceToErrors: explains)
      let root =
        interpolates ? try StackFileInterpolator(host: session.host).interpolateDocument(document.root) : document.root
      guard let minor = (0...13).first(where: { document.version == "3.\($0)" }) else {
        throw CLIError("unsupported Compose file version: \(version)")
      }
      try StackFileValidator.validateDocument(root, minorVersion: minor)
      let decoder = StackFileDecoder(session: session, dates: document.dates)
      try mergeEntries(
        of: root, resolver: StackFileReferenceResolver(folder: folder, minor: minor, decoder: decoder, session: session)
      )
      if index == 0 { extensions = (root.fields ?? []).filter { $0.key.hasPrefix("x-") } }
    }
  }

  /// Throws if a service has no image or an invalid image reference.
  func validateImageReferences() throws(CLIError) {
    for (name, service) in services {
      do throws(FlagError) {
        guard let image = service["image"].string else { throw FlagError("no image specified") }
        if !isFullImageID(image) { _ = try ImageReference(flag: image) }
      } catch {
        throw CLIError("invalid image reference for service \(name): \(error.reason)")
      }
    }
  }

  /// Merges one stack file into the files merged so far. A service is merged with its earlier definition. A network,
  /// volume, secret or config replaces its earlier definition.
  private mutating func mergeEntries(of root: JSON, resolver: StackFileReferenceResolver) throws(CLIError) {
    for entry in root["services"].fields ?? [] {
      let service = try resolver.resolveServiceEnvironmentAndMounts(entry.value)
      services[entry.key] =
        services[entry.key].map { StackServiceMerger.mergeServices(base: $0, override: service) } ?? service
    }
    for section in Self.sections {
      for entry in root[section.kind + "s"].fields ?? [] {
        self[keyPath: section.entries][entry.key] = try resolver.resolveResourceNameAndPath(entry, in: section)
      }
    }
  }
}
