import SimBase

/// The key that decrypts a manager's data when autolock is on.
///
/// Source: moby/swarmkit `manager/encryption/encryption.go`.
public struct UnlockKey: Sendable, Equatable {
  /// The key's 32 bytes.
  public let bytes: [UInt8]

  /// Generates a random key.
  public init(rng: inout SeededRNG) { bytes = rng.bytes(32) }

  /// Parses `SWMKEY-1-` followed by 43 base64 characters; fails otherwise (`invalid key string`).
  public init?(_ text: String) {
    guard text.hasPrefix("SWMKEY-1-"), let bytes = Base64.decode(String(text.dropFirst(9))), bytes.count == 32 else {
      return nil
    }
    self.bytes = bytes
  }

  /// The key as users see it: `SWMKEY-1-` followed by the bytes in unpadded base64.
  public var text: String { "SWMKEY-1-" + Base64.encode(bytes, padded: false) }
}
