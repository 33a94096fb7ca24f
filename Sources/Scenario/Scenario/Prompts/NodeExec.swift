import Shell
import SimBase

/// `docker exec [-it] NODE CMD …` or `docker-machine ssh NODE CMD …` on the laptop, where NODE is a node of the lab.
struct NodeExec {
  var node: String
  var command: [String]
  var environment: [String] = []
  var directory: String?
  var takesInput = false

  init?(_ words: [String]) {
    guard words.count > 2 else { return nil }
    var rest = words.dropFirst()
    if words[0] == "docker-machine" {
      // What is left of the options, such as --native-ssh, changes how one gets there and not what runs.
      rest = rest.drop { $0.hasPrefix("--") }
      guard rest.popFirst() == "ssh", let name = rest.popFirst(), !rest.isEmpty else { return nil }
      node = name
      command = ["sh", "-c", rest.joined(separator: " ")]
      directory = "/root"
      return
    }
    guard words[0] == "docker" else { return nil }
    if rest.first == "container" { rest.removeFirst() }
    guard rest.popFirst() == "exec" else { return nil }
    while let word = rest.first, word.hasPrefix("-") {
      rest.removeFirst()
      switch word {
      case "-e", "--env": environment.append(rest.popFirst() ?? "")
      case "-w", "--workdir": directory = rest.popFirst()
      case "-u", "--user", "--env-file", "--detach-keys": _ = rest.popFirst()
      case "-i", "-it", "-ti", "--interactive": takesInput = true
      case "-t", "--tty", "--privileged": break
      default:
        // A detached or misspelt exec is the engine's own business.
        if !word.hasPrefix("--env=") && !word.hasPrefix("--workdir=") { return nil }
        let (name, value) = (word.prefix { $0 != "=" }, String(word.drop { $0 != "=" }.dropFirst()))
        if name == "--env" { environment.append(value) } else { directory = value }
      }
    }
    guard let name = rest.popFirst(), !rest.isEmpty else { return nil }
    node = name
    command = Array(rest)
  }

  /// Its process, on a node whose prompt has these settings.
  func process(like prompt: ShellProcess.Configuration) -> ShellProcess {
    var configuration = prompt
    configuration.isSession = false
    configuration.directory = directory ?? "/"
    for setting in environment {
      let parts = setting.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
      configuration.environment[parts[0]] = parts.count > 1 ? parts[1] : ""
    }
    return ShellProcess(command: command, configuration)
  }
}
