import EngineTypes
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The types of frame that the lab and a network sidecar exchange, in the framing of `StreamFrameCodec`.
enum SidecarFrameKind: UInt8 {
  /// An IP packet.
  case packet
  /// A DNS message, preceded by the DNS client's address as a `sockaddr_in`.
  case name
  /// Configures the container's network. A frame from the lab carries the container's addresses and files. The
  /// sidecar's reply carries an error message, or is empty on success.
  case setUp
  /// An empty frame from the lab asks which TCP ports the container listens on. The reply has two bytes for each.
  case listeningPorts

  static let askerSize = 16
}

/// The program that runs in a real container's network sidecar. It creates a TUN device for each of the container's
/// lab addresses and a DNS socket at 127.0.0.11, and relays their traffic over stdin and stdout. It makes no decisions.
///
/// Source of the numbers and layouts: Linux `include/uapi/linux/{if,if_tun,route,sockios}.h`.
public struct NetworkSidecarProgram {
  /// The executable path that makes swarmlab run as the network sidecar.
  public static let path = "/swarmlab-plug"
  static let device = "/dev/net/tun"

  private enum IoctlRequest: UInt {
    case addRoute = 0x890B, removeRoute = 0x890C, flags = 0x8914, address = 0x8916, mask = 0x891C, size = 0x8922
    case attach = 0x4004_54CA
  }

  private let names = socket(AF_INET, 2, 0)
  private var devices: [UInt32: (file: Int32, name: [UInt8])] = [:]

  /// Relays traffic until stdin is closed.
  public static func run() -> Never {
    var sidecar = NetworkSidecarProgram()
    _ = withSocketAddress(encodeSocketAddress(0x7F00_000B, port: 53)) { bind(sidecar.names, $0, $1) }
    var frames = StreamFrameCodec()
    var buffer = [UInt8](repeating: 0, count: 1 << 16)
    while true {
      // Handle stdin last, since a frame on it may close devices.
      let files = sidecar.devices.values.map(\.file) + [sidecar.names, 0]
      var waits = files.map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
      poll(&waits, nfds_t(waits.count), -1)
      for wait in waits where wait.revents != 0 {
        var asker = sockaddr()
        var size = socklen_t(SidecarFrameKind.askerSize)
        let count =
          wait.fd == sidecar.names
          ? recvfrom(wait.fd, &buffer, 1 << 16, 0, &asker, &size) : read(wait.fd, &buffer, 1 << 16)
        if count <= 0, wait.fd != sidecar.names { exit(0) }
        let bytes = Array(buffer[..<max(0, count)])
        switch wait.fd {
        case 0:
          for frame in frames.decode(bytes) {
            sidecar.handleFrame(frame.bytes, as: SidecarFrameKind(rawValue: frame.kind))
          }
        case sidecar.names: writeFrame(kind: .name, payload: bytesInHostByteOrder(asker) + bytes)
        default: writeFrame(kind: .packet, payload: bytes)
        }
      }
    }
  }

  private mutating func handleFrame(_ bytes: [UInt8], as kind: SidecarFrameKind?) {
    switch kind {
    case .packet: if let device = devices[bytes.uint32(at: 16)] { write(device.file, bytes, bytes.count) }
    case .name:
      let message = Array(bytes[SidecarFrameKind.askerSize...])
      _ = withSocketAddress(bytes) { sendto(names, message, message.count, 0, $0, $1) }
    case .setUp:
      do {
        try applyNetworkConfig(JSON.parse(bytes))
        writeFrame(kind: .setUp, payload: [])
      } catch { writeFrame(kind: .setUp, payload: Array("\(error)".utf8)) }
    case .listeningPorts:
      writeFrame(kind: .listeningPorts, payload: ListeningPortReader.readPorts().flatMap(\.bigEndianBytes))
    case nil: break
    }
  }

  private mutating func applyNetworkConfig(_ request: JSON) throws {
    let wanted = (request["addresses"].array ?? []).compactMap { $0.string.flatMap(IPv4Subnet.parse) }
    for (address, device) in devices where !wanted.contains(where: { $0.address.raw == address }) {
      close(device.file)
      devices[address] = nil
    }
    for (address, subnet) in wanted where devices[address.raw] == nil { try createTUNDevice(address, in: subnet) }
    // An `rtentry` for a default route that is up and has no gateway. The device name follows at byte 88.
    let route = zeroPadded(
      zeroPadded([], to: 8) + (0..<3).flatMap { _ in encodeSocketAddress(0) } + bytesInHostByteOrder(UInt16(1)), to: 88)
    _ = try? performIoctl(.removeRoute, argument: route)
    if request["leadsOut"] == true, let last = wanted.last, let name = devices[last.address.raw]?.name {
      _ = try name.withUnsafeBytes {
        try performIoctl(.addRoute, argument: route + bytesInHostByteOrder($0.baseAddress))
      }
    }
    for field in request["files"].fields ?? [] {
      guard let file = fopen(field.key, "w") else { throw RealEngineError("\(field.key) cannot be written") }
      fputs(field.value.string ?? "", file)
      fclose(file)
    }
  }

  private mutating func createTUNDevice(_ address: IPv4Address, in subnet: IPv4Subnet) throws {
    let file = open(NetworkSidecarProgram.device, O_RDWR)
    let barePackets: UInt16 = 0x1001
    let name = Array(
      try performIoctl(
        .attach, argument: zeroPadded(Array("eth%d".utf8), to: 16) + bytesInHostByteOrder(barePackets), on: file)[
          ..<16])
    devices[address.raw] = (file, name)
    try performIoctl(.address, argument: name + encodeSocketAddress(address.raw))
    try performIoctl(.mask, argument: name + encodeSocketAddress(~UInt32(subnet.count - 1)))
    try performIoctl(.size, argument: name + bytesInHostByteOrder(Int32(IPv4Packet.mtu)))
    try performIoctl(.flags, argument: name + bytesInHostByteOrder(UInt16(1)))
  }

  @discardableResult
  private func performIoctl(_ control: IoctlRequest, argument request: [UInt8], on file: Int32? = nil) throws -> [UInt8]
  {
    var request = zeroPadded(request, to: 128)
    let outcome = request.withUnsafeMutableBytes { $0.baseAddress.map { ioctl(file ?? names, control.rawValue, $0) } }
    if outcome != 0 {
      throw RealEngineError("\(NetworkSidecarProgram.device), \(control): \(String(cString: strerror(errno)))")
    }
    return request
  }
}

private func writeFrame(kind: SidecarFrameKind, payload bytes: [UInt8]) {
  let frame = StreamFrameCodec.encodeFrame(streamType: kind.rawValue, payload: bytes)
  if write(1, frame, frame.count) != frame.count { exit(1) }
}

private func bytesInHostByteOrder<Value>(_ value: Value) -> [UInt8] { withUnsafeBytes(of: value) { Array($0) } }
private func zeroPadded(_ bytes: [UInt8], to size: Int) -> [UInt8] {
  bytes + repeatElement(0, count: size - bytes.count)
}

private func encodeSocketAddress(_ address: UInt32, port: UInt16 = 0) -> [UInt8] {
  zeroPadded(
    bytesInHostByteOrder(UInt16(AF_INET)) + port.bigEndianBytes + address.bigEndianBytes, to: SidecarFrameKind.askerSize
  )
}

private func withSocketAddress<Value>(_ bytes: [UInt8], _ body: (UnsafePointer<sockaddr>, socklen_t) -> Value) -> Value
{
  var address = bytes.withUnsafeBytes { $0.loadUnaligned(as: sockaddr.self) }
  return body(&address, socklen_t(SidecarFrameKind.askerSize))
}
