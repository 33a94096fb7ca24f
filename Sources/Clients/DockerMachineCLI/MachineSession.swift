import DockerCLI
import SimBase

/// One run of docker-machine: the user's files and terminal, and the engine that the machines are containers of.
final class MachineSession {
  /// The flags before the command, with the user's own folder as a default.
  static func flags(in host: any CLIHost) -> [MachineFlag] {
    [
      MachineFlag(.bool, "debug", "D", usage: "Enable debug mode"),
      MachineFlag(
        .text, "storage-path", "s", standard: (host.environment("HOME") ?? "/root") + "/.docker/machine",
        variable: "MACHINE_STORAGE_PATH", usage: "Configures storage path"),
      MachineFlag(.text, "tls-ca-cert", variable: "MACHINE_TLS_CA_CERT", usage: "CA to verify remotes against"),
      MachineFlag(.text, "tls-ca-key", variable: "MACHINE_TLS_CA_KEY", usage: "Private key to generate certificates"),
      MachineFlag(.text, "tls-client-cert", variable: "MACHINE_TLS_CLIENT_CERT", usage: "Client cert to use for TLS"),
      MachineFlag(
        .text, "tls-client-key", variable: "MACHINE_TLS_CLIENT_KEY", usage: "Private key used in client TLS auth"),
      MachineFlag(
        .text, "github-api-token", variable: "MACHINE_GITHUB_API_TOKEN",
        usage: "Token to use for requests to the Github API"),
      MachineFlag(
        .bool, "native-ssh", variable: "MACHINE_NATIVE_SSH", usage: "Use the native (Go-based) SSH implementation."),
      MachineFlag(
        .text, "bugsnag-api-token", variable: "MACHINE_BUGSNAG_API_TOKEN",
        usage: "BugSnag API token for crash reporting"),
      help, MachineFlag(.bool, "version", "v", usage: "print the version"),
    ]
  }
  static let help = MachineFlag(.bool, "help", "h", usage: "show help")

  let host: any CLIHost
  /// The name that docker-machine was called by, and its words as typed.
  let line: [String]
  let store: MachineStore
  /// Where the engine is that has the machines.
  let address: String?
  private let door: (String) -> String?
  /// Where messages go: `env` and `config` keep standard output for the shell.
  var messages = CLIStream.output

  init(
    host: any CLIHost, engine address: String?, door: @escaping (String) -> String?, line: [String], storage: String
  ) {
    self.door = door
    self.host = host
    self.address = address
    self.line = line
    store = MachineStore(host: host, root: cleanPath(host.absolute(storage)))
  }

  /// The machines; the first look at them says hello to the engine.
  private(set) lazy var inventory = Inventory(
    engine: EngineCalls(address: address, host: host), store: store, door: door)

  /// The name that the program was called by, for hints.
  var program: String { line[0] }

  /// Writes text to standard output as it is.
  func write(_ text: String) { host.write(Array(text.utf8), to: .output) }
  /// Writes a result's line to standard output.
  func print(_ line: String) { write(line + "\n") }
  /// Writes a line of what is going on.
  func say(_ line: String) { host.write(Array((line + "\n").utf8), to: messages) }
  /// Writes lines that a machine's driver says.
  func say(_ lines: [String], of machine: String) { for line in lines { say("(\(machine)) \(line)") } }
  /// Writes an error's line.
  func complain(_ line: String) { host.write(Array((line + "\n").utf8), to: .error) }

  /// Asks a question on standard output; what begins with a `y` confirms.
  ///
  /// Throws the words of Go's `fmt.Scanln` where there is no answer.
  func confirms(_ question: String) throws(Failure) -> Bool {
    write(question + " (y/n): ")
    var bytes: [UInt8] = []
    while !bytes.contains(UInt8(ascii: "\n")), let more = host.readInput() { bytes += more }
    if bytes.isEmpty { throw Failure("EOF") }
    let answer = String(decoding: bytes.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self).trimmed()
    if answer.isEmpty { throw Failure("unexpected newline") }
    return answer.lowercased().hasPrefix("y")
  }
}
