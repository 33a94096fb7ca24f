import SimBase
import Testing

/// Source: RFC 4648 §10.
@Suite struct Base64Tests {
  @Test(
    "base64 matches the RFC's test vectors and round-trips",
    arguments: [
      ("", ""), ("f", "Zg=="), ("fo", "Zm8="), ("foo", "Zm9v"), ("foob", "Zm9vYg=="), ("fooba", "Zm9vYmE="),
      ("foobar", "Zm9vYmFy"),
    ])
  func vectors(plain: String, text: String) {
    #expect(Base64.encode(Array(plain.utf8)) == text)
    #expect(Base64.decode(text) == Array(plain.utf8))
    #expect(Base64.decode(String(text.prefix { $0 != "=" })) == Array(plain.utf8))
  }

  @Test("invalid base64 decodes to nil", arguments: ["a", "ab!c", "a=bc"])
  func refusal(text: String) { #expect(Base64.decode(text) == nil) }

  @Test(
    "strict base64 decoding reports the same error offset as Go",
    arguments: [
      ("not base64!", 3), ("wxyz-", 4), ("abc", 0), ("abcde", 4), ("I'm not base64 encoded", 1), ("Zg=", 3),
      ("Zg=a", 2),
      ("Zg==Zg==", 4), ("=", 0), ("Zm9v\n=", 5),
    ])
  func strictRefusal(text: String, place: Int) {
    let refusal = #expect(throws: Base64.CorruptInputError.self) { try Base64.decodeStrictly(text) }
    #expect(refusal?.byteOffset == place)
  }

  @Test(
    "strict base64 decoding skips line breaks", arguments: [("Zm9v\nYg=\r\n=\n", "foob"), ("Zm9v", "foo"), ("", "")])
  func strictReading(text: String, plain: String) throws {
    #expect(try Base64.decodeStrictly(text) == Array(plain.utf8))
  }

  @Test("both the standard and the URL-safe base64 alphabets are decoded") func alphabets() {
    #expect(Base64.decode("-_8=") == Base64.decode("+/8="))
  }
}
