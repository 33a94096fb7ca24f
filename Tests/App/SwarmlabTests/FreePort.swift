import Foundation
import HTTP

/// A TCP port that is free on 127.0.0.1, for a test that must name one in advance.
///
/// It lies below the range from which the system assigns ports, so that no outgoing connection takes it meanwhile.
func freePort() throws -> UInt16 {
  let sockets = (0..<100).lazy.map { _ in
    try? ListeningSocket(on: "127.0.0.1", port: .random(in: 20_000..<28_000), isUDP: false)
  }
  for case let socket? in sockets {
    close(socket.file)
    return socket.number
  }
  throw POSIXError(.EADDRINUSE)
}
