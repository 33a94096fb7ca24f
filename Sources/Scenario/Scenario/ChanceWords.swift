import SimBase

/// What network commands leave to chance: how long a packet took, which hardware address was drawn, in which order a
/// resolver gave the addresses of a name. None of it tells two swarms apart.
enum ChanceWords {
  /// The lines of an output without what a `docker run` first fetched, and with the addresses of each name in order.
  static func settled(_ lines: [String]) -> [String] { sortedAnswers(withoutPulls(lines)) }

  /// `Unable to find image 'alpine:latest' locally` and the pull that follows it.
  private static func withoutPulls(_ lines: [String]) -> [String] {
    var kept: [String] = []
    var isPulling = false
    for line in lines {
      if line.hasPrefix("Unable to find image '") { isPulling = true }
      if !isPulling { kept.append(line) }
      if line.hasPrefix("Status: ") { isPulling = false }
    }
    return kept
  }

  /// `Name: web` and `Address: 10.0.1.5`, line after line, in the order of the addresses.
  private static func sortedAnswers(_ lines: [String]) -> [String] {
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
        for (place, answer) in answers.enumerated() { lines[at + 1 + 2 * place] = answer }
      }
      at = max(end, at + 1)
    }
    return lines
  }

  /// A line with what was measured or drawn made equal.
  static func tidy(_ line: String) -> String {
    if line.includes(" dockerd: "), let time = line.firstMatch(of: /^.* dockerd: time="[^"]*"/) {
      return "<time>" + line[time.range.upperBound...]
    }
    if line.includes("time="), let start = line.firstRange(of: "time=") {
      return line[..<start.upperBound] + "<span>"
    }
    for beginning in ["round-trip min/avg/max = ", "rtt min/avg/max/mdev = "] where line.hasPrefix(beginning) {
      return beginning + "<spans>"
    }
    if let start = line.firstRange(of: " after "), let end = line.firstRange(of: " ms: "),
      start.upperBound < end.lowerBound
    {
      return line[..<start.upperBound] + "<n>" + line[end.lowerBound...]
    }
    // `19: eth0@if20: <BROADCAST…`
    if let name = line.firstRange(of: ": eth"), let at = line.firstRange(of: "@if"),
      Int(line[..<name.lowerBound]) != nil
    {
      return "<n>" + line[name.lowerBound..<at.upperBound] + "<n>" + line[at.upperBound...].drop { $0.isNumber }
    }
    // That of an overlay follows from the address; others are drawn.
    let trimmed = line.trimmed()
    if trimmed.hasPrefix("link/ether "), !trimmed.hasPrefix("link/ether 02:42:") {
      return "link/ether <drawn>" + trimmed.dropFirst("link/ether ".count + 17)
    }
    return line
  }
}
