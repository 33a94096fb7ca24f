import DockerCLI
import SimBase

/// Parses flags as Go's `flag` package does: one or two dashes are equivalent, and the first non-flag argument ends
/// the flags.
///
/// Source: Go `flag/flag.go` (`parseOne`); codegangsta/cli `command.go` (`Run`), `flag.go` (`normalizeFlags`).
struct GoStyleFlagParser {
  /// An invalid command line. The help is shown together with the reason.
  struct UsageError: Error {
    var reason: String
    /// Whether the user gave one flag under two names, such as its short and its long name. If so, the help is preceded
    /// by the error's reason instead of `Incorrect Usage.`.
    var isDuplicateFlag = false
  }

  let flags: [MachineFlagDefinition]
  let environment: (String) -> String?

  /// Parses the leading flags and returns them with the remaining arguments.
  func parse(_ commandLine: [String]) throws(UsageError) -> (flags: ParsedMachineFlags, rest: [String]) {
    var values = ParsedMachineFlags(flags, environment: environment)
    var rest = commandLine[...]
    var seen = SortedMap<String, String>()
    while let word = rest.first, word.hasPrefix("-"), word != "-" {
      rest.removeFirst()
      if word == "--" { break }
      let bare = word.dropFirst(word.hasPrefix("--") ? 2 : 1)
      if bare.isEmpty || bare.hasPrefix("-") || bare.hasPrefix("=") {
        throw UsageError(reason: "bad flag syntax: \(word)")
      }
      let parts = String(bare).splitOnce("=")
      let name = parts?.before ?? String(bare)
      guard let flag = flags.first(where: { $0.names.contains(name) }) else {
        throw UsageError(reason: "flag provided but not defined: -\(name)")
      }
      if let other = seen[flag.name], other != name {
        let order = flag.names.filter { $0 == other || $0 == name }
        throw UsageError(
          reason: "Cannot use two forms of the same flag: \(order[1]) \(order[0])", isDuplicateFlag: true)
      }
      seen[flag.name] = name
      values.set(
        flag, to: try parseValue(of: flag, typedName: name, inlineValue: parts?.after, remainingArguments: &rest))
    }
    return (values, Array(rest))
  }

  /// Parses flags that may follow positional arguments, by moving those arguments after the flags.
  func parseInterspersed(_ commandLine: [String]) throws(UsageError) -> (flags: ParsedMachineFlags, rest: [String]) {
    let end = commandLine.firstIndex(of: "--") ?? commandLine.endIndex
    guard let first = commandLine[..<end].firstIndex(where: { $0.hasPrefix("-") }) else {
      return try parse(commandLine)
    }
    return try parse(Array(commandLine[first..<end]) + commandLine[..<first] + commandLine[end...])
  }

  private func parseValue(
    of flag: MachineFlagDefinition, typedName name: String, inlineValue written: String?,
    remainingArguments rest: inout ArraySlice<String>
  ) throws(UsageError) -> String {
    if flag.kind == .bool {
      guard let written else { return "true" }
      if let value = try? parseGoBool(written) { return String(value) }
      throw UsageError(reason: "invalid boolean value \(written.goQuoted) for -\(name): parse error")
    }
    guard let value = written ?? rest.popFirst() else { throw UsageError(reason: "flag needs an argument: -\(name)") }
    if flag.kind == .int, Int(value) == nil {
      throw UsageError(reason: "invalid value \(value.goQuoted) for flag -\(name): parse error")
    }
    return value
  }
}
