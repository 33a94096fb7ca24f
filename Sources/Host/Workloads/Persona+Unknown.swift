import Shell
import SimBase

// Programs of which an image has more than the lab knows.

extension Persona {
  /// Whether a shell's host can do something with a command: the image has a tool of this name, or surely has it, and its words
  /// start a server that is known.
  public func canStart(_ words: [String]) -> Bool {
    has(tool: words.first.map(MadeImage.baseName) ?? "") || startsServer(words)
  }

  /// Whether a command that an unknown image surely has starts a server that is known: `caddy file-server`.
  func startsServer(_ words: [String]) -> Bool { runsAnything && CommandServer.known(words, in: "/") != nil }

  /// Whether it is an interpreter that the image has.
  public func isInterpreter(_ name: String) -> Bool { Persona.interpreters.contains(name) && has(tool: name) }

  /// The file that a command gives to one of the image's interpreters to run: `app.py`; nil where it gives none.
  public func script(in words: [String]) -> String? {
    let words = entered(words)
    guard words.count > 1, !words[1].hasPrefix("-"), program(for: words) == nil else { return nil }
    let name = MadeImage.baseName(words[0])
    return isInterpreter(name) ? (name == "npm" ? "package.json" : words[1]) : nil
  }

  /// What a container's own script does, whose language is not understood here: it is taken to serve.
  public func program(ofScript path: String, isThere: Bool) -> Shared<Program> {
    if isThere { return stranger }
    let text = "can't open file '\(path)': [Errno 2] No such file or directory"
    return Shared(Program(prologue: [.complain(text)], ending: .exit(2), onStop: .none))
  }

  /// What a script does that a shell gives to an interpreter: the last thing that a container does is taken to serve.
  func program(ofScriptIn command: ExternalCommand, _ files: FileTree, isMain: Bool) -> Shared<Program>? {
    guard let script = script(in: command.arguments) else { return nil }
    let path = FileTree.absolute(script, from: command.directory)
    if !isMain, files.exists(path) { return Shared(Program(ending: .exit(0), onStop: .none)) }
    return program(ofScript: path, isThere: files.exists(path))
  }

  /// Whether a program is one of the image's own that go on until they are stopped.
  public func serves(by program: Shared<Program>) -> Bool {
    program.value.ending == .serve && (program == stranger || binaries.contains { $0.program == program })
  }

  /// The same image, in which all such programs do something else.
  public func insteadOfServing(_ other: Shared<Program>) -> Persona {
    var persona = self
    persona.stranger = other
    for index in binaries.indices where serves(by: binaries[index].program) { persona.binaries[index].program = other }
    return persona
  }

  /// What a program does that has come into an image as a file, and is called by its path.
  func program(inFile command: ExternalCommand, _ files: FileTree) -> Shared<Program>? {
    guard let word = command.arguments.first, word.includes("/"),
      case .file(let bytes)? = files.entry(FileTree.absolute(word, from: command.directory))?.content,
      FileTree.isBinary(bytes)
    else { return nil }
    return command.isLast ? stranger : Shared(Program(ending: .exit(0), onStop: .none))
  }

  /// What a program does that an image surely has, and of which nothing is known; nil where an image is known as a whole.
  /// A container's own is taken to serve, every other to do its work and end.
  func unknownProgram(_ words: [String], isMain: Bool) -> Shared<Program>? {
    guard runsAnything, let main = binaries.first, let first = words.first else { return nil }
    let questions = ["--help", "--version", "-h", "help", "version"]
    if words.count < 3, let last = words.last, questions.contains(last) {
      let text = "\(words.count == 1 ? name : first): the lab knows nothing of this program but its name"
      return Shared(Program(prologue: [.print(text)], ending: .exit(0), onStop: .none))
    }
    return isMain ? main.program : Shared(Program(ending: .exit(0), onStop: .none))
  }
}
