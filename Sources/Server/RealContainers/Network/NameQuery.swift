import SimBase
import SimSockets

/// A question to the name server, as a real program has sent it. Source: RFC 1035 §4.1.
struct NameQuery {
  /// What the world is asked. Of other types than A and PTR it has no records, as of AAAA.
  let question: NameQuestion
  /// The message up to the end of its question.
  private let asked: [UInt8]

  /// Nil for what is no question.
  init?(_ message: [UInt8]) {
    var labels: [String] = []
    var place = 12
    while place < message.count, case let size = Int(message[place]), (1..<64).contains(size) {
      labels.append(String(decoding: message.dropFirst(place + 1).prefix(size), as: UTF8.self))
      place += 1 + size
    }
    guard place + 5 <= message.count, message[place] == 0 else { return nil }
    asked = Array(message[..<(place + 5)])
    let type = message.short(at: place + 1)
    question =
      type == 12
      ? NameQuestion(labels.prefix(4).reversed().joined(separator: "."), .pointer)
      : NameQuestion(labels.joined(separator: "."), type == 1 ? .a : .aaaa)
  }

  /// The message that answers it; nil where nobody does.
  func reply(_ answer: NameAnswer) -> [UInt8]? {
    var (records, code): ([[UInt8]], UInt8) = ([], 0)
    switch answer {
    case .addresses(let addresses): records = question.kind == .a ? addresses.map(\.octets) : []
    case .names(let names): records = names.map(NameQuery.labels)
    case .nothing: break
    case .failure: code = 2
    case .unknown: code = 3
    case .silence: return nil
    }
    var message = asked
    message.replaceSubrange(
      2..<12, with: [0x81, 0x80 | code, 0, 1] + UInt16(clamping: records.count).wire + [0, 0, 0, 0])
    for record in records {
      // The question's name, type and class, and Docker's ten minutes to live.
      for part in [[0xC0, 12], Array(asked.suffix(4)), UInt32(600).wire, UInt16(record.count).wire, record] {
        message += part
      }
    }
    return message
  }

  private static func labels(_ name: String) -> [UInt8] {
    name.utf8.split(separator: UInt8(ascii: ".")).flatMap { [UInt8(min($0.count, 63))] + $0.prefix(63) } + [0]
  }
}
