import SimBase
import SimSockets

/// What tools say of hosts that they cannot reach: the words of busybox's and of C's library.
enum ToolFault {
  /// Of a name without an address: `bad address 'who'`, `who: Name or service not known`.
  static func badHost(_ host: String, _ answer: NameAnswer, _ flavor: NetTool.Flavor) -> String {
    flavor == .busybox ? "bad address '\(host)'" : "\(host): \(lookup(answer))"
  }

  /// Why a name has no address. Source: glibc `gai_strerror`.
  static func lookup(_ answer: NameAnswer) -> String {
    switch answer {
    case .unknown, .addresses, .names: "Name or service not known"
    case .nothing: "No address associated with hostname"
    case .failure, .silence: "Temporary failure in name resolution"
    }
  }

  /// Why a connection came to nothing. Source: `strerror` of musl, and of glibc for Debian's tools.
  static func connect(_ failure: ConnectFailure, _ flavor: NetTool.Flavor) -> String {
    switch failure {
    case .refused: "Connection refused"
    case .noRoute: flavor == .busybox ? "Host is unreachable" : "No route to host"
    case .timedOut: flavor == .busybox ? "Operation timed out" : "Connection timed out"
    }
  }
}
