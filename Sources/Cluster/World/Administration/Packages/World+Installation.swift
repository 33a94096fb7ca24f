import Engine
import EngineTypes
import Shell
import SimBase
import SimKernel

/// Answers the commands with which tutorials install Docker. A node has Docker already, so each succeeds with a notice.
///
/// Source: docker/docs `content/manuals/engine/install/{debian,ubuntu,centos,fedora,linux-postinstall}.md`. Older
/// tutorials also use `apt-key`, `add-apt-repository`, `gpg` and `lsb_release`.
extension World {
  mutating func runInstallationStep(_ command: inout NodeAdminCommand) throws(NodeAdminCommandError)
    -> NodeAdminCommandResult
  {
    let operands = command.arguments.filter { !$0.hasPrefix("-") }
    switch command.name {
    case "yum", "dnf": return try runYum(&command)
    case "add-apt-repository", "yum-config-manager": return Self.notice(Self.needsNoRepository)
    case "amazon-linux-extras" where operands.contains("docker"): return Self.notice(Self.hasDocker)
    case "apt-key" where ["add", "adv", "fingerprint", "list"].contains(operands.first):
      return Self.notice("a node needs no key for Docker's packages, so none is kept")
    case "gpg" where command.arguments.contains("--dearmor"):
      return try writePlaceholderKey(command, to: operands.first)
    case "lsb_release": return try command.runLSBRelease()
    case "usermod", "gpasswd", "newgrp":
      let words: [Substring] = operands.joined(separator: ",").split(separator: ",")
      guard words.contains(where: { ["docker", "sudo", "wheel"].contains($0) }) else {
        throw command.unsupportedError("this form", use: "every login on a node has root's rights")
      }
      return Self.notice("every login on a node has root's rights, so it can use Docker already")
    default: throw command.unsupportedError("this form", use: "a node has Docker already, so skip its installation")
    }
  }

  static let hasDocker: String = "Docker is installed on this node already, so nothing is changed"
  static let needsNoRepository: String = "a node has Docker's packages already, so no repository is added"

  static func notice(_ text: String) -> NodeAdminCommandResult {
    NodeAdminCommandResult(error: "swarmlab: \(text)\n")
  }

  private mutating func writePlaceholderKey(_ command: NodeAdminCommand, to path: String?) throws(NodeAdminCommandError)
    -> NodeAdminCommandResult
  {
    let key = "A placeholder for a key.\n"
    var reply = Self.notice("a node needs no key for Docker's packages, so this is a placeholder")
    guard let path else {
      reply.output = key
      return reply
    }
    guard path.hasPrefix("/"), command.arguments.contains(where: ["-o", "--output"].contains) else {
      throw command.unsupportedError("this form", use: "use `gpg --dearmor -o ABSOLUTE-PATH`")
    }
    writeNodeFile(key, to: path, on: command.host)
    return reply
  }
}

extension NodeAdminCommand {
  fileprivate func runLSBRelease() throws(NodeAdminCommandError) -> NodeAdminCommandResult {
    let options = try parse(ToolSyntax("a|all i|id d|description r|release c|codename s|short", maxOperands: 0))
    let fields: [(option: String, label: String, value: String)] = [
      ("i", "Distributor ID", "Debian"), ("d", "Description", "Debian GNU/Linux 13 (trixie)"), ("r", "Release", "13"),
      ("c", "Codename", "trixie"),
    ]
    let lines = fields.filter { options.hasOption("a") || options.hasOption($0.option) }.map {
      (options.hasOption("s") ? "" : "\($0.label):\t") + $0.value + "\n"
    }
    return NodeAdminCommandResult(output: lines.joined())
  }
}
