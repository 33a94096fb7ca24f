import EngineTypes
import NIOConcurrencyHelpers
import SimBase

/// Keeps a sidecar's counts of the IP packets of its container's interfaces, for `docker stats`. Any thread may use it.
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

  func record(_ counters: SidecarFrame) {
    interfaces.withLockedValue { all in
      for record in counters.records(ofSize: 36) {
        guard let index = all.firstIndex(where: { $0.address == record.uint32(at: 0) }) else { continue }
        let counts = (0..<4).map { Int64(clamping: record.littleEndianUInt64(at: 4 + 8 * $0)) }
        (all[index].received, all[index].sent) = ((counts[0], counts[1]), (counts[2], counts[3]))
      }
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
