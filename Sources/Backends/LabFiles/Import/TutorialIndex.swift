import SimBase

/// What the commands of a tutorial look up in its whole page. Each part is read once, when it is first needed.
final class TutorialIndex {
  private let lines: ArraySlice<String>

  /// An address in a private network, or a placeholder for one.
  let addressPattern: Regex<Substring> = /(?i)<[\w -]*ip[\w -]*>|\b(?:192\.168|10\.\d+|172\.\d+)\.\d+\.\d+\b/

  init(_ lines: ArraySlice<String>) { self.lines = lines }

  private(set) lazy var text: String = lines.joined(separator: "\n")

  /// The text with one space for each run of white space.
  private(set) lazy var words: String = text.split(whereSeparator: \.isWhitespace).joined(separator: " ")

  /// The index of the last line that joins a swarm.
  private(set) lazy var lastJoinIndex: Int? = lines.lastIndex {
    $0.includes("docker swarm join") && $0.contains(/^\W*(sudo )?docker swarm join\s/)
  }

  /// The addresses in `curl` and `wget` commands, each with its 0-based place among them.
  private(set) lazy var requestedAddresses: [Substring: Int] = {
    let request = /\b(?:curl|wget)\s/
    var places: [Substring: Int] = [:]
    for line in lines where ["curl", "wget"].contains(where: line.includes) && line.contains(request) {
      for match in line.matches(of: addressPattern) where places[match.0] == nil { places[match.0] = places.count }
    }
    return places
  }()

  /// The second column of each row of sample output, by the first 12 characters of its first column.
  private(set) lazy var namesByID: [Substring: Substring] = {
    let rows = lines.map { $0.split(separator: " ").filter { $0 != "*" } }.filter { $0.count > 3 }
    return Dictionary(rows.map { ($0[0].prefix(12), $0[1]) }) { first, _ in first }
  }()
}
