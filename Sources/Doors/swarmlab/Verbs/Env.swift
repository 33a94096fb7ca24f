import ArgumentParser
import EngineServer
import EngineTypes

/// Prints what points a shell's docker at a node, and its other programs into the lab.
struct Env: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "env", abstract: "Print the lines that point docker at a node, for `eval`.",
    discussion: """
      With --proxy, programs such as curl reach the nodes by their addresses and names in the lab, too: \
      http://192.168.99.101:8080, http://worker1:8080. By HTTP they reach nothing else then, but for what no_proxy names.
      """)

  @OptionGroup var lab: LabOption
  @Flag(help: "Print the lines that point docker back at the laptop's own engine.") var unset = false
  @Flag(help: "Let programs reach the lab's addresses and names by HTTP; with --unset, no longer.") var proxy = false
  @Argument(help: "The node; without one, the laptop's own Docker in the lab, whose containers are the nodes.")
  var node: String?

  /// Left over from another engine, each of these would break or bend what DOCKER_HOST says.
  private static let others = ShellStart.strayVariables.joined(separator: " ")

  func run() throws {
    if unset {
      Terminal.say("unset DOCKER_HOST \(Env.others)" + (proxy ? " http_proxy no_proxy" : ""))
      return
    }
    let folder = try lab.existing()
    if let node { try folder.checkMachine(node) }
    try folder.checkRuns()
    Terminal.say("export DOCKER_HOST=\"\(try node.map(folder.sockets.host) ?? folder.laptopHost())\"")
    Terminal.say("unset \(Env.others)")
    if proxy { try printProxy(of: folder) }
    Terminal.say("# Run this command to point docker at \(node ?? "the laptop's own Docker in the lab"):")
    let words = [proxy ? "--proxy" : nil, node].compactMap { $0 }.map { " " + $0 }.joined()
    Terminal.say("# eval \"$(\(Terminal.program) env\(lab.typed)\(words))\"")
  }

  private func printProxy(of folder: LabFolder) throws {
    guard let address = try ControlClient(folder).get("/ports")["proxy"].string else {
      throw DoorError.refused(
        "lab \(folder.name) has no proxy, since none of its loopback addresses had a port free. `\(Terminal.program) "
          + "ports\(lab.typed)` shows where published ports answer without one.")
    }
    Terminal.say("export http_proxy=\"http://\(address)\"")
    // The laptop's own programs are not for the lab's proxy.
    Terminal.say("export no_proxy=\"localhost,127.0.0.1\"")
  }
}
