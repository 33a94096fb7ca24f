import Control
import Shell
import SimBase
import Workloads

/// What a prompt remembers from command to command, in a form that outlives the process.
package struct PromptState: Equatable {
  /// The laptop's files. Those of a node are the node's own.
  package var files: FileTree?
  package var directory: String?
  /// A script that sets the variables.
  package var variables: String = ""
  /// The commands that have defined functions.
  package var functions: [String] = []

  package init() {}
}

/// The prompt of a place: a shell that goes on from command to command.
package final class PromptSession {
  package let place: LabPlace
  package let console: Console = Console()
  package private(set) var files: PlaceFiles
  /// None before the first command, and after ^D: a shell's input ends only once.
  package private(set) var shell: ShellDriver?
  package private(set) var isBusy: Bool = false
  private let prompts: Prompts
  private var stored: PromptState
  private var hasInputEnded: Bool = false

  init(at place: LabPlace, _ state: PromptState?, among prompts: Prompts) {
    (self.place, self.prompts, stored) = (place, prompts, state ?? PromptState())
    files = PlaceFiles(at: place, among: prompts, place == .laptop ? stored.files : nil)
  }

  package var directory: String { shell?.process.directory ?? stored.directory ?? place.firstDirectory }

  /// To set it ends an idle shell, and the next command finds what was set.
  package var state: PromptState {
    get {
      var state = stored
      if place == .laptop { state.files = files.tree }
      if let shell, shell.status != nil { (state.directory, state.variables) = (directory, shell.variables) }
      return state
    }
    set {
      if !isBusy { close() }
      stored = newValue
      if place == .laptop, let tree = newValue.files { files.replace(with: tree) }
    }
  }

  /// A second shell on the same files. Its variables and directory are not stored.
  package func sibling() -> PromptSession {
    let sibling = PromptSession(at: place, state, among: prompts)
    sibling.files = files
    return sibling
  }

  /// A prompt like this one, for questions whose variables are not to stay.
  func copyForCheck() -> PromptSession {
    let copy = PromptSession(at: place, state, among: prompts)
    copy.console.onlyLooks = true
    if place != .laptop { copy.files = files }
    if let process = shell?.process, process.isFinished, console.size == nil { copy.shell = copy.driver(of: process) }
    return copy
  }

  func close() {
    shell?.kill()
    stored = state
    shell.take()?.close()
  }

  /// Says that nothing more is typed for the present command.
  package func endInput() {
    hasInputEnded = true
    shell?.send(.endOfInput)
  }

  /// Runs a command. Returns what the prompt has printed since the last one, and the status: nil where the command was
  /// hung up on at its time limit.
  package func run(_ script: String, limit: Duration?) -> (output: [UInt8], status: Int?) {
    if let lack = place.lack(among: prompts.backend.nodeNames) {
      console.write(Array((lack + "\n").utf8))
      return (console.takeOutput(), 1)
    }
    let shell = shell ?? newShell()
    (self.shell, isBusy, hasInputEnded, prompts.startedPrograms) = (shell, true, false, 0)
    shell.run(script)
    var status = shell.waitForEnd(limit: limit)
    files.push()
    if let error = files.error.take() {
      console.write(Array("swarmlab: \(error)\n".utf8))
      status = 1
    }
    isBusy = false
    if script.prefix(while: { $0 != "{" }).trimmed().hasSuffix("()"), script.hasSuffix("}") {
      stored.functions = stored.functions.filter { $0 != script } + [script]
    }
    if hasInputEnded { close() }
    return (console.takeOutput(), status)
  }

  private func newShell() -> ShellDriver {
    var settings = place.shellSettings(on: prompts.backend, for: console)
    settings.directory = directory
    let shell = driver(of: ShellProcess(script: stored.variables + stored.functions.joined(separator: "\n"), settings))
    shell.send(console.size == nil ? .endOfInput : .start)
    if shell.status == nil { shell.kill() }
    return shell
  }

  private func driver(of process: ShellProcess) -> ShellDriver {
    ShellDriver(process, at: place, files: files, console: console, among: prompts) { [console] in console.write($1) }
  }
}

extension LabPlace {
  package var home: String { self == .laptop ? "/home/you" : "/root" }

  var firstDirectory: String { self == .laptop ? "/home/you/lab" : home }

  func shellSettings(on backend: any ClusterBackend, for console: Console) -> ShellProcess.Configuration {
    let environment: Table<String, String> = [
      "COLUMNS": "200", "HOME": home, "SHELL": "/bin/bash", "HOSTNAME": name,
      "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "TERM": "dumb",
      "USER": self == .laptop ? "you" : "root",
    ]
    var settings = ShellProcess.Configuration(
      environment: environment, directory: firstDirectory, processID: 100, isSession: true, isBash: true,
      zeroSeconds: (backend.date.unixNanoseconds - backend.now.nanoseconds) / 1_000_000_000, programs: programs)
    settings.isMachine = true
    // A transcript shows what a real machine says.
    if self != .laptop, console.size != nil { settings.advice = { NodeTools.advice(for: $0) } }
    return settings
  }
}
