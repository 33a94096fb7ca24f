import SimBase
import SimSockets

// How questions to the resolver and its answers read on the wire: what `nslookup` and `dig` share.

extension NameQuestion {
  /// What is asked for under a type, or, without one, for a name or an address.
  static func records(of name: String, type: String) -> [Kind] {
    switch type {
    case "": IPv4Address(typed: name) != nil ? [.pointer] : [.a, .aaaa]
    case "A": [.a]
    case "AAAA": [.aaaa]
    case "PTR": [.pointer]
    default: [.other(type)]
    }
  }

  /// The name as it goes over the wire: an address turned round.
  var wireName: String { kind == .pointer ? IPv4Address(typed: name)?.pointerName ?? name : name }

  /// The record's type: `A`, `PTR`.
  var typeName: String {
    switch kind {
    case .host, .a: "A"
    case .aaaa: "AAAA"
    case .pointer: "PTR"
    case .other(let type): type
    }
  }
}

extension NameAnswer {
  /// The fault's code in an answer; nil for one without fault.
  var rcode: String? {
    switch self {
    case .unknown: "NXDOMAIN"
    case .failure, .silence: "SERVFAIL"
    case .addresses, .names, .nothing: nil
    }
  }

  /// What the records hold, in their order.
  var values: [String] {
    switch self {
    case .addresses(let addresses): addresses.map(\.description)
    case .names(let names): names
    case .nothing, .unknown, .failure, .silence: []
    }
  }

  /// The records as `nslookup` shows them, with what the name of a host ends in.
  func lines(_ question: NameQuestion, dot: String) -> [String] {
    let name = question.wireName
    return values.map { value in
      switch question.kind {
      case .host, .a, .aaaa: "Name:\t\(name)\nAddress: \(value)"
      case .pointer: "\(name)\tname = \(value)\(value.hasSuffix(".") ? "" : dot)"
      case .other("TXT"): "\(name)\ttext = \"\(value)\""
      case .other("MX"): "\(name)\tmail exchanger = \(value)"
      case .other("NS"): "\(name)\tnameserver = \(value)"
      case .other("CNAME"): "\(name)\tcanonical name = \(value)"
      case .other: "\(name)\t\(value)"
      }
    }
  }
}
