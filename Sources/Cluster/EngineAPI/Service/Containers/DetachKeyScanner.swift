import EngineTypes

/// Detects the key sequence that detaches from a container without stopping it; `ctrl-p,ctrl-q` by default.
///
/// Source: moby/term `ascii.go`, `proxy.go`.
struct DetachKeyScanner: Sendable {
  private let keys: [UInt8]
  private var matchedCount = 0

  /// Parses a key sequence such as `ctrl-a,x`; an empty string selects `ctrl-p,ctrl-q`.
  init(_ text: String) throws(APIError) {
    if text.isEmpty {
      keys = [16, 17]
      return
    }
    var keys: [UInt8] = []
    for part in text.split(separator: ",", omittingEmptySubsequences: false) {
      guard let key = DetachKeyScanner.parseKey(part) else {
        throw APIError(.invalidParameter, "Invalid detach keys (\(text)) provided")
      }
      keys.append(key)
    }
    self.keys = keys
  }

  private static func parseKey(_ text: Substring) -> UInt8? {
    let bytes = Array(text.utf8)
    if bytes.count == 1 { return bytes[0] }
    guard text.hasPrefix("ctrl-"), bytes.count == 6 else { return nil }
    switch bytes[5] {
    case UInt8(ascii: "a")...UInt8(ascii: "z"): return bytes[5] - 96
    case UInt8(ascii: "@"): return 0
    case UInt8(ascii: "[")...UInt8(ascii: "_"): return bytes[5] - 64
    default: return nil
    }
  }

  /// Scans typed input. Returns the bytes to forward, and whether the detach sequence was completed.
  mutating func scanForDetachSequence(_ bytes: [UInt8]) -> (passed: [UInt8], isDetached: Bool) {
    var passed: [UInt8] = []
    for byte in bytes {
      if byte == keys[matchedCount] {
        matchedCount += 1
        if matchedCount == keys.count { return (passed, true) }
        continue
      }
      // A partial match was ordinary input after all, so it is forwarded.
      passed += keys.prefix(matchedCount)
      matchedCount = 0
      passed.append(byte)
    }
    return (passed, false)
  }
}
