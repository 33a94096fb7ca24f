import SimBase

extension RealEngineError {
  /// A registry's 429 reaches a client only in words: those of the classic store, of containerd, or of Docker Hub.
  ///
  /// Source: measured, Docker 28.5; moby/moby `daemon/containerd` (`translateRegistryError`).
  private static let rateLimitPhrases: [String] = ["toomanyrequests", "429 Too Many Requests", "pull rate limit"]

  /// Makes the error of a failed pull or build from the engine's message, which a rate limit's remedy follows.
  init(ofPullOrBuild message: String, status: Int? = nil) {
    self.init(Self.rateLimitAdvice(after: message).map { "\(message) (\($0))" } ?? message, status: status)
  }

  /// Returns the remedy if the message is that of a registry's 429.
  static func rateLimitAdvice(after message: String) -> String? {
    guard rateLimitPhrases.contains(where: message.includes) else { return nil }
    return "the registry limits pulls: run `docker login` on your computer, outside the lab, or try again later"
  }
}
