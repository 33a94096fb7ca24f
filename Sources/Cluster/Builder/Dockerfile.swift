import EngineTypes
import SimBase

/// A parsed Dockerfile: its instructions, their line numbers, and syntax warnings.
///
/// Unix and Windows line endings are accepted, and a leading byte-order mark is ignored.
///
/// **Differs from Docker:** a UTF-16 file is rejected with a clear message; Docker reports an unprintable instruction.
///
/// Source: moby/buildkit `frontend/dockerfile/parser/parser.go`.
public struct Dockerfile: Sendable {
  /// The text and line numbers of one Dockerfile instruction, before parsing.
  public struct UnparsedInstruction: Sendable, Hashable {
    /// The number of the instruction's first line.
    public var number: Int
    /// The number of the instruction's last line, including its here-documents.
    public var lastNumber: Int
    /// The instruction's text, with continuation lines joined.
    public var text: String
  }

  /// The instructions as written.
  public private(set) var lines: [UnparsedInstruction] = []
  /// The parsed instructions, in the same order as `lines`.
  public private(set) var instructions: [DockerfileInstruction] = []
  /// The BuildKit frontend image that the `# syntax=` directive names.
  private(set) var syntax: String?
  /// Warnings about the file's syntax.
  public private(set) var warnings: [String] = []

  /// The buffer size of Docker's line scanner; a line must be shorter than this.
  private static let lineLimit = 65_536

  /// Parses a Dockerfile.
  public init(_ text: String) throws(DockerfileError) {
    if text.utf8.contains(0) {
      throw DockerfileError("it has zero bytes, as text in UTF-16 has, and Docker reads UTF-8: save the file as UTF-8")
    }
    var directives = DockerfileDirectives()
    let tokens = try tokenize(text, directives: &directives)
    syntax = directives.syntax
    for (line, tokens) in zip(lines, tokens) {
      do throws(DockerfileError) { instructions.append(try DockerfileInstruction(tokens)) } catch {
        throw DockerfileError(error.reason, line: line.number)
      }
    }
  }

  /// Whether the classic builder would refuse this file, or leave out a part of it.
  public var needsBuildKit: Bool {
    let platformArguments = ["BUILD", "TARGET"].flatMap { prefix in ["PLATFORM", "OS", "ARCH"].map { prefix + $0 } }
    return instructions.contains { instruction in
      if instruction.buildKitOnlyFlag != nil || !instruction.documents.isEmpty { return true }
      if ["exclude", "parents"].contains(where: { !instruction.flagValues(of: $0).isEmpty }) { return true }
      switch instruction.kind {
      case .arg(let pairs): return pairs.contains { $0.value == nil && platformArguments.contains($0.name) }
      case .from: return platformArguments.contains(where: instruction.text.includes)
      default: return false
      }
    }
  }

  /// Splits the file into tokenised instructions. The whole file is tokenised before any instruction is validated.
  private mutating func tokenize(
    _ text: String, directives: inout DockerfileDirectives
  ) throws(DockerfileError) -> [TokenizedInstruction] {
    var found: [TokenizedInstruction] = []
    var rest = text.textLines[...]
    let count = rest.count
    var isTooLong = false
    func readNextLine() -> String? {
      guard let line = rest.popFirst() else { return nil }
      isTooLong = line.utf8.count >= Dockerfile.lineLimit
      if isTooLong { rest = [] }
      return isTooLong ? nil : line
    }
    while let first = readNextLine() {
      let number = count - rest.count
      let bare = String(first.drop(while: \.isWhitespace))
      try directives.consumeLineIfDirective(bare)
      if bare.isEmpty || bare.hasPrefix("#") { continue }
      var (whole, isContinued) = directives.splitContinuation(bare)
      var hasEmptyContinuation = false
      while isContinued, let line = readNextLine() {
        let bare = line.drop(while: \.isWhitespace)
        if bare.hasPrefix("#") { continue }
        if bare.isEmpty {
          hasEmptyContinuation = true
          continue
        }
        let more = directives.splitContinuation(line)
        whole += more.text
        isContinued = more.isContinued
      }
      whole = whole.trimmed()
      if hasEmptyContinuation { warnings.append("[WARNING]: Empty continuation line found in: \(whole)\n") }
      if whole.isEmpty { continue }
      var tokens = try TokenizedInstruction(whole, escape: directives.escape)
      for var document in tokens.announcedDocuments {
        var isOpen = true
        while isOpen, let line = readNextLine() { isOpen = document.appendLineUnlessDelimiter(line) }
        if isOpen { throw DockerfileError("unterminated heredoc") }
        tokens.documents.append(document)
      }
      lines.append(UnparsedInstruction(number: number, lastNumber: count - rest.count, text: whole))
      found.append(tokens)
    }
    if lines.isEmpty { throw DockerfileError("file with no instructions") }
    if isTooLong {
      throw DockerfileError("dockerfile line greater than max allowed size of \(Dockerfile.lineLimit - 1)")
    }
    if !warnings.isEmpty {
      warnings.append("[WARNING]: Empty continuation lines will become errors in a future release.\n")
    }
    return found
  }
}
