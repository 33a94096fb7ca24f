import DockerCLI

/// Prints warnings to standard error in the format of Compose's logger.
final class WarningPrinter {
  private let session: CLISession

  /// Whether to use docker-compose 1.29's format: a `WARNING: ` prefix on a terminal, and no prefix in a pipe.
  private let isLegacy: Bool

  init(_ session: CLISession, isLegacy: Bool = false) {
    self.session = session
    self.isLegacy = isLegacy
  }

  func warn(_ text: String) {
    if isLegacy { return session.printError((session.host.isTerminal(.error) ? "WARNING: " : "") + text) }
    session.logWarning(text)
  }
}
