import SimBase

/// A failure to decompress data.
public struct DecompressionError: Error, Equatable {
  /// The error message, which names the compression format and the cause of the failure.
  public let message: String
}

/// The compression formats that Docker accepts. Decompression uses the system's libraries.
public enum CompressionFormat: String, CaseIterable, Sendable {
  case gzip, bzip2, xz, zstd

  /// Detects the format from the magic bytes; nil if the data is not compressed.
  public init?(of bytes: some Collection<UInt8>) {
    // pzstd begins with a skippable frame.
    let isSkippable = bytes.first.map { $0 >> 4 == 5 } == true && bytes.dropFirst().starts(with: [0x2A, 0x4D, 0x18])
    guard let format = isSkippable ? .zstd : Self.allCases.first(where: { bytes.starts(with: $0.magic) }) else {
      return nil
    }
    self = format
  }

  private var magic: [UInt8] {
    switch self {
    case .gzip: [0x1F, 0x8B, 8]
    case .bzip2: [0x42, 0x5A, 0x68]
    case .xz: [0xFD, 0x37, 0x7A, 0x58, 0x5A, 0]
    case .zstd: [0x28, 0xB5, 0x2F, 0xFD]
    }
  }

  /// Decompresses a file, including concatenated streams. Uncompressed input is returned unchanged.
  public static func decompress(
    _ bytes: [UInt8], limit: Int = InputLimits.archiveBytes
  ) throws(DecompressionError) -> [UInt8] {
    guard let format = CompressionFormat(of: bytes) else { return bytes }
    // A first pass only measures, so that a file beyond the limit takes no memory.
    var size = 0
    try format.decompressInChunks(bytes) {
      size += $0.count
      return size <= limit
    }
    if size > limit {
      throw DecompressionError(message: "\(format): unpacks to more than the limit of \(limit >> 20) MiB")
    }
    var plain: [UInt8] = []
    plain.reserveCapacity(size)
    try format.decompressInChunks(bytes) {
      plain += $0
      return true
    }
    return plain
  }

  /// Returns up to `count` leading decompressed bytes, ignoring corrupt data. Throws only if the library is missing.
  public static func decompressPrefix(of bytes: [UInt8], count: Int) throws(DecompressionError) -> [UInt8] {
    guard let format = CompressionFormat(of: bytes) else { return Array(bytes.prefix(count)) }
    _ = try SystemDecompressor(format)
    var head: [UInt8] = []
    try? format.decompressInChunks(bytes) {
      head += $0.prefix(count - head.count)
      return head.count < count
    }
    return head
  }

  /// Decompresses the bytes and passes each chunk of output to `consume`, stopping early if it returns false.
  private func decompressInChunks(_ bytes: [UInt8], consume: (ArraySlice<UInt8>) -> Bool) throws(DecompressionError) {
    var rest = bytes[...]
    var buffer = [UInt8](repeating: 0, count: 1 << 18)
    var decoder = try SystemDecompressor(self)
    while true {
      let step = rest.withUnsafeBytes { input in
        buffer.withUnsafeMutableBytes { decoder.decompressChunk(input, into: $0) }
      }
      rest = rest.dropFirst(step.read)
      if !consume(buffer[..<step.written]) { return }
      switch step.status {
      case .more where step.read + step.written > 0: continue
      case .more, .failed: throw DecompressionError(message: "\(self): the data is damaged or cut short")
      case .finished:
        // tar pads what it writes to a pipe with zeros.
        rest = rest.drop { $0 == 0 }
        if rest.isEmpty { return }
        decoder = try SystemDecompressor(self)
      }
    }
  }
}
