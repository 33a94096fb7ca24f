import SimBase
import SimSockets

/// An IPv4 packet. Source: RFC 791, 792, 768, 9293; the checksum, RFC 1071.
struct IPv4Packet {
  enum IPProtocolNumber: UInt8 {
    case icmp = 1, tcp = 6, udp = 17
  }

  var kind: IPProtocolNumber
  var source: IPv4Address
  var target: IPv4Address
  /// The payload after the IP header.
  var body: [UInt8]

  /// The MTU of the TUN devices, large enough that packets are never fragmented.
  static let mtu = 65_535

  /// The encoded packet, with the IP and transport checksums filled in.
  var bytes: [UInt8] {
    let ends = source.octets + target.octets
    var head: [UInt8] = [0x45, 0] + UInt16(20 + body.count).bigEndianBytes
    head += [0, 0, 0x40, 0, 64, kind.rawValue, 0, 0] + ends
    head.replaceSubrange(10..<12, with: IPv4Packet.checksum(head))
    let pseudo = kind == .icmp ? [] : ends + UInt16(kind.rawValue).bigEndianBytes + UInt16(body.count).bigEndianBytes
    let checksumOffset =
      switch kind {
      case .tcp: 16
      case .udp: 6
      case .icmp: 2
      }
    var body = body
    body.replaceSubrange(checksumOffset..<checksumOffset + 2, with: IPv4Packet.checksum(pseudo + body))
    return head + body
  }

  private static func checksum(_ bytes: [UInt8]) -> [UInt8] {
    var sum: UInt64 = 0
    (bytes + [0, 0, 0, 0, 0, 0, 0]).withUnsafeBytes { padded in
      guard var word = padded.baseAddress?.assumingMemoryBound(to: UInt64.self) else { return }
      let end = word + padded.count / 8
      while word < end {
        sum &+= word.pointee
        if sum < word.pointee { sum += 1 }
        word += 1
      }
    }
    while sum > 0xFFFF { sum = sum & 0xFFFF + sum >> 16 }
    return withUnsafeBytes(of: ~UInt16(sum)) { Array($0) }
  }
}

extension IPv4Packet {
  /// Parses a packet. Returns nil for an unsupported protocol, a fragment or a truncated packet.
  init?(_ bytes: [UInt8]) {
    guard bytes.count >= 20, bytes[0] >> 4 == 4, bytes.uint16(at: 6) & 0x3FFF == 0,
      let kind = IPProtocolNumber(rawValue: bytes[9]),
      case let start = Int(bytes[0] & 15) * 4, bytes.count >= start + (kind == .tcp ? 20 : 8)
    else { return nil }
    self.init(
      kind: kind, source: IPv4Address(raw: bytes.uint32(at: 12)), target: IPv4Address(raw: bytes.uint32(at: 16)),
      body: Array(bytes[start...]))
  }
}

/// A TCP segment without its port numbers.
struct TCPSegment: Equatable {
  struct Flags: OptionSet {
    let rawValue: UInt8
    static let fin = Flags(rawValue: 1)
    static let syn = Flags(rawValue: 2)
    static let reset = Flags(rawValue: 4)
    static let push = Flags(rawValue: 8)
    static let ack = Flags(rawValue: 16)
  }

  var flags: Flags
  var number: UInt32
  var acknowledged: UInt32
  var window = UInt16.max
  var data: [UInt8] = []

  /// The maximum segment size, in bytes.
  static let maximumDataSize = 16_000

  var bytes: [UInt8] {
    let options: [UInt8] = flags.contains(.syn) ? [2, 4] + UInt16(TCPSegment.maximumDataSize).bigEndianBytes : []
    let size = UInt8(20 + options.count) << 2
    var bytes = number.bigEndianBytes + acknowledged.bigEndianBytes
    for part in [[size, flags.rawValue], window.bigEndianBytes, [0, 0, 0, 0], options, data] { bytes += part }
    return bytes
  }
}

extension TCPSegment {
  init(_ packet: IPv4Packet) {
    let body = packet.body
    self.init(
      flags: Flags(rawValue: body[13]), number: body.uint32(at: 4), acknowledged: body.uint32(at: 8),
      window: body.uint16(at: 14), data: Array(body.dropFirst(Int(body[12] >> 4) * 4)))
  }
}
