import DockerCLI
import EngineTypes
import SimBase

/// `docker-machine ssh`: a command in a machine, or a shell there.
///
/// **Differs from Docker:** there is no SSH between: the machine's engine host runs the command. Where the input is a
/// terminal, only a shell and `-t` get it. Of ssh's own options only `-t` and `-T` have a meaning.
/// Source: docker/machine v0.16.2 `commands/ssh.go`, `libmachine/ssh/client.go` (`Shell`).
enum ShellCommand {
  static let command = MachineCommand(
    name: "ssh", usage: "Log into or run a command on a machine with SSH.",
    description: "Arguments are [machine-name] [command]", takesWordsAsTheyAre: true, run: run)

  /// What boot2docker greets with.
  private static let greeting = """
       ( '>')
      /) TC (\\   Core is distributed with ABSOLUTELY NO WARRANTY.
     (/-_--_-\\)           www.tinycorelinux.net


    """

  private static func run(_ call: MachineCall) throws(Failure) {
    if let first = call.arguments.first, ["-help", "--help", "-h"].contains(first) {
      return call.session.write(MachineHelp.text(of: call.command))
    }
    let machine = try call.target()
    if !machine.isRunning {
      throw Failure("Error: Cannot run SSH command: Host \(machine.name.goQuoted) is not running")
    }
    let host = call.session.host
    let (wantsTerminal, words) = options(in: Array(call.arguments.dropFirst()))
    let isShell = words.isEmpty
    var program = MachineProgram(isShell ? ["sh", "-l"] : ["sh", "-c", words.joined(separator: " ")])
    program.isTerminal = wantsTerminal ?? (isShell && host.isTerminal(.input))
    program.size = program.isTerminal ? host.terminalSize : nil
    // A command that asks nothing must not wait for somebody to end the input.
    program.hasInput = program.isTerminal || !host.isTerminal(.input)
    let home = MachineHome(machine: machine, inventory: call.inventory)
    try home.make()
    program.directory = MachineHome.path
    program.environment = home.environment
    if isShell, program.isTerminal, Driver.of(machine).hasImage { call.session.write(greeting) }
    let status = try program.run(in: machine, of: call.inventory) { (stream) throws(Failure) in
      if program.isTerminal { return host.converse(with: stream) }
      if program.hasInput { host.sendInput(to: stream) } else { stream.closeWriting() }
      try LogStream(stream: stream, isFramed: true).forEach { bytes, target in
        host.write(bytes, to: target)
        return !host.isInterrupted
      }
    }
    if status != 0 { throw Failure("exit status \(status)") }
  }

  /// Splits ssh's own options from the command: whether they ask for a terminal, or for none, and the rest.
  private static func options(in words: [String]) -> (wantsTerminal: Bool?, command: [String]) {
    var rest = words[...]
    var wantsTerminal: Bool?
    while let word = rest.first, word.hasPrefix("-"), word.count > 1 {
      rest.removeFirst()
      if word == "--" { break }
      // The first letter that takes a value ends the word, or takes the next one.
      let letters = word.dropFirst()
      let valued = letters.firstIndex { "BbcDEeFIiJLlmOoPpQRSWw".contains($0) }
      for letter in letters[..<(valued ?? letters.endIndex)] {
        if letter == "t" { wantsTerminal = true }
        if letter == "T" { wantsTerminal = false }
      }
      if let valued, letters.index(after: valued) == letters.endIndex { _ = rest.popFirst() }
    }
    return (wantsTerminal, Array(rest))
  }
}
