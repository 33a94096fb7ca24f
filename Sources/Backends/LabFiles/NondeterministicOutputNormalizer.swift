import SimBase

/// Normalises the parts of command output that vary at random: packet timings, MAC addresses, and the order of DNS
/// answers. These differences do not matter when output is compared with a lab file.
enum NondeterministicOutputNormalizer {
  /// Removes the image pull messages that `docker run` prints, and sorts the DNS answers for each name.
  static func normalizedLines(_ lines: [String]) -> [String] {
    sortingDNSAnswers(removingImagePulls(lines.filter { !noticeOfMissingBuildx.contains($0.trimmed()) }))
  }

  /// What `docker build` prints only on a machine without buildx.
  private static let noticeOfMissingBuildx: Set<String> = [
    "DEPRECATED: The legacy builder is deprecated and will be removed in a future release.",
    "Install the buildx component to build images with BuildKit:", "https://docs.docker.com/go/buildx/",
  ]

  /// Removes each `Unable to find image 'alpine:latest' locally` line and the pull output that follows it.
  private static func removingImagePulls(_ lines: [String]) -> [String] {
    var kept: [String] = []
    var isPulling = false
    for line in lines {
      if line.hasPrefix("Unable to find image '") { isPulling = true }
      if !isPulling { kept.append(line) }
      if line.hasPrefix("Status: ") { isPulling = false }
    }
    return kept
  }

  /// Sorts consecutive `Name: web` and `Address: 10.0.1.5` pairs of `nslookup` output by address.
  private static func sortingDNSAnswers(_ lines: [String]) -> [String] {
    var lines = lines
    var at = 0
    while at + 1 < lines.count {
      var end = at
      while end + 1 < lines.count, lines[end].hasPrefix("Name:"), lines[end] == lines[at],
        lines[end + 1].hasPrefix("Address:")
      {
        end += 2
      }
      if end > at + 2 {
        let answers = stride(from: at + 1, to: end, by: 2).map { lines[$0] }.sorted()
        for (index, answer) in answers.enumerated() { lines[at + 1 + 2 * index] = answer }
      }
      at = max(end, at + 1)
    }
    return lines
  }

  /// Replaces timings, interface numbers and random MAC addresses in a line with fixed placeholders.
  static func maskRandomValues(_ line: String) -> String {
    if line.includes(" dockerd: "), let time = line.firstMatch(of: /^.* dockerd: time="[^"]*"/) {
      return "<time>" + line[time.range.upperBound...]
    }
    if line.includes("time="), let start = line.firstRange(of: "time=") {
      return line[..<start.upperBound] + "<duration>"
    }
    for beginning in ["round-trip min/avg/max = ", "rtt min/avg/max/mdev = "] where line.hasPrefix(beginning) {
      return beginning + "<durations>"
    }
    if line.includes(" ms: ") { return line.replacing(#/ after \d+ ms: /#, with: " after <n> ms: ") }
    // `19: eth0@if20: <BROADCAST…`
    if let name = line.firstRange(of: ": eth"), let at = line.firstRange(of: "@if"),
      Int(line[..<name.lowerBound]) != nil
    {
      return "<n>" + line[name.lowerBound..<at.upperBound] + "<n>" + line[at.upperBound...].drop { $0.isNumber }
    }
    // An overlay interface's MAC address is derived from its IP address. Other MAC addresses are random.
    let trimmed = line.trimmed()
    if trimmed.hasPrefix("link/ether "), !trimmed.hasPrefix("link/ether 02:42:") {
      return "link/ether <drawn>" + trimmed.dropFirst("link/ether ".count + 17)
    }
    return line
  }
}
