#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// Reads the TCP ports on which other containers can reach the programs of this network namespace.
///
/// Source: Linux `Documentation/networking/proc_net_tcp.rst`.
enum ListeningPortReader {
  private static let listenState: Substring = "0A"

  static func readPorts() -> [UInt16] {
    ["/proc/net/tcp", "/proc/net/tcp6"].flatMap { ports(inTable: readStart(of: $0)) }
  }

  /// Returns the ports of a table's listening sockets, except for those that are bound to a loopback address.
  static func ports(inTable table: String) -> [UInt16] {
    table.split(separator: "\n").compactMap { line in
      let columns = line.split(separator: " ", maxSplits: 4)
      guard columns.count > 3, columns[3] == listenState else { return nil }
      let local = columns[1].split(separator: ":")
      guard local.count == 2, !isLoopback(local[0]) else { return nil }
      return UInt16(local[1], radix: 16)
    }
  }

  /// Addresses are written as little-endian words, so 127.0.0.1 is `0100007F`, also where it is mapped into IPv6.
  private static func isLoopback(_ address: Substring) -> Bool {
    address.hasSuffix("7F") || address == "00000000000000000000000001000000"
  }

  /// Reads the first page of a table. Listening sockets come first, and a busy server has thousands of others.
  private static func readStart(of path: String) -> String {
    let file = open(path, O_RDONLY)
    if file < 0 { return "" }
    defer { close(file) }
    var buffer = [UInt8](repeating: 0, count: 4_096)
    let count = read(file, &buffer, buffer.count)
    return String(decoding: buffer[..<max(0, count)], as: UTF8.self)
  }
}
