import Crypto
import SimBase
import Testing

/// Source: NIST, "Cryptographic Algorithm Validation Program", SHA-256 examples.
@Suite struct SHA256Tests {
  @Test(
    "SHA-256 digests match NIST's vectors",
    arguments: [
      ("", "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"),
      ("abc", "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"),
      (
        "abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq",
        "248d6a61d20638b8e5c026930c3e6039a33ce45964ff2167f6ecedd419db06c1"
      ),
    ])
  func vectors(text: String, digest: String) { #expect(SHA256.hexDigest(text) == digest) }

  @Test("a million characters hashed in chunks give the same digest as in one piece") func million() {
    var sha = SHA256()
    for _ in 0..<1000 { sha.update(repeatElement(UInt8(ascii: "a"), count: 1000)) }
    #expect(hexText(sha.finalize()) == "cdc76e5c9914fb9281a1c7e284d73e67f1809a48a497200e046d39ccc7112cd0")
  }

  @Test("bytes of every length up to three blocks digest alike in one piece and in two")
  func lengths() {
    var all = SHA256()
    for count in 0..<200 {
      let bytes = (0..<count).map { UInt8(truncatingIfNeeded: $0 * 7) }
      let digest = SHA256.digest(bytes)
      var parted = SHA256()
      parted.update(bytes[..<(count / 3)])
      parted.update(bytes[(count / 3)...])
      #expect(parted.finalize() == digest)
      all.update(digest)
    }
    // Python's `hashlib` has the same.
    #expect(hexText(all.finalize()) == "0a716dcd52ebb45d547cf893c2616d1641ae3c122398e759ddeb1d0698a65c1a")
  }
}
