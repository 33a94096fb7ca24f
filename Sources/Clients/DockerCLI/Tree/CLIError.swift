/// An error that ends a CLI command, with its message for standard error and its exit status.
package struct CLIError: Error, Sendable, Equatable {
  /// The message to print; nothing is printed if it is empty.
  package var message: String
  /// The exit status.
  package var status: Int32 = 1
  /// The HTTP status of the engine's response, if that caused the error.
  package var httpStatus: Int?

  package init(_ message: String, status: Int32 = 1, httpStatus: Int? = nil) {
    self.message = message
    self.status = status
    self.httpStatus = httpStatus
  }

  /// Whether the engine responded with 404 Not Found.
  package var isNotFound: Bool { httpStatus == 404 }
}

/// An error for an invalid flag value. It holds only the reason, which the CLI prints after `invalid argument "V" for
/// "--x" flag:`.
package struct FlagError: Error, Sendable, Equatable {
  package var reason: String
  package init(_ reason: String) { self.reason = reason }

  /// This error converted to a `CLIError`. The message is only the reason, without the `invalid argument` prefix.
  package var failure: CLIError { CLIError(reason) }
}

/// Collects the errors of a command that acts on several objects, to report them together, one per line.
package struct CLIErrorCollector {
  private(set) var all: [CLIError] = []

  package mutating func record(_ failure: CLIError) { all.append(failure) }

  /// Throws the recorded errors as one, with the first error's exit status. Does nothing if there are none.
  package func throwIfAny() throws(CLIError) {
    guard let first = all.first else { return }
    throw CLIError(all.map(\.message).joined(separator: "\n"), status: first.status)
  }
}
