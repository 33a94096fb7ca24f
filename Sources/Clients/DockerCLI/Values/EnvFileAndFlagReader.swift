import EngineTypes
import SimBase

/// Reads a container's environment variables from `--env-file` and `--env`.
///
/// Source: docker/cli `opts/env.go`, `pkg/kvfile/kvfile.go`, `opts/parse.go`.
package enum EnvFileAndFlagReader {
  /// Returns the variables from the files and then from the flags, in order. A name without a value takes its value
  /// from the CLI's own environment.
  package static func collectVariables(files: [String], flags: [String], in host: any CLIHost) throws(CLIError)
    -> [String]
  {
    var result: [String] = []
    for path in files { result += try readEnvFile(path, in: host) }
    for text in flags {
      if text.contains("=") {
        result.append(text)
      } else {
        result.append(host.environmentVariable(text).map { text + "=" + $0 } ?? text)
      }
    }
    return result
  }

  /// Reads a file of `K=V` lines and `#` comments. If `inherits` is true, a line with only `K` takes its value from the
  /// CLI's own environment. Label files pass false.
  package static func readEnvFile(_ path: String, in host: any CLIHost, inheritsMissingValues inherits: Bool = true)
    throws(CLIError)
    -> [String]
  {
    func invalidFileError(_ reason: String) -> CLIError { CLIError("invalid env file (\(path)): \(reason)") }
    if host.isFolder(host.absolutePath(path)) { throw invalidFileError("read \(path): is a directory") }
    let bytes = try host.readFileOrThrowCLIError(at: path)
    for (index, line) in bytes.split(separator: 0x0A, omittingEmptySubsequences: false).enumerated() {
      if String(validating: line, as: UTF8.self) != nil { continue }
      let shown: ArraySlice<UInt8> = line.last == 0x0D ? line.dropLast() : line
      throw invalidFileError(
        "invalid utf8 bytes at line \(index + 1): [\(shown.map { String($0) }.joined(separator: " "))]")
    }
    var result: [String] = []
    for line in String(configFile: bytes).textLines {
      let text = String(line.drop { $0.isWhitespace })
      if text.isEmpty || text.hasPrefix("#") { continue }
      let name = text.splitOnce("=")?.before ?? text
      if name.isEmpty { throw invalidFileError("no variable name on line '\(text)'") }
      if name.contains(" ") || name.contains("\t") { throw invalidFileError("variable '\(name)' contains whitespaces") }
      if name != text {
        result.append(text)
      } else if inherits, let own = host.environmentVariable(name) {
        result.append(name + "=" + own)
      }
    }
    return result
  }
}

/// Returns capability names in the kernel's spelling, sorted and unique: `net_admin` becomes `CAP_NET_ADMIN`.
///
/// Source: docker/cli `opts/capabilities.go`.
package func normalizedCapabilities(_ names: [String]) -> [String] {
  let full = names.map { name in
    let upper = name.trimmed().uppercased()
    return upper == "ALL" || upper == "RESET" || upper.hasPrefix("CAP_") ? upper : "CAP_" + upper
  }
  return Set(full).sorted()
}

/// Returns the capabilities that are effectively added and dropped. A list that contains `ALL` is reduced to `ALL`, and
/// a capability in both lists counts as added.
package func effectiveCapabilities(add: [String], drop: [String]) -> (add: [String], drop: [String]) {
  var adds = normalizedCapabilities(add)
  var drops = normalizedCapabilities(drop)
  if drops.contains("ALL") { drops = ["ALL"] }
  if adds.contains("ALL") {
    adds = ["ALL"]
    if drops == ["ALL"] { drops = [] }
  }
  drops.removeAll { adds.contains($0) && $0 != "ALL" }
  return (adds, drops)
}
