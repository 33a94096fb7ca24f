import SimBase

/// What a customer or an alert reports of an incident.
enum IncidentSymptom: String, CaseIterable {
  case refused, hangs, gateway, error, missing, flickers, partial
  case swarm, checkout, replicas, nodes

  /// Prints the HTTP status and curl's exit status of two requests to each address.
  static let probe: String =
    "for url in <urls> <urls>; do curl -s -m 2 -o /dev/null -w '%{http_code} ' $url<site-path>; echo $?; done"

  /// Reads the outputs of `probe` and of `monitor`. Returns nil if `monitor` has no alert.
  init?(answers: [String], alerts: [String]) {
    func hasAlert(_ name: String) -> Bool { alerts.contains { $0.hasPrefix("ALERT \(name)") } }
    let failures = answers.compactMap(Self.init(answer:))
    if hasAlert("site"), failures.count == answers.count {
      self = failures.max { a, b in failures.count { $0 == a } < failures.count { $0 == b } } ?? .error
    } else if hasAlert("swarm") {
      self = .swarm
    } else if hasAlert("site") {
      self = failures.contains(.missing) ? .flickers : .partial
    } else if let alerted = [Self.checkout, .nodes, .replicas].first(where: { hasAlert($0.rawValue) }) {
      self = alerted
    } else {
      return nil
    }
  }

  private init?(answer: String) {
    switch answer {
    case "200 0": return nil
    case "404 0": self = .missing
    case "502 0": self = .gateway
    case "000 7": self = .refused
    case "000 28": self = .hangs
    default: self = .error
    }
  }

  /// The placeholder of the first hint.
  var hint: String { [.swarm, .replicas, .nodes].contains(self) ? "<hint-\(self)>" : "<hint-site>" }
}
