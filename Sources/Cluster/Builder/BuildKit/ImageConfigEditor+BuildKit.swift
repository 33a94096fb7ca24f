import SimBase

// BuildKit's interpretation of an instruction's arguments.
//
// Source: moby/buildkit `frontend/dockerfile/dockerfile2llb/convert.go` (`dispatchRun`, `processCmdEnv`).

extension ImageConfigEditor {
  /// Expands the variables in one argument of a Dockerfile instruction. Throws a `BuildKitError` if expansion fails.
  public func expandVariablesForBuildKit(in argument: String, of instruction: DockerfileInstruction)
    throws(BuildKitError) -> String
  {
    do throws(InstructionError) { return try expandVariables(in: argument, of: instruction) } catch {
      throw BuildKitError(error.message)
    }
  }

  /// Returns the file content that a `COPY` here-document produces.
  public func expandedContent(of document: HereDocument) throws(BuildKitError) -> String {
    if document.isLiteral { return document.content }
    do throws(DockerfileWordExpander.ExpansionError) {
      return try DockerfileWordExpander.expandToString(
        document.content, variables: variables, escape: "\\", options: .init(ignoresQuotes: true))
    } catch {
      throw BuildKitError(error.message)
    }
  }

  /// Returns an instruction's title in the progress output: its name in capitals, with known variables expanded.
  public func progressTitle(of instruction: DockerfileInstruction) -> String {
    var text = instruction.text
    var behavior = DockerfileWordExpander.ExpansionOptions()
    if case .run = instruction.kind { behavior = .init(keepsQuotes: true, keepsUnset: true) }
    if let lines = instruction.script?.content.trimmed().split(separator: "\n") {
      text += " (\(lines.first ?? "")\(lines.count > 1 ? "..." : ""))"
    }
    text =
      (try? DockerfileWordExpander.expandToString(
        text, variables: variables, escape: instruction.escape, options: behavior))
      ?? text
    let name = text.prefix { !$0.isDockerfileBlank }
    return name.uppercased() + text.dropFirst(name.count)
  }

  /// Returns the command line of a `RUN` instruction, including its here-documents.
  ///
  /// If the whole command is a here-document that starts with `#!`, it runs as a script. The result then also has the
  /// script's path and text.
  public func commandLineAndScript(
    forRun command: DockerfileInstruction.Command, of instruction: DockerfileInstruction
  ) -> (words: [String], file: (path: String, text: String)?) {
    if let script = instruction.script {
      let path = "/dev/pipes/" + script.name
      return script.content.hasPrefix("#!") ? (shell + [path], (path, script.content)) : (shell + [script.content], nil)
    }
    var arguments = commandArguments(of: command)
    for document in instruction.documents { arguments[arguments.count - 1] += "\n" + document.content + document.name }
    return (arguments, nil)
  }
}

extension DockerfileInstruction {
  /// The here-document that forms the entire command of this `RUN` instruction; nil if there is no such document.
  fileprivate var script: HereDocument? {
    guard case .run(let command) = kind, documents.count == 1, HereDocument(marker: command.arguments[0]) != nil else {
      return nil
    }
    return documents[0]
  }
}
