import EngineTypes
import SimBase

/// The variables that `--env-file` and `--env` give a container.
///
/// Source: docker/cli `opts/env.go`, `pkg/kvfile/kvfile.go`, `opts/parse.go`.
package enum Environment {
  /// Files first, then flags, each in the order given; a name without a value takes the caller's.
  package static func variables(files: [String], flags: [String], in host: any CLIHost) throws(Failure) -> [String] {
    var result: [String] = []
    for path in files { result += try read(path, in: host) }
    for text in flags {
      if text.contains("=") {
        result.append(text)
      } else {
        result.append(host.environment(text).map { text + "=" + $0 } ?? text)
      }
    }
    return result
  }

  /// The lines of a file: `K=V`, or `K` for the caller's own value, which labels do not inherit; `#` begins a comment.
  package static func read(_ path: String, in host: any CLIHost, inherits: Bool = true) throws(Failure) -> [String] {
    func refusal(_ reason: String) -> Failure { Failure("invalid env file (\(path)): \(reason)") }
    if host.isFolder(host.absolute(path)) { throw refusal("read \(path): is a directory") }
    let bytes = try host.contents(of: path)
    let saved = SavedText(bytes)
    if let number = saved.encoding.isUTF16 ? 1 : saved.firstGuessedLine {
      let line =
        saved.encoding.isUTF16 ? Array(bytes.prefix { $0 != UInt8(ascii: "\n") }) : saved.lines[number - 1].bytes
      throw refusal("invalid utf8 bytes at line \(number): [\(line.map { String($0) }.joined(separator: " "))]")
    }
    var result: [String] = []
    for line in saved.lines {
      let text = String(line.text.drop { $0.isWhitespace })
      if text.isEmpty || text.hasPrefix("#") { continue }
      let name = text.cut("=")?.before ?? text
      if name.isEmpty { throw refusal("no variable name on line '\(text)'") }
      if name.contains(" ") || name.contains("\t") { throw refusal("variable '\(name)' contains whitespaces") }
      if name != text {
        result.append(text)
      } else if inherits, let own = host.environment(name) {
        result.append(name + "=" + own)
      }
    }
    return result
  }
}

/// Capabilities in the kernel's spelling, sorted, each once: `net_admin` is `CAP_NET_ADMIN`.
///
/// Source: docker/cli `opts/capabilities.go`.
package func normalizedCapabilities(_ names: [String]) -> [String] {
  let full = names.map { name in
    let upper = name.trimmed().uppercased()
    return upper == "ALL" || upper == "RESET" || upper.hasPrefix("CAP_") ? upper : "CAP_" + upper
  }
  return Set(full).sorted()
}

/// What is added and what is dropped once both lists are settled: `ALL` swallows the rest, an added one is not dropped.
package func settledCapabilities(add: [String], drop: [String]) -> (add: [String], drop: [String]) {
  var (adds, drops) = (normalizedCapabilities(add), normalizedCapabilities(drop))
  if drops.contains("ALL") { drops = ["ALL"] }
  if adds.contains("ALL") {
    adds = ["ALL"]
    if drops == ["ALL"] { drops = [] }
  }
  drops.removeAll { adds.contains($0) && $0 != "ALL" }
  return (adds, drops)
}
