import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Runs shell commands for the benchmarks that measure a separate process.
enum ShellCommandRunner {
  /// The first line that a command prints; nil if it fails.
  static func firstOutputLine(of command: String) throws -> String? {
    let (reading, writing) = try ChildProcess.makePipe()
    defer { close(reading) }
    let child = try ChildProcess.spawn(
      "/bin/sh", commandLine: ["sh", "-c", command], fileDescriptors: [nil, writing, 2])
    close(writing)
    var (output, byte, status): ([UInt8], UInt8, Int32) = ([], 0, 0)
    while read(reading, &byte, 1) == 1 { output.append(byte) }
    waitpid(child, &status, 0)
    return status == 0 ? String(decoding: output.prefix { $0 != 0x0A }, as: UTF8.self) : nil
  }
}
