import SimBase

@testable import Shell

/// Drives a shell to its end, as a host does: time jumps from deadline to deadline, programs answer at once.
final class ShellRunner {
  struct Answer {
    var out = ""
    var err = ""
    var status = 0
  }

  /// A fake external program. It receives its command and a closure that reads standard input, and returns nil if no
  /// such program exists.
  typealias Program = (ExternalCommand, _ input: () -> String) -> Answer?

  var files: FileTree
  var shell: ShellProcess
  var now = Instant.zero
  var out = ""
  var err = ""
  /// Standard output and standard error in the order of writing.
  var both = ""
  var program: Program
  private var rng = SeededRNG(seed: 7, label: "shell")
  private var queue: [ShellAction] = []
  private var fed: [ExternalProcessID: [UInt8]] = [:]
  private var fullyFed: Set<ExternalProcessID> = []

  static let usualFiles: FileTree = {
    var files = FileTree()
    for path in ["/tmp", "/root", "/etc", "/bin"] { try? files.makeDirectory(path, at: .zero) }
    return files
  }()

  init(_ shell: ShellProcess, files: FileTree = ShellRunner.usualFiles, program: @escaping Program = { _, _ in nil }) {
    self.shell = shell
    self.files = files
    self.program = program
  }

  static let configuration = ShellProcess.Configuration(
    environment: ["HOME": "/root", "PATH": "/bin"], directory: "/tmp", processID: 10)

  /// Runs a script to its end.
  static func run(
    _ script: String, input: String = "", files: FileTree = usualFiles, arguments: [String] = [],
    program: @escaping Program = { _, _ in nil }
  ) -> ShellRunner {
    let shell = ShellProcess(script: script, arguments: arguments, configuration)
    let runner = ShellRunner(shell, files: files, program: program)
    runner.send(.bytes(Array(input.utf8)))
    runner.send(.endOfInput)
    runner.finish()
    return runner
  }

  func send(_ input: ShellInput) {
    var out = Outbox<ShellAction>()
    shell.step(input, at: now, files: &files, rng: &rng, into: &out)
    queue += out.drain()
    while !queue.isEmpty { perform(queue.removeFirst()) }
  }

  /// Lets time pass until the shell has ended, or nothing will happen any more; at most two virtual hours.
  func finish() {
    while shell.exitStatus == nil, let next = shell.nextDeadline, next < .zero + .hours(2) {
      now = max(now, next)
      send(.wake)
    }
  }

  func advance(by duration: Duration) {
    let end = now + duration
    while let next = shell.nextDeadline, next <= end {
      now = max(now, next)
      send(.wake)
    }
    now = end
  }

  var status: Int? { shell.exitStatus }

  private func perform(_ action: ShellAction) {
    switch action {
    case .write(let stream, let bytes):
      let text = String(decoding: bytes, as: UTF8.self)
      both += text
      if stream == .output { out += text } else { err += text }
    case .run(let id, let command):
      guard let answer = program(command, { self.input(of: id) }) else { return send(.notFound(id)) }
      send(.wrote(id, .output, Array(answer.out.utf8)))
      send(.wrote(id, .error, Array(answer.err.utf8)))
      send(.ended(id, status: answer.status))
    case .feed(let id, let bytes): fed[id, default: []] += bytes
    case .endFeed(let id): fullyFed.insert(id)
    case .signal, .exit, .notModelled, .missedFile: break
    }
  }

  private func input(of id: ExternalProcessID) -> String {
    send(.wantsInput(id))
    while !fullyFed.contains(id), let next = shell.nextDeadline {
      now = max(now, next)
      send(.wake)
    }
    return String(decoding: fed[id] ?? [], as: UTF8.self)
  }
}
