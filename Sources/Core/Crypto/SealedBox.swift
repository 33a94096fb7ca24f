import SimBase

/// Deterministic authenticated encryption with a symmetric key.
///
/// An HMAC authenticates the plaintext, and its first half is the nonce. The keystream is SHA-256 over key, nonce and
/// counter. Encryption therefore uses no RNG, and equal plaintexts give equal ciphertexts.
///
/// **Differs from Docker:** Docker uses NaCl's secretbox (XSalsa20 and Poly1305). In both, the data is unreadable
/// without the key, and a wrong key is detected.
///
/// Source: moby/swarmkit `manager/encryption/nacl.go` for what is encrypted; FIPS 198-1 for the HMAC; RFC 5297 for
/// deriving the nonce from the MAC.
public enum SealedBox {
  private static let sealSize = SHA256.size
  /// The nonce length, chosen so that key, nonce and counter fit into one SHA-256 block.
  private static let nonceSize = 16

  /// Encrypts and authenticates the bytes.
  public static func seal(_ bytes: [UInt8], key: [UInt8]) -> [UInt8] {
    let seal = SHA256.hmac(bytes, key: key + [2])
    return seal + xorWithKeystream(bytes[...], key: key, nonce: seal.prefix(nonceSize))
  }

  /// Decrypts the bytes; nil if the key is wrong or the data was modified.
  public static func open(_ sealed: [UInt8], key: [UInt8]) -> [UInt8]? {
    guard sealed.count >= sealSize else { return nil }
    let bytes = xorWithKeystream(sealed[sealSize...], key: key, nonce: sealed.prefix(nonceSize))
    return SHA256.hmac(bytes, key: key + [2])[...] == sealed[..<sealSize] ? bytes : nil
  }

  private static func xorWithKeystream(_ bytes: ArraySlice<UInt8>, key: [UInt8], nonce: ArraySlice<UInt8>) -> [UInt8] {
    var result: [UInt8] = []
    result.reserveCapacity(bytes.count)
    // Hash the prefix that all blocks share only once.
    var head = SHA256()
    head.update(key)
    head.update(CollectionOfOne(1))
    head.update(nonce)
    var counter: UInt32 = 0
    var rest = bytes
    while !rest.isEmpty {
      var block = head
      for shift in stride(from: UInt32(24), through: 0, by: -8) {
        block.update(CollectionOfOne(UInt8(truncatingIfNeeded: counter >> shift)))
      }
      for (byte, mask) in zip(rest, block.finalize()) { result.append(byte ^ mask) }
      rest = rest.dropFirst(SHA256.size)
      counter += 1
    }
    return result
  }
}
