import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

extension CommandLineIO {
  /// Prints text on standard output. On a terminal, an instant such as `80.443646340 s` becomes `1m20.443s`.
  ///
  /// When output is not a terminal, instants stay exact, so that scripts can pass them to `clock rewind --to` or
  /// `fork --at`.
  static func printWithReadableVirtualTimes(_ text: String) {
    write(isatty(STDOUT_FILENO) == 1 ? formatVirtualTimes(in: text) : text)
  }

  static func formatVirtualTimes(in text: String) -> String {
    text.replacing(/\b(\d+)\.(\d{3})\d{6} s\b/.wordBoundaryKind(.simple)) { match in
      (Duration.seconds(Int64(match.1) ?? 0) + .milliseconds(Int64(match.2) ?? 0)).description
    }
  }
}
