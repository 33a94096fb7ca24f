import Crypto
import SimBase

/// Encrypts a private key in the format that swarmkit and openssl read: PBKDF2 with HMAC-SHA1, then AES-256-CBC.
///
/// **Differs from Docker:** one round of PBKDF2 instead of 2048. An unlock key is 32 random bytes, and needs no
/// stretching.
///
/// Source: RFC 5958, 3; RFC 8018, 5.2 and 6.2; RFC 2104; moby/swarmkit `ca/pkcs8/pkcs8.go`.
enum PrivateKeyEncryption {
  private static let pbes2 = DER.oid(0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 1, 5, 13)
  private static let pbkdf2 = DER.oid(0x2A, 0x86, 0x48, 0x86, 0xF7, 0x0D, 1, 5, 12)
  private static let aes256CBC = DER.oid(0x60, 0x86, 0x48, 1, 0x65, 3, 4, 1, 42)

  /// Encrypts a PEM key with a password of at most 64 bytes.
  static func encryptPEM(_ open: String, password: [UInt8]) -> String {
    let plain = PEM.parseBlocks(in: open).flatMap(\.bytes)
    let noise = SHA256.digest(password + plain)
    let salt = Array(noise.prefix(8))
    let vector = Array(noise.suffix(16))
    let key = [1, 2].flatMap { block in hmac(salt + [0, 0, 0, block], key: password) }
    let method = DER.sequence(
      DER.sequence(pbkdf2, DER.sequence(DER.octetString(salt), DER.integer([1]))),
      DER.sequence(aes256CBC, DER.octetString(vector)))
    let sealed = AES256(key: Array(key.prefix(32))).encryptCBC(plain, after: vector)
    return PEM.encode("ENCRYPTED PRIVATE KEY", DER.sequence(DER.sequence(pbes2, method), DER.octetString(sealed)))
  }

  private static func hmac(_ bytes: [UInt8], key: [UInt8]) -> [UInt8] {
    let block = key + [UInt8](repeating: 0, count: 64 - key.count)
    let inner = SHA1.digest(block.map { $0 ^ 0x36 } + bytes)
    return SHA1.digest(block.map { $0 ^ 0x5C } + inner)
  }
}

/// AES-256, for encryption only. Source: FIPS 197.
struct AES256 {
  private var roundKeys: [UInt8]

  /// The S-box: each byte's inverse in the field, found among the powers of 3, under an affine map.
  private static let box: [UInt8] = {
    let powers = Array(sequence(first: UInt8(1)) { $0 ^ galoisFieldDouble($0) }.prefix(256))
    var box = [UInt8](repeating: 0x63, count: 256)
    for (byte, inverse) in zip(powers.dropLast(), powers.reversed()) {
      for shift in 0...4 { box[Int(byte)] ^= inverse << shift | inverse >> (8 - shift) }
    }
    return box
  }()

  /// Expands a 32-byte key.
  init(key: [UInt8]) {
    roundKeys = key
    for offset in stride(from: 32, to: 240, by: 4) {
      var word = Array(roundKeys.suffix(4))
      if offset % 16 == 0 { word = word.map { AES256.box[Int($0)] } }
      if offset % 32 == 0 { word = [word[1] ^ UInt8(1) << (offset / 32 - 1), word[2], word[3], word[0]] }
      roundKeys += zip(word, roundKeys[(offset - 32)...]).map(^)
    }
  }

  /// Encrypts bytes in CBC mode with PKCS#7 padding. `vector` is the initialisation vector.
  func encryptCBC(_ bytes: [UInt8], after vector: [UInt8]) -> [UInt8] {
    let missing = 16 - bytes.count % 16
    let padded = bytes + [UInt8](repeating: UInt8(missing), count: missing)
    var chain = vector
    for offset in stride(from: 0, to: padded.count, by: 16) {
      chain += encryptBlock(zip(chain.suffix(16), padded[offset...]).map(^))
    }
    return Array(chain.dropFirst(16))
  }

  private func encryptBlock(_ block: [UInt8]) -> [UInt8] {
    var state = zip(block, roundKeys).map(^)
    for round in 1...14 {
      // Row r moves r columns to the left.
      state = (0..<16).map { (index: Int) in AES256.box[Int(state[index * 5 % 16])] }
      if round < 14 {
        state = stride(from: 0, to: 16, by: 4).flatMap { AES256.mixColumn(Array(state[$0...].prefix(4))) }
      }
      state = zip(state, roundKeys[(16 * round)...]).map(^)
    }
    return state
  }

  private static func mixColumn(_ column: [UInt8]) -> [UInt8] {
    let sum = column.reduce(0, ^)
    return zip(column, column.dropFirst() + column).map { byte, next in byte ^ sum ^ galoisFieldDouble(byte ^ next) }
  }

  private static func galoisFieldDouble(_ byte: UInt8) -> UInt8 { byte << 1 ^ (byte >= 0x80 ? 0x1B : 0) }
}
