/// Password-based encryption with the system's OpenSSL: PBKDF2 with HMAC-SHA1, and AES-256 in CBC mode.
package enum PasswordCipher {
  private static let keyLength: Int = 32
  private static let blockLength: Int = 16

  /// Derives an AES-256 key from a password.
  package static func deriveKey(from password: [UInt8], salt: [UInt8], rounds: Int32) throws(TLSError) -> [UInt8] {
    let library = try OpenSSL.load()
    var key = [UInt8](repeating: 0, count: keyLength)
    let status = library.deriveKey(
      password, Int32(password.count), salt, Int32(salt.count), rounds, Int32(keyLength), &key)
    guard status == 1 else { throw TLSError(reason: "OpenSSL could not derive a key with PBKDF2") }
    return key
  }

  /// Encrypts bytes with a 32-byte key and a 16-byte initialisation vector, adding PKCS#7 padding.
  package static func encrypt(_ plaintext: [UInt8], key: [UInt8], initialisationVector: [UInt8]) throws(TLSError)
    -> [UInt8]
  {
    precondition(key.count == keyLength && initialisationVector.count == blockLength)
    let library = try OpenSSL.load()
    let cipher = library.newCipher()
    defer { library.freeCipher(cipher) }
    var body = [UInt8](repeating: 0, count: plaintext.count + blockLength)
    var bodyLength: Int32 = 0
    var lastBlock = [UInt8](repeating: 0, count: blockLength)
    var lastBlockLength: Int32 = 0
    guard cipher != nil, library.startEncryption(cipher, library.aes256CBC(), nil, key, initialisationVector) == 1,
      library.encrypt(cipher, &body, &bodyLength, plaintext, Int32(plaintext.count)) == 1,
      library.finishEncryption(cipher, &lastBlock, &lastBlockLength) == 1
    else { throw TLSError(reason: "OpenSSL could not encrypt with AES-256-CBC") }
    return Array(body.prefix(Int(bodyLength)) + lastBlock.prefix(Int(lastBlockLength)))
  }
}
