import SimBase
import Testing

@Suite struct PercentEncodingTests {
  @Test func `only unreserved and allowed characters stay unescaped`() {
    #expect(PercentEncoding.encode("aZ9-._~ /+é") == "aZ9-._~%20%2F%2B%C3%A9")
    #expect(PercentEncoding.encode("a/b c".utf8, allowing: "/") == "a/b%20c")
  }

  @Test func `every byte survives encoding and decoding`() {
    let bytes = Array(UInt8.min...UInt8.max)
    #expect(PercentEncoding.decode(PercentEncoding.encode(bytes).utf8, plusIsSpace: true) == bytes)
  }

  @Test(arguments: ["%", "%2", "%zz", "%+1", "100%"])
  func `an invalid escape is left unchanged`(text: String) { #expect(PercentEncoding.decodeText(text) == text) }

  @Test func `a plus sign is a space only on request`() {
    #expect(PercentEncoding.decodeText("a+b%2b") == "a+b+")
    #expect(PercentEncoding.decodeText("a+b%2b", plusIsSpace: true) == "a b+")
  }
}
