import SimBase

/// An output stream of a shell.
public enum ShellOutputStream: Sendable, Hashable {
  /// Standard output.
  case output
  /// Standard error.
  case error
}

/// Identifies an external program: one that the shell asks its container or node to run. IDs are never reused.
public struct ExternalProcessID: Hashable, Comparable, Sendable {
  /// The sequence number of the program within its shell.
  public let number: Int

  /// Orders IDs by the order in which their programs were started.
  public static func < (a: ExternalProcessID, b: ExternalProcessID) -> Bool { a.number < b.number }
}

/// A command that is not a builtin or an applet. The shell's container or node runs it, or reports it as not found.
public struct ExternalCommand: Sendable, Equatable {
  /// The program's name and arguments.
  public var arguments: [String]
  /// The program's environment variables.
  public var environment: SortedMap<String, String>
  /// The program's working directory.
  public var directory: String
  /// Whether this is the last command that the shell will run, as at the end of an entrypoint script or a background
  /// job.
  public var isLast: Bool
  /// Whether the script reads the program's output, or branches on its status with `if` or `!`.
  public var isResultExamined = false
  /// Whether the program is part of the condition of a `while` or `until` loop.
  public var isInLoopCondition = false

  public init(
    arguments: [String], environment: SortedMap<String, String> = [:], directory: String = "/", isLast: Bool = false
  ) {
    self.arguments = arguments
    self.environment = environment
    self.directory = directory
    self.isLast = isLast
  }
}

/// An event that a shell receives from its host, which is the container or node that it runs in.
public enum ShellInput: Sendable {
  /// Starts the shell.
  case start
  /// The shell's `nextDeadline` has been reached.
  case wake
  /// Bytes arrived on the shell's standard input.
  case bytes([UInt8])
  /// The shell's standard input was closed.
  case endOfInput
  /// The shell received a signal with this number, such as 15 for SIGTERM.
  case signal(Int)
  /// An external program wrote output.
  case wrote(ExternalProcessID, ShellOutputStream, [UInt8])
  /// An external program wants to read standard input. Input is sent only on request, because most programs never read
  /// it and unread input must remain for the shell's next command.
  case wantsInput(ExternalProcessID)
  /// An external program has stopped reading its standard input. Processes that write to its pipe block until the
  /// program sends `wantsInput` again.
  case pausesInput(ExternalProcessID)
  /// An external program exited with this status.
  case ended(ExternalProcessID, status: Int)
  /// The host has no program with the requested name.
  case notFound(ExternalProcessID)
  /// The container or node has run out of memory, and this shell uses the most. The shell must respond by killing its
  /// largest process.
  case outOfMemory
}

/// An action that a shell asks its host, which is the container or node that it runs in, to perform.
public enum ShellAction: Sendable, Equatable {
  /// Writes bytes to the shell's standard output or standard error.
  case write(ShellOutputStream, [UInt8])
  /// Runs an external program. Its output and exit status come back as `ShellInput`.
  case run(ExternalProcessID, ExternalCommand)
  /// Sends standard input to a program that asked for it.
  case feed(ExternalProcessID, [UInt8])
  /// Closes the standard input of a program that asked for input.
  case endFeed(ExternalProcessID)
  /// Sends a signal to an external program.
  case signal(ExternalProcessID, Int)
  /// A command has failed on something that the real image has and the lab lacks. The script may hide the message.
  case notModelled(String, isInLoopCondition: Bool)
  /// A command has failed for lack of the file at this path, or has only asked whether it exists.
  case missedFile(String, isTested: Bool)
  /// The shell has ended with this status. Commands that it left in the background may still run.
  case exit(Int)
}
