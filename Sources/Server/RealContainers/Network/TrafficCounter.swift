import EngineTypes
import NIOConcurrencyHelpers
import SimBase

/// Counts the IP packets of a real container's interfaces, for `docker stats`. Any thread may use it.
final class TrafficCounter: Sendable {
  private struct Interface {
    let address: UInt32
    var received: (packets: Int64, bytes: Int64) = (0, 0)
    var sent: (packets: Int64, bytes: Int64) = (0, 0)
  }

  private let interfaces: NIOLockedValueBox<[Interface]> = NIOLockedValueBox([])

  func setAddresses(_ addresses: [IPv4Address]) {
    interfaces.withLockedValue { old in
      old = addresses.map { address in old.first { $0.address == address.raw } ?? Interface(address: address.raw) }
    }
  }

  /// Source: RFC 791. The source address is at byte 12, and the destination at byte 16.
  func count(_ packet: [UInt8], isReceived: Bool) {
    guard packet.count >= 20 else { return }
    let own = packet.uint32(at: isReceived ? 16 : 12)
    interfaces.withLockedValue { all in
      guard let index = all.firstIndex(where: { $0.address == own }) else { return }
      let old = isReceived ? all[index].received : all[index].sent
      let new = (packets: old.packets + 1, bytes: old.bytes + Int64(packet.count))
      if isReceived { all[index].received = new } else { all[index].sent = new }
    }
  }

  /// The `networks` object of Docker's statistics; nil without interfaces.
  var statistics: JSON? {
    let fields = interfaces.withLockedValue(\.self).enumerated().map { index, interface in
      let counts: JSON = [
        "rx_bytes": .int(interface.received.bytes), "rx_packets": .int(interface.received.packets), "rx_errors": 0,
        "rx_dropped": 0, "tx_bytes": .int(interface.sent.bytes), "tx_packets": .int(interface.sent.packets),
        "tx_errors": 0, "tx_dropped": 0,
      ]
      return JSON.Field("eth\(index)", counts)
    }
    return fields.isEmpty ? nil : .object(fields)
  }
}
