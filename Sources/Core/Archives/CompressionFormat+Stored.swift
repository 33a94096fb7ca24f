extension CompressionFormat {
  /// Wraps bytes in a gzip file without compressing them. Compressed output differs between zlib versions, and the
  /// simulation must be reproducible. Source: RFC 1952; RFC 1951, 3.2.4.
  public static func gzipWithoutCompression(_ bytes: [UInt8]) -> [UInt8] {
    func littleEndianBytes(of number: Int, count: Int) -> [UInt8] {
      (0..<count).map { UInt8(truncatingIfNeeded: number >> (8 * $0)) }
    }
    var (file, rest): ([UInt8], ArraySlice<UInt8>) = ([0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 0, 3], bytes[...])
    repeat {
      let block = rest.prefix(0xFFFF)
      rest = rest.dropFirst(block.count)
      file +=
        [rest.isEmpty ? 1 : 0] + littleEndianBytes(of: block.count, count: 2)
        + littleEndianBytes(of: ~block.count, count: 2)
      file += block
    } while !rest.isEmpty
    let checksum = ~bytes.reduce(UInt32.max) { crcTable[Int(UInt8(truncatingIfNeeded: $0) ^ $1)] ^ ($0 >> 8) }
    return file + littleEndianBytes(of: Int(checksum), count: 4) + littleEndianBytes(of: bytes.count, count: 4)
  }

  private static let crcTable: [UInt32] = (0..<256).map { byte in
    (0..<8).reduce(byte) { crc, _ in crc & 1 == 1 ? 0xEDB8_8320 ^ (crc >> 1) : crc >> 1 }
  }
}
