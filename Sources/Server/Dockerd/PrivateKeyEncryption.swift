import Crypto
import OSSupport
import SimBase
import TLS

/// Encrypts a private key in the format that swarmkit and openssl read: PBKDF2 with HMAC-SHA1, then AES-256-CBC.
///
/// **Differs from Docker:** one round of PBKDF2 instead of 2048. An unlock key is 32 random bytes, and needs no
/// stretching.
///
/// Source: RFC 5958, 3; RFC 8018, 5.2 and 6.2; moby/swarmkit `ca/pkcs8/pkcs8.go`.
enum PrivateKeyEncryption {
  private static let pbes2 = DER.oid(0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 1, 5, 13)
  private static let pbkdf2 = DER.oid(0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 1, 5, 12)
  private static let aes256CBC = DER.oid(0x60, 0x86, 0x48, 1, 0x65, 3, 4, 1, 42)

  /// Encrypts a PEM key. The salt and the initialisation vector derive from the inputs, so the result is repeatable.
  static func encryptPEM(_ pem: String, password: [UInt8]) throws(LabError) -> String {
    let plaintext = PEM.parseBlocks(in: pem).flatMap(\.bytes)
    let digest = SHA256.digest(password + plaintext)
    let salt = Array(digest.prefix(8))
    let vector = Array(digest.suffix(16))
    let method = DER.sequence(
      DER.sequence(pbkdf2, DER.sequence(DER.octetString(salt), DER.integer([1]))),
      DER.sequence(aes256CBC, DER.octetString(vector)))
    let ciphertext: [UInt8]
    do throws(TLSError) {
      let key = try PasswordCipher.deriveKey(from: password, salt: salt, rounds: 1)
      ciphertext = try PasswordCipher.encrypt(plaintext, key: key, initialisationVector: vector)
    } catch {
      throw .refused("the node's key cannot be encrypted: \(error.reason)")
    }
    return PEM.encode(
      label: "ENCRYPTED PRIVATE KEY", bytes: DER.sequence(DER.sequence(pbes2, method), DER.octetString(ciphertext)))
  }
}
