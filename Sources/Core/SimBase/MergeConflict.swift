/// The markers that git leaves in a file when it cannot merge two versions.
package enum MergeConflict {
  package static let message: String =
    "it has a merge conflict. Keep one side, and remove the lines with <<<<<<<, ======= and >>>>>>>"

  /// Returns the number of the line on which the first conflict begins; nil if there is none.
  package static func firstLine(in text: String) -> Int? {
    let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    guard let start = lines.firstIndex(where: { $0.hasPrefix("<<<<<<<") }) else { return nil }
    return lines[start...].contains { $0.hasPrefix(">>>>>>>") } ? start + 1 : nil
  }
}
