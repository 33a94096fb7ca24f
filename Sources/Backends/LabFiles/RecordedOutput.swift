import SimBase

/// Prepares a command's actual output for a lab file, where it becomes the expected output.
enum RecordedOutput {
  /// The statuses that tasks and image layers pass through. Any other status is an error, which readers should see.
  private static let transientStatuses: [String] = [
    "new", "pending", "assigned", "accepted", "preparing", "ready", "starting", "running", "complete",
    "Already exists", "Pulling fs layer", "Waiting", "Downloading", "Verifying Checksum", "Download complete",
    "Extracting", "Pull complete", "Preparing", "Pushing", "Pushed", "Layer already exists",
  ]

  /// Returns the lines to write. They match `output`.
  static func lines(for output: [String]) -> [String] { removingProgress(from: output).map(escapingLabSyntax) }

  /// Removes the lines that a terminal redraws. A task's error is kept once.
  private static func removingProgress(from output: [String]) -> [String] {
    let hasTaskRows = output.contains(where: OutputLineNormalizer.isProgressSummary)
    var errors: Set<String> = []
    return output.filter { line in
      if OutputLineNormalizer.isProgressSummary(line) { return false }
      guard OutputLineNormalizer.isProgressLine(line), let colon = line.firstRange(of: ": ") else { return true }
      // Comparisons also ignore ordinary lines such as `description: new`, which readers need.
      let label = line[..<colon.lowerBound]
      guard hasTaskRows || (label.count == 12 && label.allSatisfy(\.isHexDigit)) else { return true }
      let status = line[colon.upperBound...].prefix { $0 != "[" }.trimmed()
      if status.isEmpty || transientStatuses.contains(status) { return false }
      return errors.insert(line).inserted
    }
  }

  /// Begins a line with a wildcard if the parser would take it for a prompt or a closing fence.
  private static func escapingLabSyntax(_ line: String) -> String {
    guard line.hasPrefix("```") || ShellPromptLine(line) != nil else { return line }
    return ShellPromptLine("..." + line) == nil ? "..." + line : "..."
  }
}
