#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

extension ChildProcess {
  /// Runs a program from the PATH without input, until it ends. Returns its standard output, or its standard error if it fails.
  package static func run(_ commandLine: [String]) throws(LabError) -> (hasSucceeded: Bool, output: [UInt8]) {
    let (socket, errors, child) = try spawnConnectedToSocket(commandLine: commandLine)
    defer { for file in [socket, errors] { close(file) } }
    shutdown(socket, Int32(SHUT_WR))
    var outputs: [[UInt8]] = [[], []]
    var open = [socket, errors].map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
    while open.contains(where: { $0.fd >= 0 }), poll(&open, 2, -1) >= 0 || errno == EINTR {
      for index in open.indices where open[index].revents != 0 {
        let more = (try? Files.readChunk(fromDescriptor: open[index].fd)) ?? []
        outputs[index] += more
        if more.isEmpty { open[index].fd = -1 }
      }
    }
    var status: Int32 = -1
    while waitpid(child, &status, 0) < 0 && errno == EINTR {}
    return (status == 0, outputs[status == 0 ? 0 : 1])
  }

  /// Runs a program from the PATH with a short input, and returns its standard output. Returns nil if the program is
  /// silent for too long or prints more than a mebibyte.
  package static func output(of commandLine: [String], input: String, timeoutSeconds: Int32) -> [UInt8]? {
    guard let (socket, errors, child) = try? spawnConnectedToSocket(commandLine: commandLine) else { return nil }
    defer {
      killAndReap(child)
      close(socket)
      close(errors)
    }
    // A program may answer and exit without reading its input, which fails this write and the last read.
    _ = send(socket, input, input.utf8.count, Int32(MSG_NOSIGNAL))
    shutdown(socket, Int32(SHUT_WR))
    var output: [UInt8] = []
    var readable = pollfd(fd: socket, events: Int16(POLLIN), revents: 0)
    while output.count <= 1 << 20, poll(&readable, 1, timeoutSeconds * 1_000) > 0 {
      guard let more = try? Files.readChunk(fromDescriptor: socket), !more.isEmpty else { return output }
      output += more
    }
    return nil
  }
}
