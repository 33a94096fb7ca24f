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

  /// Returns a hint about what to use instead of a program that nodes do not have.
  public static func missingCommandHint(for name: String) -> String {
    let known = equivalents.first { $0.names.split(separator: " ").contains(name[...]) }?.advice
    return "swarmlab: "
      + (known
        ?? "a node has only the tools in docs/reference/nodes.md; real programs run in containers with `up --containers real`")
  }

  private static let equivalents: [(names: String, advice: String)] = [
    ("iptables ip6tables iptables-save nft", "use `ufw`, `firewall-cmd` or `swarmlab chaos block-port NODE PORT`"),
    ("tc", "use `swarmlab chaos slow NODE 100ms` or `swarmlab chaos lossy NODE 10%`"),
    ("ssh", "use the node's own prompt, or `swarmlab exec NODE COMMAND`"),
    ("scp rsync", "copy files on the laptop, with `docker cp NODE:PATH .` and `docker cp FILE NODE:PATH`"),
    ("yum dnf pacman zypper snap", "use `apt-get install` or `apk add`; Docker, ufw and firewalld are installed"),
    ("nano vim emacs", "write files with `cat >FILE <<EOF` or `sed -i`"),
    ("timedatectl ntpdate chronyc hwclock", "use `swarmlab chaos skew NODE 2h`"),
    ("netplan nmcli dhclient", "change a node's address on the laptop, with `docker network connect --ip`"),
    ("stress stress-ng fallocate", "use `swarmlab chaos oom TASK`, `swarmlab chaos fill-disk NODE` or `swarmlab load`"),
    (
      "tcpdump ipvsadm nsenter conntrack",
      "`swarmlab dashboard` shows the traffic, and `swarmlab ports` where ports lead"
    ),
    ("killall", "use `systemctl stop docker` or `swarmlab chaos kill NODE`"),
    ("dmesg", "use `journalctl -u docker`"), ("lsof nmap", "use `netstat -tuln` or `nc -z HOST PORT`"),
    ("usermod groupmod su", "every shell on a node is root's"),
  ]
}
