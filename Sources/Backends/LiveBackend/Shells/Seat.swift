import Scenario
import Shell
import SimBase

/// The prompt of a place: a shell that goes on from command to command, and its files.
final class Seat {
  /// What outlives the process: with it a page goes on where `lab goto` or the last page has stopped.
  struct Memory: Equatable {
    var files: FileTree
    var directory: String?
    /// A script that sets the variables.
    var variables = ""
    /// The commands that have defined functions.
    var functions: [String] = []
  }

  let place: LabPlace
  let files: LabFiles
  let console = Console()
  private unowned let desk: Desk
  private var memory: Memory
  /// None before the first command, and after ^D: a shell's input ends only once.
  private(set) var shell: LiveShell?
  private(set) var isBusy = false
  private var hasInputEnded = false

  private static let room = 32 << 20

  init(_ place: LabPlace, _ memory: Memory?, at desk: Desk) {
    var first = place.firstFiles(at: desk.lab.now)
    first.room = Seat.room
    (self.place, self.desk, self.memory) = (place, desk, memory ?? Memory(files: first))
    files = LabFiles(self.memory.files)
  }

  var directory: String { memory.directory ?? settings.directory }
  private var settings: ShellProcess.Configuration {
    place.shell(zeroSeconds: desk.lab.zeroSeconds, programs: DeskProgram.names)
  }

  /// What there is to remember. To set it ends the shell, and the next command finds what was set.
  var remembered: Memory {
    get {
      Memory(files: files.tree, directory: memory.directory, variables: memory.variables, functions: memory.functions)
    }
    set {
      (memory, files.tree) = (newValue, newValue.files)
      if !isBusy { close() }
    }
  }

  func close() { shell.take()?.close() }

  /// Says that nothing more is typed for the present command.
  func endInput() {
    hasInputEnded = true
    shell?.send(.endOfInput)
  }

  /// Runs a command to its end, and gives its status; nil where it was hung up on.
  func run(_ script: String, _ patience: Patience) -> Int? {
    console.printed = []
    desk.lab.look()
    if let lack = place.lack(among: desk.lab.nodeNames) {
      console.write(Array((lack + "\n").utf8))
      return 1
    }
    let shell = shell ?? newShell()
    (self.shell, isBusy, hasInputEnded) = (shell, true, false)
    shell.run(script)
    let hasEnded = patience.wait(in: desk.lab) { shell.status != nil }
    if !hasEnded { shell.kill() }
    isBusy = false
    (memory.directory, memory.variables) = (shell.process.directory, shell.variables)
    if script.prefix(while: { $0 != "{" }).trimmed().hasSuffix("()"), script.hasSuffix("}") {
      memory.functions = memory.functions.filter { $0 != script } + [script]
    }
    if hasInputEnded { close() }
    return hasEnded ? shell.status : nil
  }

  private func newShell() -> LiveShell {
    var settings = settings
    settings.directory = directory
    let process = ShellProcess(script: memory.variables + memory.functions.joined(separator: "\n"), settings)
    let shell = LiveShell(process, at: place, files: files, console: console, desk: desk) { [console] in
      console.write($1)
    }
    shell.send(console.size == nil ? .endOfInput : .start)
    if shell.status == nil { shell.kill() }
    return shell
  }
}
