import ArgumentParser
import ClusterControl
import EngineTypes
import LabClient
import LabStore
import OSSupport
import SimBase

/// Prints what SSH clients need to reach a lab's real machines.
struct SSHConfigCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(
    commandName: "ssh-config",
    abstract: "Print an SSH configuration or an Ansible inventory for the nodes of `up --real`.",
    discussion: """
      The lab has its own keys, and your ~/.ssh is not changed.

      Examples:
        swarmlab ssh-config >ssh.conf && ssh -F ssh.conf manager1
        swarmlab ssh-config --ansible >hosts.ini && ansible -i hosts.ini all -m ping
      """)

  @OptionGroup var lab: LabNameOption
  @Flag(help: "Print an Ansible inventory, with the groups managers and workers once there is a swarm.")
  var ansible: Bool = false

  func run() throws {
    let folder = try lab.existingLabFolder()
    guard let real = try folder.readConfiguration().real else {
      throw LabError.refused(
        "the nodes of lab \(folder.name) are simulated, and have no SSH server. "
          + "`\(CommandLineIO.program) up\(lab.nameArgument) --real` makes them real machines.")
    }
    if real.machines == nil { throw LabError.refused(RealMachineSettings.describeAbsence(inLab: folder.name)) }
    try folder.checkRunning()
    let listed: [JSON] = try LabControlSocketClient(folder).get("/machines")["nodes"].array ?? []
    let nodes: [(node: ClusterNode, role: String?)] = listed.map { (ClusterNode(status: $0), $0["role"].string) }
      .filter(\.node.hasRealMachine)
    if nodes.isEmpty { throw LabError.refused("lab \(folder.name) has no machine yet.") }
    let settings = LabSSHConfiguration(folder: folder)
    guard ansible else {
      CommandLineIO.printLine(
        "# For `ssh -F`. In ~/.ssh/config, it would hide real hosts that have these names or addresses.")
      return CommandLineIO.write(settings.text(forHosts: nodes.flatMap { [$0.node.name, $0.node.address] }))
    }
    var lines: [String] = ["[nodes]"] + nodes.map { "\($0.node.name) ansible_host=\($0.node.address)" }
    for role in ["manager", "worker"] where nodes.contains(where: { $0.role == role }) {
      lines += ["", "[\(role)s]"] + nodes.filter { $0.role == role }.map(\.node.name)
    }
    lines += [
      "", "[nodes:vars]", "ansible_user=root", "ansible_python_interpreter=auto_silent", "ansible_ssh_timeout=120",
      "ansible_ssh_common_args=-F \(try settings.writeFile().shellWord)",
      // Ansible shares connections by address, and other labs have the same addresses.
      "ansible_control_path_dir=~/.ansible/cp/swarmlab-\(real.identity.owner.prefix(6))",
    ]
    CommandLineIO.printLine(lines.joined(separator: "\n"))
  }
}

/// The `ProxyCommand` of `ssh-config`: joins standard input and output to a port of a node's machine.
struct SSHProxyCommand: ParsableCommand {
  static let configuration: CommandConfiguration = CommandConfiguration(commandName: "ssh-proxy", shouldDisplay: false)

  @OptionGroup var lab: LabNameOption
  @Argument var host: String
  @Argument var port: UInt16

  /// Ends when either side does.
  private static let relayScript: String =
    #"exec 3<>"/dev/tcp/127.0.0.1/$0" || exit; cat <&3 & cat <&0 >&3 & wait -n; kill $(jobs -p) 2>/dev/null; exit 0"#

  func run() throws {
    let folder = try lab.existingLabFolder()
    try folder.checkRunning()
    guard let node = ClusterNode.find(host, among: try folder.listMachines()), node.hasRealMachine else {
      throw LabError.refused(
        "\(host) is no machine of lab \(folder.name). `\(CommandLineIO.program) status` lists them.")
    }
    let login = NodeLogin(folder: folder, node: node, host: host)
    try login.connect(toPort: port)
    throw try login.run(["bash", "-c", Self.relayScript, String(port)], flags: ["-i"])
  }
}
