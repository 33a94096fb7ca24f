import EngineTypes

/// `docker export`: writes a container's file system as a tar archive.
///
/// Source: docker/cli `cli/command/container/export.go`.
package enum ContainerExportCommand {
  package static let command = CLICommand(
    use: "export [OPTIONS] CONTAINER", short: "Export a container's filesystem as a tar archive",
    aliases: ["docker container export", "docker export"], arity: .exactly(1),
    options: [CLIOption("output", "o", "Write to a file, instead of STDOUT")],
    run: { (call: CommandInvocation) throws(CLIError) in
      let output = try TarOutputDestination(call, errorPrefix: "failed to export container", verb: "export")
      let stream = try call.session.daemonClient().openStream(
        method: "GET", path: "/containers/\(pathEscaped(call.arguments[0]))/export")
      try output.writeStream(stream)
    })
}

/// The destination of a tar archive: a file, or standard output if that is not a terminal.
struct TarOutputDestination {
  private let session: CLISession
  private let path: String
  private let refusal: String

  /// Creates the destination from the `--output` flag.
  ///
  /// Throws if the archive would be written to a terminal, with the message "cowardly refusing to `verb` to a
  /// terminal". Also throws if the output file's directory does not exist, with a message that begins with
  /// `errorPrefix`.
  init(_ invocation: CommandInvocation, errorPrefix refusal: String, verb: String) throws(CLIError) {
    session = invocation.session
    path = invocation.flags.stringValue("output")
    self.refusal = refusal
    if path.isEmpty {
      if session.host.isTerminal(.output) {
        throw CLIError("cowardly refusing to \(verb) to a terminal. Use the -o flag or redirect")
      }
      return
    }
    let folder = parentFolder(path)
    if !session.host.fileExists(session.host.absolutePath(folder)) {
      throw CLIError("\(refusal): invalid output path: stat \(folder): no such file or directory")
    }
  }

  /// Writes the whole stream to the destination.
  func writeStream(_ stream: any EngineStream) throws(CLIError) {
    defer { stream.close() }
    var bytes: [UInt8] = []
    while let more = stream.read() {
      if path.isEmpty { session.host.write(more, to: .output) } else { bytes += more }
    }
    if path.isEmpty { return }
    do throws(HostFileError) {
      try session.host.replaceFile(session.host.resolvingSymlinks(session.host.absolutePath(path)), contents: bytes)
    } catch {
      throw CLIError("\(refusal): open \(path): \(error.reason)")
    }
  }
}

/// Returns the parent directory of a path, as Go's `filepath.Dir` does.
package func parentFolder(_ path: String) -> String {
  guard let slash = path.lastIndex(of: "/") else { return "." }
  return slash == path.startIndex ? "/" : String(path[..<slash])
}
