import DockerCLI

/// Warnings in the words of compose's logger, for standard error.
final class Notices {
  private let session: Session

  /// Whether they are told as docker-compose did: the word `WARNING` on a terminal, the bare text in a pipe.
  private let isLegacy: Bool

  init(_ session: Session, isLegacy: Bool = false) { (self.session, self.isLegacy) = (session, isLegacy) }

  /// Prints a warning.
  func warn(_ text: String) {
    if isLegacy { return session.warn((session.host.isTerminal(.error) ? "WARNING: " : "") + text) }
    session.logWarning(text)
  }
}
