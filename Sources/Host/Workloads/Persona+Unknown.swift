import Shell
import SimBase

// Fallback behaviour for programs that an image has but the lab does not model.

extension Persona {
  /// Returns whether the engine can run this command on behalf of a shell: either the image has the tool, or the image
  /// is unknown and the command starts a recognized server.
  public func canStart(_ words: [String]) -> Bool {
    has(tool: words.first.map(LocalImage.baseName) ?? "") || startsServer(words)
  }

  /// Returns whether a command in an unknown image starts a recognized server, such as `caddy file-server`.
  func startsServer(_ words: [String]) -> Bool {
    runsAnything && RecognizedServerCommand.recognize(words, in: "/") != nil
  }

  /// Returns whether `name` is an interpreter that the image has.
  public func isInterpreter(_ name: String) -> Bool { Persona.interpreters.contains(name) && has(tool: name) }

  /// Returns the script, such as `app.py`, that a command passes to one of the image's interpreters; nil if there is
  /// none.
  public func scriptArgument(in words: [String]) -> String? {
    let words = applyingEntryPoint(words)
    guard words.count > 1, !words[1].hasPrefix("-"), program(for: words) == nil else { return nil }
    let name = LocalImage.baseName(words[0])
    guard isInterpreter(name) else { return nil }
    return name == "npm" ? "package.json" : words[1]
  }

  /// Returns the simulation of a container's main script: a generic server, or an error if the file does not exist.
  public func program(ofScript path: String, isThere: Bool) -> Shared<SimulatedProgram> {
    if isThere { return fallbackProgram }
    let text = "can't open file '\(path)': [Errno 2] No such file or directory"
    return Shared(SimulatedProgram(prologue: [.writeError(text)], ending: .exit(2), onStop: .none))
  }

  /// Returns the simulation of a script that a shell passes to an interpreter. The script acts as a server if it is the
  /// container's main command, and otherwise exits.
  func program(ofScriptIn command: ExternalCommand, _ files: FileTree, isMain: Bool) -> Shared<SimulatedProgram>? {
    guard let script = scriptArgument(in: command.arguments) else { return nil }
    let path = FileTree.absolutePath(script, from: command.directory)
    if !isMain, files.exists(path) { return Shared(SimulatedProgram(ending: .exit(0), onStop: .none)) }
    return program(ofScript: path, isThere: files.exists(path))
  }

  /// Returns whether `program` is one of the image's programs that run until they are stopped.
  public func isServer(by program: Shared<SimulatedProgram>) -> Bool {
    program.value.ending == .serve && (program == fallbackProgram || binaries.contains { $0.program == program })
  }

  /// Returns this persona with each of its server programs replaced by `replacement`.
  public func replacingServers(_ other: Shared<SimulatedProgram>) -> Persona {
    var persona = self
    persona.fallbackProgram = other
    for index in binaries.indices where isServer(by: binaries[index].program) {
      persona.binaries[index].program = other
    }
    return persona
  }

  /// Returns the simulation of a binary file that was added to the image and is invoked by its path.
  func program(inFile command: ExternalCommand, _ files: FileTree) -> Shared<SimulatedProgram>? {
    guard let word = command.arguments.first, word.includes("/"),
      case .file(let bytes)? = files.entry(FileTree.absolutePath(word, from: command.directory))?.content,
      FileTree.isBinary(bytes)
    else { return nil }
    return command.isLast ? fallbackProgram : Shared(SimulatedProgram(ending: .exit(0), onStop: .none))
  }

  /// Returns the simulation of an arbitrary command in an unknown image; nil if the image is fully modelled. A
  /// container's main command is assumed to serve, and any other command to succeed and exit.
  func programForUnknownImage(_ words: [String], isMain: Bool) -> Shared<SimulatedProgram>? {
    guard runsAnything, let main = binaries.first, let first = words.first else { return nil }
    let questions = ["--help", "--version", "-h", "help", "version"]
    if words.count < 3, let last = words.last, questions.contains(last) {
      let text = "\(words.count == 1 ? name : first): the lab knows nothing of this program but its name"
      return Shared(SimulatedProgram(prologue: [.print(text)], ending: .exit(0), onStop: .none))
    }
    return isMain ? main.program : Shared(SimulatedProgram(ending: .exit(0), onStop: .none))
  }
}
