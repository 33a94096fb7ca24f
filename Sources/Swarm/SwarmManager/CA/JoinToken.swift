import Crypto
import SimBase
import SwarmModel

/// A swarm join token: the digest of the root CA to trust, and a secret that determines the node's role.
///
/// Source: moby/swarmkit `ca/config.go`.
public struct JoinToken: Sendable, Equatable {
  /// The SHA-256 digest of the root CA's PEM certificate, as 50 base-36 characters.
  public var digest: String
  /// The random secret, 25 characters long.
  public var secret: String

  /// Generates a token for a root CA.
  init(root: RootCA, rng: inout SeededRNG) {
    digest = base36Text(root.digestBytes, width: 50)
    secret = base36Text(rng.bytes(16), width: 25)
  }

  /// Parses a token; fails if it is malformed (`invalid join token`). As in swarmkit, the alphabet is not checked.
  public init?(_ text: String) {
    let parts = text.split(separator: "-", omittingEmptySubsequences: false).map(String.init)
    let fields: ArraySlice<String>
    switch parts.count {
    case 4 where parts[1] == "1": fields = parts[2...]
    case 5 where parts[1] == "2" && (parts[2] == "0" || parts[2] == "1"): fields = parts[3...]
    default: return nil
    }
    guard parts[0] == "SWMTKN", let digest = fields.first, let secret = fields.last, digest.utf8.count == 50,
      secret.utf8.count == 25
    else { return nil }
    self.digest = digest
    self.secret = secret
  }

  /// The token as text: `SWMTKN-1-<digest>-<secret>`.
  public var text: String { "SWMTKN-1-\(digest)-\(secret)" }

  /// Returns the digest of a PEM root certificate as it appears in a join token: SHA-256, written as 50 base-36
  /// characters.
  public static func certificateDigest(of rootPEM: String) -> String {
    base36Text(SHA256.digest(rootPEM.utf8), width: 50)
  }

  /// The digest in hexadecimal, as error messages show it; nil if it is not a base-36 number of at most 256 bits.
  public var hexDigest: String? {
    var number = [UInt8](repeating: 0, count: 32)
    for byte in digest.utf8 {
      let digit: Int
      switch byte {
      case UInt8(ascii: "0")...UInt8(ascii: "9"): digit = Int(byte) - 48
      case UInt8(ascii: "a")...UInt8(ascii: "z"): digit = Int(byte) - 87
      default: return nil
      }
      var carry = digit
      for i in number.indices.reversed() {
        let value = Int(number[i]) * 36 + carry
        number[i] = UInt8(value & 255)
        carry = value >> 8
      }
      if carry != 0 { return nil }
    }
    return hexText(number)
  }
}
