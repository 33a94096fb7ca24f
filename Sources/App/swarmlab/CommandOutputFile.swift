import OSSupport

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// An output file that a command writes for the user. Unlike a lab's internal files (`Files.write`), it is written in
/// place, without a temporary file.
struct CommandOutputFile {
  let path: String

  /// Whether the path leads to a pipe, a device or a socket.
  var isSpecial: Bool { FileIdentity(at: path) != nil && !Files.isRegularFile(path) && !Files.isFolder(path) }

  /// Whether the path is a pipe, a device, a socket or a standard stream, and not a separate regular file.
  var isStream: Bool { isSpecial || standardStream != nil }

  /// The file descriptor of standard output or standard error, if the path refers to that stream; otherwise nil.
  private var standardStream: Int32? {
    guard let identity = FileIdentity(at: path) else { return nil }
    return [STDOUT_FILENO, STDERR_FILENO].first { FileIdentity(of: $0) == identity }
  }

  /// Writes the bytes as a shell's `>` redirection does, following symbolic links and writing into pipes. A new file
  /// gets its permissions from the umask.
  func write(_ bytes: [UInt8]) throws(OutputFileError) {
    // Opening it again would truncate what has been printed there.
    if let stream = standardStream {
      if !Files.tryWriteAll(toDescriptor: stream, bytes: bytes) { throw lastError }
      return
    }
    try writeAndClose(openFileDescriptor(extraFlags: O_TRUNC), bytes)
  }

  /// Creates a file that must not exist yet. If writing fails, the partial file is removed.
  func create(with bytes: [UInt8]) throws(OutputFileError) {
    let file = try openFileDescriptor(extraFlags: O_EXCL)
    do { try writeAndClose(file, bytes) } catch {
      unlink(path)
      throw error
    }
  }

  private func openFileDescriptor(extraFlags flag: Int32) throws(OutputFileError) -> Int32 {
    let file = open(path, O_WRONLY | O_CREAT | O_CLOEXEC | O_NOCTTY | flag, 0o666)
    if file < 0 { throw lastError }
    return file
  }

  private func writeAndClose(_ file: Int32, _ bytes: [UInt8]) throws(OutputFileError) {
    guard Files.tryWriteAll(toDescriptor: file, bytes: bytes) else {
      let error = lastError
      close(file)
      throw error
    }
    // A network file system may report a full disk only now.
    if close(file) != 0 { throw lastError }
  }

  private var lastError: OutputFileError { OutputFileError(code: errno, path: path) }
}

/// An error in writing a command's output file, with the path and the `errno` value.
struct OutputFileError: Error, CustomStringConvertible {
  let code: Int32
  let path: String

  var reason: String { LabError.systemMessage(of: code) }
  var description: String { "cannot write \(path): \(reason). Name another file, or fix the cause and try again." }
}
