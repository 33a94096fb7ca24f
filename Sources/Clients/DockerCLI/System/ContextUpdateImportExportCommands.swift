import Archives
import EngineTypes
import SimBase

/// `docker context update`, `export` and `import`: change a context, or move it as a tar archive.
///
/// Source: docker/cli `cli/command/context` (`update.go`, `export.go`, `import.go`), `cli/context/store/store.go`.
enum ContextUpdateImportExportCommands {
  static let update = CLICommand(
    use: "update [OPTIONS] CONTEXT", short: "Update a context",
    long: ContextCommands.longHelp(summary: "Update a context", subcommand: "update"), arity: .exactly(1),
    options: [
      CLIOption("description", nil, "Description of the context"),
      CLIOption("docker", nil, .pairs, shows: "[]", "set the docker endpoint"),
    ], run: runUpdate)

  static let export = CLICommand(
    use: "export [OPTIONS] CONTEXT [FILE|-]",
    short: "Export a context to a tar archive FILE or a tar stream on STDOUT.", arity: .between(1, 2), run: runExport)

  static let `import` = CLICommand(
    use: "import CONTEXT FILE|-", short: "Import a context from a tar or zip file", arity: .exactly(2), run: runImport)

  private static func runUpdate(_ call: CommandInvocation) throws(CLIError) {
    let session = call.session
    let name = call.arguments[0]
    try ContextCommands.validateContextName(name)
    var record = try ContextCommands.loadExistingContext(named: name, in: session)
    if call.flags.isSet("docker") {
      let endpoints = ContextCommands.makeContextMetadata(of: name, host: ContextCommands.engineAddress(of: call))[
        "Endpoints"]
      record[field: "Endpoints"]?[field: "docker"] = endpoints["docker"]
    }
    try ContextCommands.writeContextMetadata(
      record, as: name, description: call.flags.stringValue("description"), in: session)
    session.print(name)
    session.printError("Successfully updated context \(name.goQuoted)")
  }

  private static func runExport(_ call: CommandInvocation) throws(CLIError) {
    let session = call.session
    let name = call.arguments[0]
    if name != "default" { try ContextCommands.validateContextName(name) }
    let target = call.arguments.count > 1 ? call.arguments[1] : name + ".dockercontext"
    let record =
      name == "default"
      ? ContextCommands.makeContextMetadata(of: "default", host: session.defaultAddress)
      : try ContextCommands.loadExistingContext(named: name, in: session)
    var archive = TarArchive()
    archive.add(.init(path: "meta.json", kind: .file(Array(record.text.utf8)), mode: 0o644))
    archive.add(.init(path: "tls", kind: .directory, mode: 0o700))
    if target == "-" {
      if session.host.isTerminal(.output) {
        throw CLIError("cowardly refusing to export to a terminal, specify a file path")
      }
      return session.host.write(archive.bytes, to: .output)
    }
    let path = session.host.absolutePath(target)
    if session.host.fileExists(path) { throw CLIError("open \(target): file exists") }
    do throws(HostFileError) {
      try session.host.replaceFile(path, contents: archive.bytes)
    } catch {
      throw CLIError("open \(target): \(error.reason)")
    }
    session.printError("Written file \(target.goQuoted)")
  }

  private static func runImport(_ call: CommandInvocation) throws(CLIError) {
    let session = call.session
    let name = call.arguments[0]
    let source = call.arguments[1]
    try ContextCommands.checkNameIsAvailable(name, in: session)
    let bytes =
      source == "-"
      ? try session.host.readAllInput(as: .data) : try session.host.readFileOrThrowCLIError(at: source, as: .data)
    guard let archive = TarArchive(bytes) else { throw CLIError("unexpected context file") }
    var record: JSON?
    for item in archive.items where item.path == "/meta.json" {
      if case .file(let text) = item.kind { record = try? JSON.parse(text) }
    }
    guard let record, record.fields != nil else { throw CLIError("invalid context: no metadata found") }
    try ContextCommands.writeContextMetadata(record, as: name, in: session)
    session.print(name)
    session.printError("Successfully imported context \(name.goQuoted)")
  }
}
