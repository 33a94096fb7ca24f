import EngineTypes
import SimBase

/// `docker save`, `load` and `import`: write images to tar archives and read them back.
///
/// Source: docker/cli `cli/command/image` (`save.go`, `load.go`, `import.go`).
enum ImageArchiveCommands {
  static let save = CLICommand(
    use: "save [OPTIONS] IMAGE [IMAGE...]",
    short: "Save one or more images to a tar archive (streamed to STDOUT by default)",
    aliases: ["docker image save", "docker save"], arity: .atLeast(1),
    options: [
      CLIOption("output", "o", "Write to a file, instead of STDOUT"), makePlatformOption(verbInHelpText: "Save"),
    ],
    run: { (call: CommandInvocation) throws(CLIError) in
      try call.checkPlatformFlag(ofImages: call.arguments)
      let output = try TarOutputDestination(call, errorPrefix: "failed to save image", verb: "save")
      var query = URLQueryParameters()
      query.append("names", values: call.arguments)
      try output.writeStream(
        try call.session.daemonClient().openStream(method: "GET", path: "/images/get", query: query))
    })

  static let load = CLICommand(
    use: "load [OPTIONS]", short: "Load an image from a tar archive or STDIN",
    aliases: ["docker image load", "docker load"],
    options: [
      CLIOption("input", "i", "Read from tar archive file, instead of STDIN"),
      makePlatformOption(verbInHelpText: "Load"),
      CLIOption("quiet", "q", .bool, "Suppress the load output"),
    ], run: runLoad)

  static let `import` = CLICommand(
    use: "import [OPTIONS] file|URL|- [REPOSITORY[:TAG]]",
    short: "Import the contents from a tarball to create a filesystem image",
    aliases: ["docker image import", "docker import"], arity: .atLeast(1),
    options: [
      CLIOption("change", "c", .list, "Apply Dockerfile instruction to the created image"),
      CLIOption("message", "m", "Set commit message for imported image"),
      CLIOption("platform", nil, "Set platform if server is multi-platform capable"),
    ], run: runImport)

  private static func makePlatformOption(verbInHelpText verb: String) -> CLIOption {
    CLIOption(
      "platform", nil,
      "\(verb) only the given platform variant. Formatted as \"os[/arch[/variant]]\" (e.g., \"linux/amd64\")"
    )
  }

  private static func runLoad(_ call: CommandInvocation) throws(CLIError) {
    let session = call.session
    try call.checkPlatformFlagAgainstEngine()
    let path = call.flags.stringValue("input")
    if path.isEmpty, session.host.isTerminal(.input) {
      throw CLIError("requested load from stdin, but stdin is empty")
    }
    let isQuiet = call.flags.boolValue("quiet") || !session.host.isTerminal(.output)
    let bytes = path.isEmpty ? try session.host.readAllInput(as: .archive) : try readArchive(atPath: path, in: session)
    let answer = try session.daemonClient().openStream(
      method: "POST", path: "/images/load", query: ["quiet": isQuiet ? "1" : "0"], bytes: bytes,
      headers: [HTTPHeader("Content-Type", "application/x-tar")])
    var printer = ProgressPrinter(session: session)
    try printer.printJSONProgressStream(answer)
  }

  private static func runImport(_ call: CommandInvocation) throws(CLIError) {
    let session = call.session
    let source = call.arguments[0]
    var query: URLQueryParameters = ["fromSrc": source]
    var bytes: [UInt8] = []
    if source == "-" {
      bytes = try session.host.readAllInput(as: .archive)
    } else if !source.hasPrefix("http://"), !source.hasPrefix("https://") {
      bytes = try readArchive(atPath: source, in: session)
      query["fromSrc"] = "-"
    }
    if call.arguments.count > 1 {
      var reference = try ImageReference(argument: call.arguments[1])
      query["repo"] = reference.familiar
      reference = reference.withDefaultTag
    }
    for flag in ["message", "platform"] where call.flags.isSet(flag) { query[flag] = call.flags.stringValue(flag) }
    query.append("changes", values: call.flags.allValues("change"))
    let answer = try session.daemonClient().openStream(
      method: "POST", path: "/images/create", query: query, bytes: bytes)
    var printer = ProgressPrinter(session: session)
    try printer.printJSONProgressStream(answer)
  }

  private static func readArchive(atPath path: String, in session: CLISession) throws(CLIError) -> [UInt8] {
    do throws(HostFileError) {
      return try session.host.readFile(session.host.absolutePath(path))
    } catch {
      throw CLIError("open \(path): \(error.reason)")
    }
  }
}
