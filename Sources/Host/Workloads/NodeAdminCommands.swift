import SimBase

/// The administration commands that a simulated node supports, and the hints printed for commands that it lacks.
public enum NodeAdminCommands {
  /// The names of the administration commands that affect more than the node they run on. The simulation of the whole
  /// cluster (`World`) runs them.
  static let names: [String] = [
    "exportfs", "firewall-cmd", "halt", "journalctl", "poweroff", "reboot", "service", "shutdown", "systemctl", "ufw",
  ]

  /// Parses a node administration command into the normalized form that the cluster simulation (`World`) runs. Returns
  /// nil for any other command.
  public static func parseAdminCommand(_ commandLine: [String]) -> [String]? {
    guard let path = commandLine.first else { return nil }
    let name = LocallyBuiltImage.baseName(path)
    let rest = commandLine.dropFirst()
    if path.hasPrefix("/etc/init.d/") { return ["service", name] + rest }
    let switchesLink =
      ["ip", "ifconfig"].contains(name) && rest.contains("eth0") && ["up", "down"].contains(rest.last)
    return names.contains(name) || ["netstat", "ss"].contains(name) || switchesLink ? [name] + rest : nil
  }
}
