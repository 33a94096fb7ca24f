import OSSupport
import SimBase

/// The lines of a lab file. Each keeps its line end, so that `lab bless` changes nothing but outputs.
public struct LabFileText: Sendable, Equatable {
  private static let maximumLineCount: Int = 1_000_000

  /// The lines without their ends.
  public private(set) var lines: [String]
  /// What follows each line; nothing after a last line without an end.
  private var ends: [String]

  /// Splits a text at LF or CRLF, or at CR if it has no LF.
  public init(_ text: String) {
    (lines, ends) = text.linesAndEnds(separatedBy: text.includes("\n") ? "\n" : "\r")
  }

  /// Decodes a lab file that a user has named, unless it has too many lines.
  package init(bytes: [UInt8]) throws(LabFileError) {
    if bytes.hasMoreLines(than: Self.maximumLineCount) {
      throw LabFileError(
        line: Self.maximumLineCount + 1, "a lab file can have \(Self.maximumLineCount) lines: split it")
    }
    do { self.init(try String(fileContents: bytes)) } catch {
      throw LabFileError(line: error.line, TextEncodingError.message)
    }
  }

  /// The whole text, with LF as its line end.
  public var text: String { zip(lines, ends).map { $1.isEmpty ? $0 : $0 + "\n" }.joined() }

  package var textWithOriginalLineEnds: String { zip(lines, ends).map { $0 + $1 }.joined() }

  /// Replaces a range of lines, counted from 0, inside a code block. The new ones end as the line before them does.
  mutating func replaceLines(_ range: Range<Int>, with texts: [String]) {
    let end: String = ends[range.lowerBound - 1]
    lines.replaceSubrange(range, with: texts)
    ends.replaceSubrange(range, with: texts.map { _ in end })
  }
}
