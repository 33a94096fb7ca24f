import EngineTypes
import SimBase

/// `docker run` and `docker create`: create a container, pulling its image if it is missing.
///
/// Source: docker/cli `cli/command/container/run.go`, `create.go`.
enum ContainerRunCommand {
  private static let help = CLIOption("help", nil, .bool, "Print usage")

  static let run = CLICommand(
    use: "run [OPTIONS] IMAGE [COMMAND] [ARG...]", short: "Create and run a new container from an image",
    aliases: ["docker container run", "docker run"], arity: .atLeast(1),
    options: ContainerRunFlags.shared + ContainerRunFlags.run + [help], endsFlagsAtArgument: true,
    run: { (call: CommandInvocation) throws(CLIError) in
      do throws(CLIError) { try createAndStartContainer(call) } catch {
        throw addingUsageHint(to: error, invocation: call)
      }
    })

  static let create = CLICommand(
    use: "create [OPTIONS] IMAGE [COMMAND] [ARG...]", short: "Create a new container",
    aliases: ["docker container create", "docker create"], arity: .atLeast(1),
    options: ContainerRunFlags.shared + ContainerRunFlags.create + [help], endsFlagsAtArgument: true,
    run: { (call: CommandInvocation) throws(CLIError) in
      do throws(CLIError) {
        call.session.print(try createContainerReturningID(call, attachesStreams: true))
      } catch {
        // Flag errors get the `docker:` prefix and a usage hint; engine errors are printed unchanged.
        throw error.status == 125 ? addingUsageHint(to: error, invocation: call) : error
      }
    })

  private static let notTerminal = CLIError("the input device is not a TTY")
  private static let attachDetachConflict = CLIError("conflicting options: cannot specify both --attach and --detach")

  /// Adds the `docker:` prefix and a usage hint to an error that occurred before the container's process started.
  ///
  /// The exit status is 127 if the command is missing, 126 if it cannot be executed, and otherwise 125.
  private static func addingUsageHint(to failure: CLIError, invocation: CommandInvocation) -> CLIError {
    if failure.message.isEmpty || failure == notTerminal || failure == attachDetachConflict { return failure }
    let text = failure.message
    let isOfFlags = failure.status == 125
    var status: Int32 = 125
    if isOfFlags {
      // Flag errors occur before the container exists, and keep status 125.
    } else if text.includes("executable file not found") || text.includes("no such file or directory")
      || text.includes("system cannot find the file specified")
    {
      status = 127
    } else if text.includes("permission denied") || text.includes("is a directory") {
      status = 126
    }
    return CLIError("docker: \(text)\n\nRun '\(invocation.path) --help' for more information", status: status)
  }

  private static func createAndStartContainer(_ invocation: CommandInvocation) throws(CLIError) {
    let flags = invocation.flags
    let session = invocation.session
    let isDetached = flags.boolValue("detach")
    if isDetached, !flags.allValues("attach").isEmpty {
      throw attachDetachConflict
    }
    if flags.boolValue("interactive"), flags.boolValue("tty"), !isDetached, !session.host.isTerminal(.input) {
      throw notTerminal
    }
    let id = try createContainerReturningID(invocation, attachesStreams: !isDetached)
    let condition = flags.boolValue("rm") ? "removed" : "next-exit"
    let engine = session.daemonClient()
    if isDetached {
      let wait = try engine.openStream(method: "POST", path: "/containers/\(id)/wait", query: ["condition": condition])
      defer { wait.close() }
      // The ID is printed whether or not the start succeeds.
      session.print(id)
      try engine.post("/containers/\(id)/start")
      return
    }
    let chosen = flags.allValues("attach").map { $0.lowercased() }
    var attachment = ContainerStreamAttacher(
      id: id, hasInput: flags.boolValue("interactive"), hasOutput: chosen.isEmpty || chosen.contains("stdout"),
      hasErrors: chosen.isEmpty || chosen.contains("stderr"), isTerminal: flags.boolValue("tty"))
    attachment.forwardsInterrupt = flags.boolValue("sig-proxy")
    let status = try attachment.attachAndRunReturningExitStatus(waitCondition: condition, in: session) {
      () throws(CLIError) in
      try engine.post("/containers/\(id)/start")
    }
    if status != 0 { throw CLIError("", status: status) }
  }

  /// Creates the container and returns its ID.
  private static func createContainerReturningID(_ invocation: CommandInvocation, attachesStreams isAttached: Bool)
    throws(CLIError)
    -> String
  {
    let flags = invocation.flags
    let session = invocation.session
    let image = invocation.arguments[0]
    let request = ContainerCreateRequestBuilder(
      flags: flags, host: session.host, image: image, command: Array(invocation.arguments.dropFirst()),
      isAttached: isAttached)
    let body: JSON
    do throws(CLIError) { body = try request.makeRequestBody() } catch { throw CLIError(error.message, status: 125) }
    let idFile = flags.stringValue("cidfile")
    if !idFile.isEmpty, session.host.fileExists(session.host.absolutePath(idFile)) {
      throw CLIError(
        "container ID file found, make sure the other container isn't running or delete \(idFile)")
    }
    var query = URLQueryParameters()
    if flags.isSet("name") { query["name"] = flags.stringValue("name") }
    if flags.isSet("platform") {
      query["platform"] = flags.stringValue("platform")
      try checkPlatform(flags.stringValue("platform"))
    }
    try checkPullPolicy(flags)
    let policy = flags.stringValue("pull")
    if policy == "always" { try pullImage(image, invocation: invocation) }
    let answer: JSON
    do throws(CLIError) {
      answer = try session.daemonClient().post("/containers/create", query: query, body: body)
    } catch {
      // Any 404 is assumed to mean that the image is missing.
      guard error.isNotFound, policy == "missing" else { throw error }
      if !flags.boolValue("quiet") {
        var reference = try? ImageReference(image)
        reference = reference?.withDefaultTag
        session.printError("Unable to find image '\(reference?.familiar ?? image)' locally")
      }
      try pullImage(image, invocation: invocation)
      answer = try session.daemonClient().post("/containers/create", query: query, body: body)
    }
    for warning in answer["Warnings"].array ?? [] { session.printError("WARNING: \(warning.string ?? "")") }
    let id = answer["Id"].string ?? ""
    if !idFile.isEmpty {
      do throws(HostFileError) {
        try session.host.writeFile(session.host.absolutePath(idFile), contents: Array(id.utf8))
      } catch {
        throw CLIError("failed to create the container ID file: open \(idFile): \(error.reason)")
      }
    }
    return id
  }

  /// Checks that a platform without a slash names a known operating system or architecture.
  ///
  /// Source: containerd/platforms `platforms.go` (`Parse`), `database.go`.
  private static func checkPlatform(_ text: String) throws(CLIError) {
    let known = [
      "aix", "android", "darwin", "dragonfly", "freebsd", "hurd", "illumos", "ios", "js", "linux", "nacl", "netbsd",
      "openbsd", "plan9", "solaris", "windows", "zos", "386", "amd64", "arm", "arm64", "loong64", "mips", "mips64",
      "mips64le", "mipsle", "ppc", "ppc64", "ppc64le", "riscv", "riscv64", "s390", "s390x", "sparc", "sparc64", "wasm",
      "x86_64", "x86-64", "aarch64", "armhf", "armel", "i386", "macos",
    ]
    if text.isEmpty || text.includes("/") || known.contains(text.lowercased()) { return }
    throw CLIError(
      "error parsing specified platform: \(text.goQuoted): unknown operating system or architecture: invalid argument")
  }

  private static func checkPullPolicy(_ flags: ParsedFlags) throws(CLIError) {
    let policy = flags.stringValue("pull")
    if ["always", "missing", "never", ""].contains(policy) { return }
    throw CLIError(
      "invalid pull option: '\(policy)': must be one of \"always\", \"missing\" or \"never\"", status: 125)
  }

  private static func pullImage(_ image: String, invocation: CommandInvocation) throws(CLIError) {
    var reference = try ImageReference(argument: image)
    reference = reference.withDefaultTag
    try ImagePullCommand.pullImage(
      reference, platform: invocation.flags.stringValue("platform"), in: invocation.session, to: .error,
      isQuiet: invocation.flags.boolValue("quiet"))
  }
}
