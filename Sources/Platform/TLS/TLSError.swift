import Crypto
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A TLS failure, worded like Go's `crypto/tls` where Go has an equivalent.
package struct TLSError: Error, Equatable {
  package let reason: String

  package init(reason: String) { self.reason = reason }

  /// Creates an error for invalid certificates or keys. Source: docker/cli `cli/context/docker/load.go`.
  package init(credentials reason: String) { self.reason = "failed to retrieve context tls info: " + reason }

  /// The error when OpenSSL is not installed.
  static let noLibrary = TLSError(
    reason: "TLS needs OpenSSL 1.1.1, 3 or 4 (libssl), and this machine has none: install it, on a Mac with "
      + "`brew install openssl@3`. On Linux, port 2375 speaks plain HTTP")

  /// The names of TLS alerts, by alert number. Source: Go `crypto/tls/alert.go`.
  static let alerts: [Int: String] = [
    10: "unexpected message", 20: "bad record MAC", 40: "handshake failure", 42: "bad certificate",
    43: "unsupported certificate", 44: "revoked certificate", 45: "expired certificate", 46: "unknown certificate",
    47: "illegal parameter", 48: "unknown certificate authority", 49: "access denied", 50: "error decoding message",
    51: "error decrypting message", 70: "protocol version not supported", 71: "insufficient security level",
    80: "internal error", 112: "unrecognized name", 116: "certificate required",
  ]

  /// Returns the error for a host name mismatch, listing the names or addresses that the certificate is valid for.
  ///
  /// Source: Go `crypto/x509/verify.go` (`HostnameError`).
  static func hostnameMismatch(expectedHost peer: String, certificate: [UInt8]) -> TLSError {
    let isAddress = TLSSession.isIPAddress(peer)
    let valid = subjectAlternativeNames(in: certificate, listingIPsInsteadOfDNSNames: isAddress)
    let what =
      if valid.isEmpty {
        isAddress
          ? "cannot validate certificate for \(peer) because it doesn't contain any IP SANs"
          : "certificate is not valid for any names, but wanted to match \(peer)"
      } else {
        "certificate is valid for \(valid.joined(separator: ", ")), not \(peer)"
      }
    return TLSError(reason: "tls: failed to verify certificate: x509: \(what)")
  }

  private static func text(ofAddress bytes: [UInt8]) -> String {
    guard bytes.count == 16 else { return bytes.map(String.init).joined(separator: ".") }
    var buffer = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
    inet_ntop(AF_INET6, bytes, &buffer, socklen_t(INET6_ADDRSTRLEN))
    return String(decoding: buffer.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
  }

  private static func subjectAlternativeNames(in certificate: [UInt8], listingIPsInsteadOfDNSNames addresses: Bool)
    -> [String]
  {
    let fields = DERValue(certificate)?.parts.first?.parts ?? []
    let extensions = fields.last { $0.tag == 0xA3 }?.parts.first?.parts ?? []
    let names = extensions.first { $0.parts.first.map { Array($0.encoding) } == DER.subjectAlternativeName }
    let all = names?.parts.last.flatMap { DERValue(Array($0.content)) }?.parts ?? []
    return all.filter { $0.tag == (addresses ? 0x87 : 0x82) }.map { name in
      addresses ? text(ofAddress: Array(name.content)) : String(decoding: name.content, as: UTF8.self)
    }
  }
}
