import SimBase

/// SHA-256, for digests that users see: image digests, join tokens, certificates.
///
/// Image layers, build contexts and large request bodies are hashed whole, so speed matters: blocks are compressed
/// in place, and the rounds are unrolled to avoid moving the eight state words.
///
/// Source: FIPS 180-4; checked against NIST's vectors in the tests.
public struct SHA256: Sendable {
  /// The digest length in bytes.
  public static let size = 32

  private var state: [UInt32] = [
    0x6a09_e667, 0xbb67_ae85, 0x3c6e_f372, 0xa54f_f53a, 0x510e_527f, 0x9b05_688c, 0x1f83_d9ab, 0x5be0_cd19,
  ]
  /// Buffered input that does not yet fill a block.
  private var rest: [UInt8] = []
  private var length: UInt64 = 0

  public init() {}

  /// Adds bytes to the hash.
  public mutating func update(_ bytes: some Sequence<UInt8>) {
    if bytes.withContiguousStorageIfAvailable({ compressBlocksAndBufferRest($0) }) == nil {
      Array(bytes).withUnsafeBufferPointer { compressBlocksAndBufferRest($0) }
    }
  }

  /// Pads the input and returns the 32-byte SHA-256 digest.
  public consuming func finalize() -> [UInt8] {
    let bits = length * 8
    var padding: [UInt8] = [0x80]
    padding += [UInt8](repeating: 0, count: (119 - rest.count) % 64)
    for shift in stride(from: 56, through: 0, by: -8) {
      padding.append(UInt8(truncatingIfNeeded: bits >> UInt64(shift)))
    }
    update(padding)
    var digest: [UInt8] = []
    digest.reserveCapacity(32)
    for word in state {
      for shift in stride(from: 24, through: 0, by: -8) {
        digest.append(UInt8(truncatingIfNeeded: word >> UInt32(shift)))
      }
    }
    return digest
  }

  /// The digest of the bytes, all at once.
  public static func digest(_ bytes: some Sequence<UInt8>) -> [UInt8] {
    var sha = SHA256()
    sha.update(bytes)
    return sha.finalize()
  }

  /// The digest of the text's UTF-8 bytes as 64 hexadecimal digits.
  public static func hexDigest(_ text: String) -> String { hexText(digest(text.utf8)) }

  /// Compresses all whole blocks and buffers the remainder.
  private mutating func compressBlocksAndBufferRest(_ bytes: UnsafeBufferPointer<UInt8>) {
    length += UInt64(bytes.count)
    var bytes = bytes[...]
    if !rest.isEmpty {
      let missing = bytes.prefix(64 - rest.count)
      rest += missing
      bytes = bytes[missing.endIndex...]
      if rest.count < 64 { return }
      rest.withUnsafeBufferPointer { SHA256.compress($0, into: &state) }
      rest.removeAll(keepingCapacity: true)
    }
    let whole = bytes.prefix(bytes.count / 64 * 64)
    if !whole.isEmpty { SHA256.compress(UnsafeBufferPointer(rebasing: whole), into: &state) }
    rest += bytes[whole.endIndex...]
  }

  private static func compress(_ blocks: UnsafeBufferPointer<UInt8>, into state: inout [UInt32]) {
    var s0 = state[0]
    var s1 = state[1]
    var s2 = state[2]
    var s3 = state[3]
    var s4 = state[4]
    var s5 = state[5]
    var s6 = state[6]
    var s7 = state[7]
    constants.withUnsafeBufferPointer { constants in
      withUnsafeTemporaryAllocation(of: UInt32.self, capacity: 64) { words in
        for start in stride(from: 0, to: blocks.count, by: 64) {
          computeMessageSchedule(of: blocks, blockStart: start, roundConstants: constants, into: words)
          var a = s0
          var b = s1
          var c = s2
          var d = s3
          var e = s4
          var f = s5
          var g = s6
          var h = s7
          for i in stride(from: 0, to: 64, by: 8) {
            performRound(a, b, c, &d, e, f, g, &h, scheduleWord: words[i])
            performRound(h, a, b, &c, d, e, f, &g, scheduleWord: words[i &+ 1])
            performRound(g, h, a, &b, c, d, e, &f, scheduleWord: words[i &+ 2])
            performRound(f, g, h, &a, b, c, d, &e, scheduleWord: words[i &+ 3])
            performRound(e, f, g, &h, a, b, c, &d, scheduleWord: words[i &+ 4])
            performRound(d, e, f, &g, h, a, b, &c, scheduleWord: words[i &+ 5])
            performRound(c, d, e, &f, g, h, a, &b, scheduleWord: words[i &+ 6])
            performRound(b, c, d, &e, f, g, h, &a, scheduleWord: words[i &+ 7])
          }
          s0 = s0 &+ a
          s1 = s1 &+ b
          s2 = s2 &+ c
          s3 = s3 &+ d
          s4 = s4 &+ e
          s5 = s5 &+ f
          s6 = s6 &+ g
          s7 = s7 &+ h
        }
      }
    }
    state = [s0, s1, s2, s3, s4, s5, s6, s7]
  }

  /// Computes a block's 64-word message schedule, with the round constants already added.
  @inline(__always)
  private static func computeMessageSchedule(
    of blocks: UnsafeBufferPointer<UInt8>, blockStart start: Int, roundConstants constants: UnsafeBufferPointer<UInt32>,
    into words: UnsafeMutableBufferPointer<UInt32>
  ) {
    let block = UnsafeRawBufferPointer(rebasing: UnsafeRawBufferPointer(blocks)[start..<start &+ 64])
    for i in 0..<16 { words[i] = UInt32(bigEndian: block.loadUnaligned(fromByteOffset: i &* 4, as: UInt32.self)) }
    for i in 16..<64 {
      let early = words[i &- 15]
      let late = words[i &- 2]
      let s0 = rotateRight(early, by: 7) ^ rotateRight(early, by: 18) ^ (early &>> 3)
      let s1 = rotateRight(late, by: 17) ^ rotateRight(late, by: 19) ^ (late &>> 10)
      words[i] = words[i &- 16] &+ s0 &+ words[i &- 7] &+ s1
    }
    for i in 0..<64 { words[i] &+= constants[i] }
  }

  @inline(__always)
  private static func performRound(
    _ a: UInt32, _ b: UInt32, _ c: UInt32, _ d: inout UInt32, _ e: UInt32, _ f: UInt32, _ g: UInt32,
    _ h: inout UInt32, scheduleWord word: UInt32
  ) {
    let t1 =
      h &+ (rotateRight(e, by: 6) ^ rotateRight(e, by: 11) ^ rotateRight(e, by: 25)) &+ (g ^ (e & (f ^ g))) &+ word
    d = d &+ t1
    h = t1 &+ (rotateRight(a, by: 2) ^ rotateRight(a, by: 13) ^ rotateRight(a, by: 22)) &+ ((a & b) | (c & (a | b)))
  }

  @inline(__always)
  private static func rotateRight(_ word: UInt32, by n: UInt32) -> UInt32 { (word &>> n) | (word &<< (32 &- n)) }

  private static let constants: [UInt32] = [
    0x428a_2f98, 0x7137_4491, 0xb5c0_fbcf, 0xe9b5_dba5, 0x3956_c25b, 0x59f1_11f1, 0x923f_82a4, 0xab1c_5ed5,
    0xd807_aa98, 0x1283_5b01, 0x2431_85be, 0x550c_7dc3, 0x72be_5d74, 0x80de_b1fe, 0x9bdc_06a7, 0xc19b_f174,
    0xe49b_69c1, 0xefbe_4786, 0x0fc1_9dc6, 0x240c_a1cc, 0x2de9_2c6f, 0x4a74_84aa, 0x5cb0_a9dc, 0x76f9_88da,
    0x983e_5152, 0xa831_c66d, 0xb003_27c8, 0xbf59_7fc7, 0xc6e0_0bf3, 0xd5a7_9147, 0x06ca_6351, 0x1429_2967,
    0x27b7_0a85, 0x2e1b_2138, 0x4d2c_6dfc, 0x5338_0d13, 0x650a_7354, 0x766a_0abb, 0x81c2_c92e, 0x9272_2c85,
    0xa2bf_e8a1, 0xa81a_664b, 0xc24b_8b70, 0xc76c_51a3, 0xd192_e819, 0xd699_0624, 0xf40e_3585, 0x106a_a070,
    0x19a4_c116, 0x1e37_6c08, 0x2748_774c, 0x34b0_bcb5, 0x391c_0cb3, 0x4ed8_aa4a, 0x5b9c_ca4f, 0x682e_6ff3,
    0x748f_82ee, 0x78a5_636f, 0x84c8_7814, 0x8cc7_0208, 0x90be_fffa, 0xa450_6ceb, 0xbef9_a3f7, 0xc671_78f2,
  ]
}

extension HexID {
  /// Creates a deterministic ID from the SHA-256 of a text.
  public init(hashOf text: String) { self.init(bytes: SHA256.digest(text.utf8)) }
}
