/// Asks a SOCKS 5 proxy for a connection. As in Go, the proxy resolves the host's name.
///
/// Source: RFC 1928, and RFC 1929 for the login.
struct SOCKSHandshake: ProxyHandshake {
  private enum Stage {
    case choosingMethod, loggingIn, connecting
  }

  private static let version: UInt8 = 5
  private static let noLoginMethod: UInt8 = 0
  private static let passwordMethod: UInt8 = 2
  private static let loginVersion: UInt8 = 1
  private static let connectCommand: UInt8 = 1
  private static let ipv4AddressType: UInt8 = 1
  private static let nameAddressType: UInt8 = 3
  private static let ipv6AddressType: UInt8 = 4
  private static let failures: [UInt8: String] = [
    2: "connection not allowed by ruleset", 3: "network unreachable", 4: "host unreachable", 5: "connection refused",
  ]

  private let host: String
  private let port: UInt16
  private let login: HTTPProxy.Login?
  private var stage: Stage = .choosingMethod

  init(host: String, port: UInt16, login: HTTPProxy.Login?) {
    self.host = host
    self.port = port
    self.login = login
  }

  var firstMessage: [UInt8] {
    [Self.version] + Self.withLength(login == nil ? [Self.noLoginMethod] : [Self.noLoginMethod, Self.passwordMethod])
  }

  mutating func read(answer: [UInt8]) -> ProxyHandshakeStep {
    if answer.count < 2 { return .wait }
    switch stage {
    case .choosingMethod:
      guard answer[0] == Self.version else { return .fail("does not speak SOCKS 5") }
      if answer[1] == Self.noLoginMethod { return connect() }
      guard answer[1] == Self.passwordMethod, let login else { return .fail("needs a login in its URL") }
      stage = .loggingIn
      return .send([Self.loginVersion] + Self.withLength(login.user.utf8) + Self.withLength(login.password.utf8))
    case .loggingIn:
      return answer[1] == 0 ? connect() : .fail("refused the login")
    case .connecting:
      guard answer[1] == 0 else { return .fail("answered: " + (Self.failures[answer[1]] ?? "error \(answer[1])")) }
      return Self.isWholeReply(answer) ? .open : .wait
    }
  }

  private mutating func connect() -> ProxyHandshakeStep {
    stage = .connecting
    var message: [UInt8] = [Self.version, Self.connectCommand, 0]
    if let address = IPNetwork.bytes(ofAddress: host) {
      message += [address.count == 4 ? Self.ipv4AddressType : Self.ipv6AddressType] + address
    } else {
      message += [Self.nameAddressType] + Self.withLength(host.utf8)
    }
    return .send(message + [UInt8(port >> 8), UInt8(port & 0xFF)])
  }

  /// A reply has four bytes, an address and a port.
  private static func isWholeReply(_ reply: [UInt8]) -> Bool {
    if reply.count < 5 { return false }
    let addressLength = [ipv4AddressType: 4, ipv6AddressType: 16][reply[3]] ?? 1 + Int(reply[4])
    return reply.count >= 4 + addressLength + 2
  }

  private static func withLength(_ bytes: some Collection<UInt8>) -> [UInt8] {
    let sent = bytes.prefix(Int(UInt8.max))
    return [UInt8(sent.count)] + sent
  }
}
