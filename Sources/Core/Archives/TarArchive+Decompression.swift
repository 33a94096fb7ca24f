import SimBase

extension TarArchive {
  /// Parses a tar archive that may be compressed. Also returns the archive's decompressed bytes, as `plain`.
  public static func decompressAndParse(
    _ bytes: [UInt8], limit: Int = InputLimits.archiveBytes
  ) throws(ReadError) -> (archive: TarArchive, plain: [UInt8]) {
    let plain: [UInt8]
    do { plain = try CompressionFormat.decompress(bytes, limit: limit) } catch { throw ReadError(error.message) }
    return (try TarArchive(reading: plain), plain)
  }

  /// Returns whether the bytes look like the start of a tar archive, compressed or not.
  public static func isArchive(_ bytes: [UInt8]) throws(ReadError) -> Bool {
    do { return isHeader(try CompressionFormat.decompressPrefix(of: bytes, count: 512)) } catch {
      throw ReadError(error.message)
    }
  }
}
