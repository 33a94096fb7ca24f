extension Sequence {
  /// Breaks words into rows that fit a width, with one column between words. A longer word gets a row of its own.
  package func wrapped(toWidth width: Int, firstIndent: Int = 0, indent: Int = 0, widthOfWord: (Element) -> Int)
    -> [[Element]]
  {
    var rows: [[Element]] = []
    var column = 0
    for word in self {
      column += 1 + widthOfWord(word)
      if rows.isEmpty || column > width {
        column = (rows.isEmpty ? firstIndent : indent) + widthOfWord(word)
        rows.append([])
      }
      rows[rows.count - 1].append(word)
    }
    return rows
  }
}
