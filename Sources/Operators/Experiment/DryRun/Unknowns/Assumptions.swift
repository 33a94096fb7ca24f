import Applications
import DockerCLI
import ExperimentPlanning
import SimBase

/// The facts for which the user vouches, each as `KEY` or `KEY@NODE`. A `*` stands for any text.
struct Assumptions {
  private let patterns: [String]

  private static let kinds: [String] = [
    "bind", "image", "login", "volume", "logs", "repair", "setting", "unattached", "scheduling", "capture", "without",
    "shared", "disposable",
  ]

  /// Reads the values of `--assume`, and the files of `--assume-file`, which have a fact on each line.
  init(values: [String], files: [String], reading input: ExperimentInputReader) throws(ExperimentError) {
    var entries: [(text: String, origin: String)] = values.map { ($0, "--assume") }
    for path in files {
      let lines = try input.readUnicodeText(path).split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
      for (index, line) in lines.enumerated() {
        let words = line.split(whereSeparator: \.isWhitespace).prefix { !$0.hasPrefix("#") }
        if !words.isEmpty { entries.append((words.joined(separator: " "), "\(path):\(index + 1)")) }
      }
    }
    var patterns: [String] = []
    for (text, origin) in entries {
      guard let (kind, name) = text.splitOnce(":"), Self.kinds.contains(kind.lowercased()), !name.isEmpty else {
        throw .badInput(
          "\(origin): a fact is written as the plan prints it, such as bind:/srv/data or bind:/srv/data@node2. Its "
            + "kind is one of \(Self.kinds.joined(separator: ", ")).")
      }
      patterns.append("\(kind.lowercased()):\(name)")
    }
    self.patterns = patterns
  }

  /// Returns whether the user vouches for a fact on a node, or on all nodes if that is nil. A pattern also covers the
  /// keys that continue it after a colon, as `image:nginx` covers `image:nginx:1.27`.
  func covers(_ key: String, on node: String? = nil) -> Bool {
    let names: [String] = [key] + (node.map { ["\(key)@\($0)"] } ?? [])
    return patterns.contains { pattern in
      names.contains { $0.matches(wildcard: pattern) } || key.matches(wildcard: pattern + ":*")
    }
  }
}
