import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Runs one of swarmlab's hidden commands on a lab, in a child process.
package enum HelperCommand {
  /// Blocks until the command has ended. Returns its error message, or nil if it has succeeded.
  package static func runReturningFailure(_ arguments: [String]) throws(LabError) -> String? {
    let (reading, writing) = try ChildProcess.makePipe()
    defer { close(reading) }
    let child: pid_t
    do {
      defer { close(writing) }
      child = try ChildProcess.spawn(
        CurrentProcess.executable, commandLine: ["swarmlab"] + arguments, fileDescriptors: [nil, nil, writing])
    }
    var output: [UInt8] = []
    while let more = try? Files.readChunk(fromDescriptor: reading), !more.isEmpty { output += more }
    // A class's server leaves reaping to the system, so the output decides if no status is available.
    var status: Int32 = output.isEmpty ? 0 : 1
    while waitpid(child, &status, 0) < 0 && errno == EINTR {}
    if status == 0 { return nil }
    let message = String(decoding: output, as: UTF8.self).trimmingPrefix("swarmlab: ").trimmed()
    return message.isEmpty ? "`swarmlab \(arguments[0])` was killed. Try again." : message
  }
}
