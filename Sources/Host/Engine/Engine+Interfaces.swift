import Crypto
import Shell
import SimBase
import SimSockets
import Workloads

/// Simulates `ip`, `ifconfig`, `route`, `netstat` and `ss` inside a container.
///
/// Source: busybox `networking`, iproute2; measured on a real 28.5.2 engine, where interfaces are named in the order in
/// which their networks were joined, and `docker_gwbridge` follows the first overlay.
extension Engine {
  private struct NetworkInterface {
    var name: String
    var number: Int
    var mac: String
    var address: IPv4Address
    var record: EngineNetwork

    var subnet: IPv4Subnet { record.subnet ?? IPv4Subnet(containing: address, prefixLength: 24) }
    var mtu: Int { record.linkMTU - record.tunnelOverhead }
    var mask: IPv4Address {
      IPv4Address(raw: subnet.prefixLength == 0 ? 0 : ~UInt32(0) << UInt32(32 - subnet.prefixLength))
    }
  }

  /// Returns the output of a command that lists network information, such as `ip address`. Returns nil for any other
  /// command.
  func outputOfNetworkListingCommand(_ commandLine: [String], of containerNumber: ContainerNumber) -> String? {
    let container = disk.containers[existing: containerNumber]
    let interfaces = networkInterfaces(of: container, containerNumber: containerNumber)
    let plain = commandLine.dropFirst().filter { !$0.hasPrefix("-") }
    let wanted = plain.last.flatMap { name in (interfaces.map(\.name) + ["lo"]).contains(name) ? name : nil }
    let shown = interfaces.filter { wanted == nil || $0.name == wanted }
    let hasLoopback = wanted == nil || wanted == "lo"
    switch commandLine.first?.split(separator: "/").last {
    case "ip":
      let object = plain.first ?? "address"
      if "route".hasPrefix(object) { return formatIPRouteOutput(interfaces) }
      if "neighbour".hasPrefix(object) || "neighbor".hasPrefix(object) { return "" }
      let hasAddresses = !"link".hasPrefix(object)
      let isBusybox = containerHasBusybox(container)
      let text = formatIPAddressOutput(
        shown, includeLoopback: hasLoopback, includeAddresses: hasAddresses, isBusybox: isBusybox)
      return commandLine.contains("-o") || commandLine.contains("-oneline")
        ? formatIPOutputAsOneLine(text, isAddressListing: hasAddresses) : text
    case "ifconfig": return formatIfconfigOutput(shown, includeLoopback: hasLoopback)
    case "route": return formatRoutingTable(interfaces)
    case "arp": return ""
    case "netstat", "ss":
      return NetstatRow.formatListing(
        of: listeningPorts(of: containerNumber).map { NetstatRow($0.number, $0.transport) },
        commandLine: commandLine)
    default: return nil
    }
  }

  /// Returns the error output of a network command, such as `ip`, that changes settings or is not simulated. Returns
  /// nil for a command that only lists information.
  func unsupportedNetworkCommandError(_ commandLine: [String], of containerNumber: ContainerNumber) -> String? {
    let name = commandLine[0].split(separator: "/").last ?? ""
    let plain = commandLine.dropFirst().filter { !$0.hasPrefix("-") }
    let verbs = ["add", "a", "append", "change", "del", "delete", "flush", "replace", "set", "exec"]
    let changes =
      switch name {
      case "ifconfig": plain.count > 1
      case "arp": commandLine.contains("-s") || commandLine.contains("-d")
      default: plain.dropFirst(name == "ip" ? 1 : 0).first.map(verbs.contains) ?? false
      }
    let objects = ["address", "link", "route", "neighbour", "neighbor"]
    if !changes {
      guard name == "ip", let object = plain.first, !objects.contains(where: { $0.hasPrefix(object) }) else {
        return nil
      }
      return "ip: '\(object)' is not modelled; there are address, link and route\n"
    }
    if !disk.containers[existing: containerNumber].host.value.capabilities.contains(
      LinuxCapabilities(named: "NET_ADMIN") ?? [])
    {
      let otherCall = plain.contains("set") ? "SIOCSIFFLAGS" : "RTNETLINK answers"
      let call = commandLine.contains("mtu") ? "SIOCSIFMTU" : otherCall
      return "\(name): \(call): Operation not permitted\n"
    }
    return
      "\(name): changing interfaces and routes is not modelled; use `swarmlab chaos mtu`, `chaos cut`, or for a node's "
      + "address `docker network connect --ip` on the laptop\n"
  }

  /// Returns the error output of `ip link show` or `ip address show` for an unknown device; otherwise nil.
  func unknownInterfaceErrorOutput(_ commandLine: [String], of containerNumber: ContainerNumber) -> String? {
    let plain = commandLine.dropFirst().filter { !$0.hasPrefix("-") && $0 != "dev" }
    guard commandLine.first?.split(separator: "/").last == "ip", plain.count == 3,
      "link".hasPrefix(plain[0]) || "address".hasPrefix(plain[0]), "show".hasPrefix(plain[1])
    else { return nil }
    let container = disk.containers[existing: containerNumber]
    let name = plain[2]
    if (networkInterfaces(of: container, containerNumber: containerNumber).map(\.name) + ["lo", "up"]).contains(name) {
      return nil
    }
    return containerHasBusybox(container) ? "ip: can't find device '\(name)'\n" : "Device \"\(name)\" does not exist.\n"
  }

  /// Throws if a new endpoint requests an interface name that the container already uses.
  func checkInterfaceNameIsFree(of endpoint: ContainerEndpoint, in containerNumber: ContainerNumber) throws(EngineError)
  {
    let container = disk.containers[existing: containerNumber]
    guard let name = endpoint.interfaceName,
      networkInterfaces(of: container, containerNumber: containerNumber).contains(where: { $0.name == name })
    else { return }
    throw .network(.interfaceExists(name, link: "veth" + SHA256.hexDigest("\(container.id) \(name)").prefix(7)))
  }

  private func containerHasBusybox(_ container: Container) -> Bool {
    (memory.personas[container.image]?.value.toolbox ?? .busybox) == .busybox
  }

  /// Reformats a listing as `ip -o` does: one line per link or address, with backslashes replacing line breaks.
  private func formatIPOutputAsOneLine(_ listing: String, isAddressListing ofAddresses: Bool) -> String {
    if !ofAddresses { return listing.replacing("\n ", with: "\\ ") }
    var text = ""
    var device = ""
    for line in listing.replacing("\n       ", with: "\\       ").split(separator: "\n") {
      if line.hasPrefix("    inet") { text += "\(device)\(line)\n" }
      if line.first != " " { device = line.split { $0 == ":" || $0 == "@" }.prefix(2).joined(separator: ":") }
    }
    return text
  }

  private func networkInterfaces(of container: Container, containerNumber: ContainerNumber) -> [NetworkInterface] {
    var found: [NetworkInterface] = []
    let chosen = container.endpoints.compactMap(\.interfaceName)
    var free = (0...).lazy.map { "eth\($0)" }.filter { !chosen.contains($0) }.makeIterator()
    func addInterface(_ endpoint: ContainerEndpoint) {
      guard let address = endpoint.address, let record = disk.networks[endpoint.network] else { return }
      let position = found.count
      let mac = endpoint.macAddress(in: container.id, isOverlay: record.driver == "overlay") ?? ""
      // Interface indexes come in veth pairs: one end is in the container, the other on the host.
      found.append(
        NetworkInterface(
          name: endpoint.interfaceName ?? free.next() ?? "", number: 7 + 4 * containerNumber.raw + 2 * position,
          mac: mac,
          address: address, record: record))
    }
    for endpoint in container.endpoints {
      addInterface(endpoint)
      if found.count == 1, let gateway = container.gatewayEndpoint { addInterface(gateway) }
    }
    return found
  }

  private func formatIPAddressOutput(
    _ interfaces: [NetworkInterface], includeLoopback hasLoopback: Bool, includeAddresses hasAddresses: Bool,
    isBusybox: Bool
  ) -> String {
    let forever = "       valid_lft forever preferred_lft forever\n"
    var text = ""
    if hasLoopback {
      let rest = isBusybox ? "qdisc noqueue qlen 1000" : "qdisc noqueue state UNKNOWN group default qlen 1000"
      text += "1: lo: <LOOPBACK,UP,LOWER_UP> mtu 65536 \(rest)\n"
      text += "    link/loopback 00:00:00:00:00:00 brd 00:00:00:00:00:00\n"
      if hasAddresses {
        text += "    inet 127.0.0.1/8 scope host lo\n\(forever)    inet6 ::1/128 scope host \n\(forever)"
      }
    }
    for one in interfaces {
      let flags = isBusybox ? "<BROADCAST,MULTICAST,UP,LOWER_UP,M-DOWN>" : "<BROADCAST,MULTICAST,UP,LOWER_UP>"
      let rest = isBusybox ? "qdisc noqueue " : "qdisc noqueue state UP group default "
      text += "\(one.number): \(one.name)@if\(one.number + 1): \(flags) mtu \(one.mtu) \(rest)\n"
      text += "    link/ether \(one.mac) brd ff:ff:ff:ff:ff:ff\(isBusybox ? "" : " link-netnsid 0")\n"
      if hasAddresses {
        text += "    inet \(one.address)/\(one.subnet.prefixLength) brd \(one.subnet.last) scope global \(one.name)\n"
        text += forever
      }
    }
    return text
  }

  private func defaultGateway(_ interfaces: [NetworkInterface]) -> (address: IPv4Address, name: String)? {
    let interface = interfaces.first { $0.record.driver == "bridge" && !$0.record.isInternal }
    return interface.flatMap { interface in interface.record.gateway.map { ($0, interface.name) } }
  }

  private func formatIPRouteOutput(_ interfaces: [NetworkInterface]) -> String {
    let first = defaultGateway(interfaces).map { "default via \($0.address) dev \($0.name) \n" } ?? ""
    let rows = interfaces.sorted { $0.subnet < $1.subnet }.map { one in
      "\(one.subnet) dev \(one.name) scope link  src \(one.address) \n"
    }
    return first + rows.joined()
  }

  private func formatRoutingTable(_ interfaces: [NetworkInterface]) -> String {
    func formatRouteRow(
      destination target: String, gateway: String, mask: String, flags: String, interface name: String
    )
      -> String
    {
      target.padded(to: 16) + gateway.padded(to: 16) + mask.padded(to: 16) + flags.padded(to: 6)
        + "0      0        0 \(name)\n"
    }
    var text = "Kernel IP routing table\n"
    text += "Destination     Gateway         Genmask         Flags Metric Ref    Use Iface\n"
    if let interface = defaultGateway(interfaces) {
      text += formatRouteRow(
        destination: "default", gateway: interface.address.description, mask: "0.0.0.0", flags: "UG",
        interface: interface.name)
    }
    for one in interfaces.sorted(by: { $0.subnet < $1.subnet }) {
      text += formatRouteRow(
        destination: one.subnet.base.description, gateway: "*", mask: one.mask.description, flags: "U",
        interface: one.name)
    }
    return text
  }

  private func formatIfconfigOutput(_ interfaces: [NetworkInterface], includeLoopback hasLoopback: Bool) -> String {
    var text = ""
    for one in interfaces {
      text += """
        \(one.name.padded(to: 10))Link encap:Ethernet  HWaddr \(one.mac.uppercased())  
                  inet addr:\(one.address)  Bcast:\(one.subnet.last)  Mask:\(one.mask)
                  UP BROADCAST RUNNING MULTICAST  MTU:\(one.mtu)  Metric:1
                  RX packets:13 errors:0 dropped:0 overruns:0 frame:0
                  TX packets:3 errors:0 dropped:0 overruns:0 carrier:0
                  collisions:0 txqueuelen:0 
                  RX bytes:1182 (1.1 KiB)  TX bytes:126 (126.0 B)


        """
    }
    if !hasLoopback { return text }
    return text + """
      lo        Link encap:Local Loopback  
                inet addr:127.0.0.1  Mask:255.0.0.0
                UP LOOPBACK RUNNING  MTU:65536  Metric:1
                RX packets:0 errors:0 dropped:0 overruns:0 frame:0
                TX packets:0 errors:0 dropped:0 overruns:0 carrier:0
                collisions:0 txqueuelen:1000 
                RX bytes:0 (0.0 B)  TX bytes:0 (0.0 B)


      """
  }
}

extension ContainerEndpoint {
  /// The requested interface name; nil for the first free `ethN`.
  fileprivate var interfaceName: String? { settings?.value.driverOptions["com.docker.network.endpoint.ifname"] }
}
