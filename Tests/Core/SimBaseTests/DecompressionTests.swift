import Archives
import SimBase
import Testing

@Suite struct DecompressionTests {
  static let plain = Array(String(repeating: "hello ", count: 50).utf8)
  static let samples = [
    "H4sIAAAAAAACA8tIzcnJV8gYJYkgAcFIQlksAQAA",
    "QlpoOTFBWSZTWQ/0ydwAAEqRAEAAAkSgACClRgZoNRYi+ixFpFwu5IpwoSAf6ZO4",
    "/Td6WFoAAATm1rRGAgAhARYAAAB0L+Wj4AErAA5dADQZSe6N6V/B8LIVlAAAAAAA3nCaWIXjReAAASqsAgAAAJFIvHqxxGf7AgAAAAAEWVo=",
    "KLUv/QRYbQAAMGhlbGxvIAEAI1FLEdzdfsw=",
  ]

  @Test(
    "every gzip member is decompressed within the size limit, and corrupt data is rejected",
    arguments: zip(CompressionFormat.allCases, samples))
  func members(format: CompressionFormat, sample: String) throws {
    let packed = try #require(Base64.decode(sample))
    let twice = packed + packed + [0, 0, 0, 0]
    #expect(try CompressionFormat.decompress(twice, limit: 600) == Self.plain + Self.plain)
    var flipped = packed
    flipped[packed.count - 3] ^= 1
    for bad in [twice, Array(packed.dropLast(2)), flipped] {
      let error = #expect(throws: DecompressionError.self) { try CompressionFormat.decompress(bad, limit: 599) }
      #expect(error?.message.hasPrefix(format.rawValue) == true)
    }
  }

  @Test("a large user ID survives a tar archive")
  func owner() {
    var (archive, item) = (TarArchive(), TarArchive.Item(path: "a", kind: .file([1]), mode: 0o644))
    item.user = 1_234_567_890
    archive.add(item)
    #expect(TarArchive(archive.bytes)?.items.first?.user == 1_234_567_890)
  }
}
