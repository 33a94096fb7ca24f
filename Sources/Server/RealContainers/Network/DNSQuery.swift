import SimBase
import SimSockets

/// A DNS query from a real program. Source: RFC 1035 §4.1.
struct DNSQuery {
  /// The lookup to pass to the simulated DNS resolver. Query types other than A and PTR are treated as AAAA queries,
  /// which always get an empty answer.
  let question: DNSLookup
  /// The bytes of the DNS query, from its header to the end of its question section.
  private let queryBytes: [UInt8]

  /// Parses a DNS message. Returns nil if it has no valid question.
  init?(_ message: [UInt8]) {
    var labels: [String] = []
    var offset = 12
    while offset < message.count, case let size = Int(message[offset]), (1..<64).contains(size) {
      labels.append(String(decoding: message.dropFirst(offset + 1).prefix(size), as: UTF8.self))
      offset += 1 + size
    }
    guard offset + 5 <= message.count, message[offset] == 0 else { return nil }
    queryBytes = Array(message[..<(offset + 5)])
    let type = message.uint16(at: offset + 1)
    question =
      type == 12
      ? DNSLookup(labels.prefix(4).reversed().joined(separator: "."), .pointer)
      : DNSLookup(labels.joined(separator: "."), type == 1 ? .a : .aaaa)
  }

  /// Encodes the DNS response, or returns nil if the resolver does not respond.
  func encodeResponse(_ answer: DNSLookupResult) -> [UInt8]? {
    var (records, code): ([[UInt8]], UInt8) = ([], 0)
    switch answer {
    case .addresses(let addresses): records = question.kind == .a ? addresses.map(\.octets) : []
    case .names(let names): records = names.map(DNSQuery.encodeDomainName)
    case .noRecords: break
    case .failure: code = 2
    case .unknown: code = 3
    case .timedOut: return nil
    }
    var message = queryBytes
    message.replaceSubrange(
      2..<12, with: [0x81, 0x80 | code, 0, 1] + UInt16(clamping: records.count).bigEndianBytes + [0, 0, 0, 0])
    for record in records {
      // The question's name, type and class, and Docker's TTL of 600 s.
      for part in [
        [0xC0, 12], Array(queryBytes.suffix(4)), UInt32(600).bigEndianBytes, UInt16(record.count).bigEndianBytes,
        record,
      ] {
        message += part
      }
    }
    return message
  }

  private static func encodeDomainName(_ name: String) -> [UInt8] {
    name.utf8.split(separator: UInt8(ascii: ".")).flatMap { [UInt8(min($0.count, 63))] + $0.prefix(63) } + [0]
  }
}
