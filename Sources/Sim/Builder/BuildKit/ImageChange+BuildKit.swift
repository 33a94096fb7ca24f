import SimBase

// What BuildKit makes of an instruction's words.
//
// Source: moby/buildkit `frontend/dockerfile/dockerfile2llb/convert.go` (`dispatchRun`, `processCmdEnv`).

extension ImageChange {
  /// A word with its variables.
  public func meaning(of word: String, _ instruction: Instruction) throws(SolveFault) -> String {
    do throws(Fault) { return try expansion(of: word, instruction) } catch { throw SolveFault(error.sentence) }
  }

  /// The file that a here-document of a `COPY` stands for.
  public func content(of document: HereDocument) throws(SolveFault) -> String {
    if document.isLiteral { return document.content }
    do throws(WordExpansion.Fault) {
      return try WordExpansion.text(document.content, variables, escape: "\\", manner: .init(ignoresQuotes: true))
    } catch {
      throw SolveFault(error.sentence)
    }
  }

  /// How an instruction is announced: its name in capitals, and the values of the variables that are known.
  public func title(of instruction: Instruction) -> String {
    var (text, manner) = (instruction.text, WordExpansion.Manner())
    if case .run = instruction.kind { manner = .init(keepsQuotes: true, keepsUnset: true) }
    if let lines = instruction.script?.content.trimmed().split(separator: "\n") {
      text += " (\(lines.first ?? "")\(lines.count > 1 ? "..." : ""))"
    }
    text = (try? WordExpansion.text(text, variables, escape: instruction.escape, manner: manner)) ?? text
    let name = text.prefix { !$0.isDockerfileBlank }
    return name.uppercased() + text.dropFirst(name.count)
  }

  /// The words of a `RUN` with its here-documents, and the file that one with a `#!` has to be.
  public func launch(
    _ command: Instruction.Command, of instruction: Instruction
  ) -> (words: [String], file: (path: String, text: String)?) {
    if let script = instruction.script {
      let path = "/dev/pipes/" + script.name
      return script.content.hasPrefix("#!") ? (shell + [path], (path, script.content)) : (shell + [script.content], nil)
    }
    var words = words(of: command)
    for document in instruction.documents { words[words.count - 1] += "\n" + document.content + document.name }
    return (words, nil)
  }
}

extension Instruction {
  /// The here-document that is all of a `RUN`.
  fileprivate var script: HereDocument? {
    guard case .run(let command) = kind, documents.count == 1, HereDocument(command.words[0]) != nil else { return nil }
    return documents[0]
  }
}
