import EngineTypes
import SimBase

/// A Dockerfile: its instructions with the lines that they stand on, and what is to be said about its form.
///
/// Lines end as Unix or Windows ends them, and a byte-order mark before the first one counts for nothing.
///
/// **Differs from Docker:** a file in UTF-16 is refused as such; Docker complains of an instruction that it cannot show.
/// Letters of Latin-1 stay what they are; Docker loses them on their way into JSON.
///
/// Source: moby/buildkit `frontend/dockerfile/parser/parser.go`.
public struct Dockerfile: Sendable {
  /// One instruction as it is written.
  public struct Line: Sendable, Hashable {
    /// The number of its first line.
    public var number: Int
    /// The number of its last line, or that of its here-documents.
    public var lastNumber: Int
    /// All of its lines as one.
    public var text: String
  }

  /// The instructions as written.
  public private(set) var lines: [Line] = []
  /// What they say.
  public private(set) var instructions: [Instruction] = []
  /// The frontend that it asks for with `# syntax=`.
  private(set) var syntax: String?
  /// Warnings about their form.
  public private(set) var warnings: [String] = []

  /// Docker's reader of lines holds no more.
  private static let lineLimit = 65_536

  /// The text of a file's bytes. UTF-16 is left as it is, to be refused: no real engine would build it.
  public static func text(of bytes: [UInt8]) -> String {
    let saved = SavedText(bytes)
    return saved.encoding == .latin1 ? saved.text : String(decoding: bytes, as: UTF8.self)
  }

  /// Reads a file.
  public init(_ text: String) throws(DockerfileFault) {
    if text.utf8.contains(0) {
      throw DockerfileFault("it has zero bytes, as text in UTF-16 has, and Docker reads UTF-8: save the file as UTF-8")
    }
    var directives = DockerfileDirectives()
    let words = try read(text, &directives)
    syntax = directives.syntax
    for (line, words) in zip(lines, words) {
      do throws(DockerfileFault) { instructions.append(try Instruction(words)) } catch {
        throw DockerfileFault(error.reason, line: line.number)
      }
    }
  }

  /// Finds the instructions. Their words are told apart in the whole file before any of them is looked at.
  private mutating func read(
    _ text: String, _ directives: inout DockerfileDirectives
  ) throws(DockerfileFault) -> [InstructionWords] {
    var found: [InstructionWords] = []
    var rest = SavedText.lines(of: text)[...]
    let count = rest.count
    var isTooLong = false
    func next() -> String? {
      guard let line = rest.popFirst() else { return nil }
      isTooLong = line.utf8.count >= Dockerfile.lineLimit
      if isTooLong { rest = [] }
      return isTooLong ? nil : line
    }
    while let first = next() {
      let number = count - rest.count
      let bare = String(first.drop(while: \.isWhitespace))
      try directives.read(bare)
      if bare.isEmpty || bare.hasPrefix("#") { continue }
      var (whole, goesOn) = directives.continued(bare)
      var hasEmptyContinuation = false
      while goesOn, let line = next() {
        let bare = line.drop(while: \.isWhitespace)
        if bare.hasPrefix("#") { continue }
        if bare.isEmpty {
          hasEmptyContinuation = true
          continue
        }
        let more = directives.continued(line)
        whole += more.text
        goesOn = more.goesOn
      }
      whole = whole.trimmed()
      if hasEmptyContinuation { warnings.append("[WARNING]: Empty continuation line found in: \(whole)\n") }
      if whole.isEmpty { continue }
      var words = try InstructionWords(whole, escape: directives.escape)
      for var document in words.announcedDocuments {
        var isOpen = true
        while isOpen, let line = next() { isOpen = document.take(line) }
        if isOpen { throw DockerfileFault("unterminated heredoc") }
        words.documents.append(document)
      }
      lines.append(Line(number: number, lastNumber: count - rest.count, text: whole))
      found.append(words)
    }
    if lines.isEmpty { throw DockerfileFault("file with no instructions") }
    if isTooLong {
      throw DockerfileFault("dockerfile line greater than max allowed size of \(Dockerfile.lineLimit - 1)")
    }
    if !warnings.isEmpty {
      warnings.append("[WARNING]: Empty continuation lines will become errors in a future release.\n")
    }
    return found
  }
}
