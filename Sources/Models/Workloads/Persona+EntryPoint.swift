import SimBase

extension Persona {
  /// Describes an entrypoint script that prepends the image's main program if the container's command consists only of
  /// arguments. For example, `docker run redis --appendonly yes` starts `redis-server`.
  ///
  /// Source: the entry points of Docker's official images.
  public struct EntrypointScript: Equatable, Sendable {
    /// The program that the script prepends.
    public var program: String
    /// The first arguments that make the entrypoint script prepend the main program. Each is a subcommand such as
    /// `serve`, or a file suffix such as `.conf`. Options are not listed, because any argument that starts with `-` has
    /// the same effect.
    public var triggerArguments: [String]
    /// Whether the entrypoint script prepends the main program whenever the first argument is not itself a command. For
    /// example, the curl image turns `URL` into `curl URL`.
    public var acceptsAnyArgument: Bool

    public init(_ program: String, words: [String] = [], takesAnyWord: Bool = false) {
      self.program = program
      self.triggerArguments = words
      self.acceptsAnyArgument = takesAnyWord
    }
  }

  /// Returns the command line that actually runs: entrypoint wrapper scripts are removed, and the image's main program
  /// is prepended if the entrypoint script would prepend it.
  public func commandLineAfterEntrypoint(_ commandLine: [String]) -> [String] {
    var rest = commandLine[...]
    // A wrapper ends in `exec "$@"`. Without arguments, or with only options, it runs the image's main program.
    while rest.count > 1, let first = rest.first, wrappers.contains(first) {
      let next = rest[rest.startIndex + 1]
      if entryPoint == nil, next.hasPrefix("-"), next != "--" { break }
      rest.removeFirst()
    }
    guard let entryPoint, rest.count < commandLine.count, let first = rest.first,
      entryPointPrependsProgram(toArgument: first, entryPoint: entryPoint)
    else {
      return Array(rest)
    }
    return [entryPoint.program] + rest
  }

  /// Returns the image's entrypoint script that a shell's command names; nil for any other command.
  func entrypointScript(namedBy word: String) -> String? {
    wrappers.first { word == $0 || word == "/usr/local/bin/" + $0 }
  }

  private func entryPointPrependsProgram(toArgument argument: String, entryPoint: EntrypointScript) -> Bool {
    if argument.hasPrefix("-")
      || entryPoint.triggerArguments.contains(where: { $0 == argument || ($0.hasPrefix(".") && argument.hasSuffix($0)) }
      )
    {
      return true
    }
    let name = LocallyBuiltImage.baseName(argument)
    return entryPoint.acceptsAnyArgument && !hasTool(named: name) && !binaries.contains { $0.names.contains(name) }
  }
}
