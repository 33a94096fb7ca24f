import SimBase
import SimSockets

/// A listening socket, as `netstat` and `ss` show it. Established connections are too short-lived to be listed.
public struct NetstatRow: Sendable {
  public let port: UInt16
  public let transport: TransportProtocol
  let address: String
  /// The owning program; empty for a kernel socket or if unknown.
  let program: String

  public init(_ port: UInt16, _ transport: TransportProtocol, at address: String = "0.0.0.0", of program: String = "") {
    self.port = port
    self.transport = transport
    self.address = address
    self.program = program
  }

  /// Returns the output of a `netstat` or `ss` command line for these sockets.
  public static func formatListing(of sockets: [NetstatRow], commandLine: [String]) -> String {
    let letters = commandLine.dropFirst().filter { $0.hasPrefix("-") && !$0.hasPrefix("--") }.joined()
    let wanted = [("t", TransportProtocol.tcp), ("u", .udp)].filter { letters.includes($0.0) }.map(\.1)
    let shown = sockets.filter { wanted.isEmpty || wanted.contains($0.transport) }
    func programColumnText(for socket: NetstatRow) -> String { letters.includes("p") ? socket.program : "" }
    if commandLine.first?.hasSuffix("ss") == true {
      let rows = shown.map { socket in
        let address = socket.address == "::" ? "*" : socket.address
        return (socket.transport == .tcp ? "LISTEN" : "UNCONN").padded(to: 9) + "0".padded(to: 9) + "511".padded(to: 9)
          + "\(address):\(socket.port)".padded(to: 23) + "\(address):* \(programColumnText(for: socket))".trimmed()
          + "\n"
      }
      return "State    Recv-Q   Send-Q   Local Address:Port     Peer Address:Port\n" + rows.joined()
    }
    let rows = shown.map { socket in
      socket.transport.name.padded(to: 6) + "     0      0 " + "\(socket.address):\(socket.port)".padded(to: 24)
        + (socket.address == "::" ? ":::*" : "0.0.0.0:*").padded(to: 24)
        + (socket.transport == .tcp ? "LISTEN" : "").padded(to: 12) + programColumnText(for: socket) + "\n"
    }
    return "Active Internet connections (only servers)\n"
      + "Proto Recv-Q Send-Q Local Address           Foreign Address         State       \n" + rows.joined()
  }
}
