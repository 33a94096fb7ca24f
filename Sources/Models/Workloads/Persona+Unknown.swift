import EngineTypes
import Shell
import SimBase
import SimServers

// Fallback behaviour for programs that an image has but the lab does not model.

extension Persona {
  /// Returns whether the container engine can run a command on behalf of the shell. That is true if the image has the
  /// tool. In an unknown image, it is also true for a known server's command line.
  public func canRunAsExternalCommand(_ commandLine: [String]) -> Bool {
    let name = LocallyBuiltImage.baseName(commandLine.first ?? "")
    return hasTool(named: name) || isServerCommandInUnknownImage(commandLine) || isListedToolOfUnknownImage(name)
      || commandLine.first.flatMap(entrypointScript) != nil || dumpsNginxConfig(commandLine)
  }

  /// Returns the program that simulates a command of the shell; nil if the engine must run or refuse the command.
  func simulatedProgram(for command: ExternalCommand, files: FileTree, isMainProcess isMain: Bool) -> Shared<
    SimulatedProgram
  >? {
    var arguments = command.arguments
    if let script = arguments.first.flatMap(entrypointScript) {
      arguments = commandLineAfterEntrypoint([script] + arguments.dropFirst())
    }
    if dumpsNginxConfig(arguments) { return nil }
    if let program = simulatedProgram(for: arguments) { return program }
    if isMain, launchesApplication(arguments) || startsReadProgram(arguments) { return fallbackProgram }
    if hasTool(named: LocallyBuiltImage.baseName(arguments.first ?? "")) || isServerCommandInUnknownImage(arguments) {
      return simulatedProgram(ofScriptIn: command, files: files, isMainProcess: isMain)
    }
    return simulatedProgram(forBinaryInvokedBy: command, files: files)
      ?? programForUnknownImage(arguments, isMainProcess: isMain)
  }

  /// Returns whether the last command of a start script is the one in which the reader has found the container's server.
  private func startsReadProgram(_ commandLine: [String]) -> Bool {
    let name = LocallyBuiltImage.baseName(commandLine.first ?? "")
    return servesReadProgram && (Persona.interpreters.contains(name) || !hasTool(named: name))
  }

  /// Returns whether a command in an unknown image starts a recognized server, such as `caddy file-server`.
  func isServerCommandInUnknownImage(_ commandLine: [String]) -> Bool {
    runsAnything && KnownServerCommandLine.recognizeServer(commandLine, in: "/") != nil
  }

  /// Returns whether `name` is an interpreter that the image has.
  public func isInterpreter(_ name: String) -> Bool { Persona.interpreters.contains(name) && hasTool(named: name) }

  /// Returns the script, such as `app.py`, that a command passes to one of the image's interpreters; nil if there is
  /// none.
  public func scriptArgument(in commandLine: [String]) -> String? {
    let commandLine = commandLineAfterEntrypoint(commandLine)
    guard commandLine.count > 1, !commandLine[1].hasPrefix("-"), simulatedProgram(for: commandLine) == nil else {
      return nil
    }
    let name = LocallyBuiltImage.baseName(commandLine[0])
    guard isInterpreter(name), !ImageTools.launchers.contains(name) else { return nil }
    guard name == "npm" else { return commandLine[1] }
    return Self.isFiniteAction(commandLine) ? nil : "package.json"
  }

  /// Returns the program that simulates a container's main script. It is a generic server if the script exists, and
  /// otherwise prints an error and exits.
  public func simulatedProgram(forMainScript path: String, fileExists: Bool) -> Shared<SimulatedProgram> {
    if fileExists { return fallbackProgram }
    let text = "can't open file '\(path)': [Errno 2] No such file or directory"
    return Shared(SimulatedProgram(prologue: [.missFile(path), .writeError(text)], ending: .exit(2), onStop: .none))
  }

  /// Returns the simulated program for a command that runs a script with an interpreter, such as `python app.py`. The
  /// program acts as a server if it is the container's main command, and otherwise exits.
  func simulatedProgram(ofScriptIn command: ExternalCommand, files: FileTree, isMainProcess isMain: Bool) -> Shared<
    SimulatedProgram
  >? {
    guard let script = scriptArgument(in: command.arguments) else { return nil }
    let path = FileTree.absolutePath(script, from: command.directory)
    if !isMain, files.exists(path) { return programThatSaysItIsSkipped(command.arguments[0]) }
    return simulatedProgram(forMainScript: path, fileExists: files.exists(path))
  }

  /// Returns whether `program` is one of the image's programs that run until they are stopped.
  public func isServerProgram(_ program: Shared<SimulatedProgram>) -> Bool {
    program.value.ending == .serve && (program == fallbackProgram || binaries.contains { $0.program == program })
  }

  /// Returns this persona with each of its server programs replaced by `replacement`.
  public func replacingServers(with replacement: Shared<SimulatedProgram>) -> Persona {
    var persona = self
    persona.fallbackProgram = replacement
    for index in binaries.indices where isServerProgram(binaries[index].program) {
      persona.binaries[index].program = replacement
    }
    return persona
  }

  /// Returns the simulated program to run when a command gives the path of a binary file that was added to the image.
  func simulatedProgram(forBinaryInvokedBy command: ExternalCommand, files: FileTree) -> Shared<SimulatedProgram>? {
    guard let word = command.arguments.first, word.includes("/"),
      case .file(let bytes)? = files.entry(FileTree.absolutePath(word, from: command.directory))?.content,
      FileTree.isBinary(bytes)
    else { return nil }
    if command.isLast || isForBuilding { return fallbackProgram }
    return Shared(SimulatedProgram(prologue: [.gap(Self.gap(ofSkipping: word))], ending: .exit(0), onStop: .none))
  }

  /// Returns the program that simulates a command in an image that the simulator does not know; nil for a known image.
  /// The container's main command acts as a server. Any other command is skipped with a notice, unless the catalogue
  /// lists it, in which case the engine says that it cannot run.
  func programForUnknownImage(_ commandLine: [String], isMainProcess isMain: Bool) -> Shared<SimulatedProgram>? {
    guard runsAnything, let main = binaries.first, let first = commandLine.first else { return nil }
    if !isMain || Self.isFiniteAction(commandLine), isListedToolOfUnknownImage(LocallyBuiltImage.baseName(first)) {
      return nil
    }
    let questions = ["--help", "--version", "-h", "help", "version"]
    if commandLine.count < 3, let last = commandLine.last, questions.contains(last) {
      let text = "\(commandLine.count == 1 ? name : first): the lab knows nothing of this program but its name"
      return Shared(
        SimulatedProgram(prologue: [.gap(Gap(.standIn, text)), .print(text)], ending: .exit(0), onStop: .none))
    }
    if isMain { return main.program }
    return programThatSaysItIsSkipped(LocallyBuiltImage.baseName(first))
  }

  private func programThatSaysItIsSkipped(_ tool: String) -> Shared<SimulatedProgram> {
    let text: String = Self.skippedStepMessage(tool: tool) + (advisesConversion ? RealContainerAdvice.clause : "")
    let steps: [SimulatedProgramStep] = [.gap(Self.gap(ofSkipping: tool)), .writeError(text)]
    return Shared(SimulatedProgram(prologue: steps, ending: .exit(0), onStop: .none))
  }

  private static func gap(ofSkipping tool: String) -> Gap { Gap(.skippedStep, "the lab has skipped \(tool)") }
}
