import Crypto
import Raft
import SimBase
import SimKernel
import SwarmManager

/// A node's two private keys: the key of its TLS certificate, and the data key that encrypts its Raft log.
///
/// Both keys are stored in one file. With autolock, that file is encrypted with the swarm's unlock key. A restarted
/// manager can then read neither the file nor the log until it is unlocked.
///
/// Rotating the unlock key re-encrypts only the file. Enabling autolock generates a new data key, because the old one
/// was stored unencrypted.
///
/// **Differs from Docker:** without autolock the log is not encrypted, whereas Docker encrypts it with a key stored
/// next to it. Enabling autolock keeps the certificate's key, whereas Docker requests a new certificate.
///
/// Source: moby/swarmkit `ca/keyreadwriter.go`, `manager/deks.go`.
struct NodePrivateKeys: Sendable, Archivable {
  /// The contents of the file that stores a node's private keys. They are either unencrypted or encrypted with the
  /// swarm's unlock key.
  enum KeyFileContents {
    case open(NodePrivateKeys)
    case sealed([UInt8])
  }

  /// The version of the archive format.
  static let version: UInt64 = 1

  /// The private key of the node's certificate, 32 bytes.
  var certificateKey: [UInt8] = []
  /// The key that encrypts the manager's Raft log; empty without autolock.
  var dataKey: [UInt8] = []

  init() {}

  mutating func archive(_ a: inout Archive) {
    var version = NodePrivateKeys.version
    a.field(&version)
    if version != NodePrivateKeys.version { a.markCorrupt() }
    a.field(&certificateKey)
    a.field(&dataKey)
  }

  /// Encodes the secrets file, encrypted with the unlock key if there is one.
  func encodeFile(lockedBy key: UnlockKey?) -> [UInt8] {
    guard let key else { return [0] + archived() }
    return [1] + SealedBox.seal(archived(), key: key.bytes)
  }

  /// Parses a secrets file; nil if it is damaged.
  static func parseFile(_ bytes: [UInt8]) -> KeyFileContents? {
    let rest = Array(bytes.dropFirst())
    switch bytes.first {
    case 0: return NodePrivateKeys(archived: rest).map { .open($0) }
    case 1: return .sealed(rest)
    default: return nil
    }
  }

  /// Decrypts an encrypted secrets file; nil if the key is wrong.
  init?(_ sealed: [UInt8], unlockedBy key: UnlockKey) {
    guard let bytes = SealedBox.open(sealed, key: key.bytes), let secrets = NodePrivateKeys(archived: bytes) else {
      return nil
    }
    self = secrets
  }

  /// Encrypts a Raft log record for the disk, if there is a data key.
  func encryptRecord(_ record: [UInt8]) -> [UInt8] { dataKey.isEmpty ? record : SealedBox.seal(record, key: dataKey) }

  /// Decrypts a Raft log record from the disk; nil if it is damaged.
  func decryptRecord(_ record: [UInt8]) -> [UInt8]? { dataKey.isEmpty ? record : SealedBox.open(record, key: dataKey) }
}

/// Reads and writes the node's swarm files: identity, secrets and Raft log.
extension SwarmNode {
  mutating func saveIdentity() {
    guard let identity = swarm?.identity else { return }
    disk.replaceFileContents(SwarmNode.identityFile, with: [identity.archived()])
    disk.sync(SwarmNode.identityFile)
  }

  mutating func savePrivateKeysToDisk() {
    guard let member = swarm else { return }
    disk.replaceFileContents(SwarmNode.secretsFile, with: [member.secrets.encodeFile(lockedBy: member.lockKey)])
    disk.sync(SwarmNode.secretsFile)
  }

  /// Re-encrypts this node's secrets with a new unlock key, or stores them unencrypted if `key` is nil.
  mutating func setUnlockKey(_ key: UnlockKey?) {
    guard let member = swarm, member.identity != nil, member.lockKey != key else { return }
    let records = readDecryptedWALRecords()
    swarm?.lockKey = key
    if key == nil {
      swarm?.secrets.dataKey = []
    } else if member.lockKey == nil {
      swarm?.secrets.dataKey = rng.bytes(32)
    }
    savePrivateKeysToDisk()
    let secrets = swarm?.secrets ?? NodePrivateKeys()
    if secrets.dataKey == member.secrets.dataKey || records.isEmpty { return }
    // The record count is preserved, so that a sync in progress still covers the right records.
    disk.replaceFileContents(SwarmNode.walFile, with: records.map(secrets.encryptRecord))
    disk.sync(SwarmNode.walFile)
  }

  private func readDecryptedWALRecords() -> [[UInt8]] {
    let secrets = swarm?.secrets ?? NodePrivateKeys()
    return disk.records(inFile: SwarmNode.walFile).compactMap(secrets.decryptRecord)
  }

  mutating func createWAL() {
    guard let id = swarm?.manager?.value.raftID else { return }
    let first: [RaftWALRecord<ManagerLogEntry>] = [.owner(id)]
    replaceWALContents(with: RaftWAL.encodeFile(first))
  }

  /// Replaces the whole Raft log on disk.
  mutating func replaceWALContents(with bytes: [UInt8]) {
    disk.replaceFileContents(SwarmNode.walFile, with: [encryptRecord(bytes)])
    disk.sync(SwarmNode.walFile)
  }

  func encryptRecord(_ record: [UInt8]) -> [UInt8] { swarm?.secrets.encryptRecord(record) ?? record }

  func readWAL() -> RaftPersistedState<ManagerLogEntry>? {
    try? RaftWAL.replay(readDecryptedWALRecords(), payloadType: ManagerLogEntry.self).durable
  }
}
