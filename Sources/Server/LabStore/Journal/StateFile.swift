import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The lab server's own persistent state, which is stored alongside the simulation's state.
package struct PersistedLabServerState: Sendable, Equatable {
  /// The number of times that the lab has rebooted all its machines from their disks. Each boot uses a different random
  /// seed.
  package var epoch: UInt64 = 0
  /// The journal offset of the first record written since the machines last booted. It is 0 if that record is the first
  /// one after the journal's header.
  var journalStart = 0
  /// The journal's length when this state was written.
  var journalEnd = 0
  /// The CPU time used since the machines last booted, in nanoseconds. It estimates the cost of a replay.
  var work: Int64 = 0
  /// Whether inputs are missing from the journal because the journal reached its size limit or the disk was full. Such
  /// a journal cannot be replayed.
  var hasGap = false
  /// The clock's speed, in virtual seconds per second of wall time.
  package var speed = 1.0
  /// Whether the virtual clock is paused.
  package var isPaused = false
  /// Whether the lab was shut down cleanly.
  package var isStopped = false

  package init() {}
}

extension PersistedLabServerState: Archivable {
  package mutating func archive(_ a: inout Archive) {
    a.field(&epoch)
    a.field(&journalStart)
    a.field(&journalEnd)
    a.field(&work)
    a.field(&hasGap)
    var bits = speed.bitPattern
    a.field(&bits)
    speed = Double(bitPattern: bits)
    a.field(&isPaused)
    a.field(&isStopped)
  }
}

/// The file with a lab's state: one record with the whole state, followed by a record for each change.
///
/// The file is compacted once the changes outgrow the state, so the time to open a lab depends on its size and not on
/// its age. A change is written before its response is sent.
package final class StateFile {
  private let path: String
  /// The blobs that the records refer to.
  package let bodies: BlobStore
  private var file: Int32 = -1
  private var length = 0
  /// The file size, in bytes, at which the state file will next be compacted.
  private var limit = 0
  /// The size of the last whole state, with its blobs.
  private var wholeBytes: Int = 0
  /// The part of the last whole state that is not files, images or logs.
  private(set) var fieldBytes: Int = 0
  /// The size of the changes at which the file is compacted, however large the state is.
  var mostChangeBytes: Int = .max
  private var isDirty = false
  /// The total size of the blobs that the state file refers to.
  private var blobBytes: Int = 0
  /// The total size of the blobs that the state file refers to but that are no longer needed.
  private var removedBytes: Int = 0

  /// The minimum file size, in bytes, at which the state file is compacted.
  private static let leastLimit = 4 << 20

  /// Prepares to write a state file at this path. Nothing is written until `writeFullState`.
  package init(_ path: String, bodies: BlobStore) {
    self.path = path
    self.bodies = bodies
  }

  deinit { if file >= 0 { close(file) } }

  /// Returns whether the chunk at this index holds encoded fields.
  ///
  /// An encoded state is a list of byte chunks. Chunks at even indices hold fields. Chunks at odd indices hold raw
  /// content, such as file data (see `Archive.field(sharing:)`).
  static func isFieldDataChunk(at index: Int) -> Bool { index % 2 == 0 }

  /// Frees the memory of blobs that the simulation has deleted.
  ///
  /// If the deleted blobs amount to more than half of the state's size, the next write compacts the state file.
  func releaseDeletedBlobs() {
    removedBytes += bodies.releaseUnusedAndCountDeletedBytes()
    if removedBytes > max(StateFile.leastLimit, (length + blobBytes) / 2) { limit = 0 }
  }

  /// The estimated size of the state in memory, in bytes. Decoded fields are assumed to take four times their size on
  /// disk.
  var size: Int { 4 * length + blobBytes }

  /// Whether the next write should be the whole state.
  package var needsCompaction: Bool { file < 0 || length > limit || changeBytes > mostChangeBytes }

  /// Whether the changes add more than an eighth to the whole state, even if the file is still small.
  var isWorthCompacting: Bool { changeBytes > wholeBytes / 8 }

  private var changeBytes: Int { length + blobBytes - wholeBytes }

  /// Replaces the file with one that contains the whole state.
  package func writeFullState(
    serverState: PersistedLabServerState, simulationState whole: [[UInt8]],
    keepingBlobsWithDigests others: Set<[UInt8]> = []
  )
    throws(LabError)
  {
    let before = bodies.used
    bodies.clearUsedDigests()
    var written = 0
    let bytes =
      LabFolderFormat.headerLine(forFileKind: "disks")
      + (try encodeStateRecord(serverState: serverState, changes: whole, isFullState: true, bytesWritten: &written))
    try bodies.sync()
    writeLengthFile(length: 0, syncToDisk: true)
    try Files.write(bytes, to: path)
    writeLengthFile(length: bytes.count)
    if file >= 0 { close(file) }
    file = open(path, O_WRONLY | O_APPEND | O_CLOEXEC)
    if file < 0 { throw .system(doing: "write", path, errno) }
    length = bytes.count
    wholeBytes = bytes.count + written
    fieldBytes = whole.indices.filter(Self.isFieldDataChunk(at:)).reduce(0) { $0 + whole[$1].count }
    limit = max(StateFile.leastLimit, 2 * wholeBytes)
    isDirty = false
    blobBytes = written
    removedBytes = 0
    bodies.remove(before.subtracting(bodies.used).subtracting(others))
  }

  /// Encodes a complete state file in memory. Returns the file's bytes, and the blobs that it refers to, keyed by
  /// digest.
  static func encodeFileInMemory(serverState: PersistedLabServerState, simulationState whole: [[UInt8]])
    throws(LabError)
    -> (file: [UInt8], blobs: [[UInt8]: [UInt8]])
  {
    let bodies = BlobStore("")
    bodies.collected = [:]
    var written = 0
    let record = try StateFile("", bodies: bodies).encodeStateRecord(
      serverState: serverState, changes: whole, isFullState: true, bytesWritten: &written)
    return (LabFolderFormat.headerLine(forFileKind: "disks") + record, bodies.collected ?? [:])
  }

  /// Appends a change record to the state file. The record immediately survives a killed process, but survives a power
  /// cut only after `sync` is called.
  package func appendChanges(serverState: PersistedLabServerState, changes: [[UInt8]]) throws(LabError) {
    var written = 0
    let bytes = try encodeStateRecord(
      serverState: serverState, changes: changes, isFullState: false, bytesWritten: &written)
    if !Files.tryWriteAll(toDescriptor: file, bytes: bytes) {
      let failure = errno
      ftruncate(file, off_t(length))
      throw .system(doing: "write", path, failure)
    }
    length += bytes.count
    limit -= written
    blobBytes += written
    isDirty = true
  }

  /// Syncs the appended records and their blobs to disk.
  package func sync() throws(LabError) {
    if !isDirty { return }
    try bodies.sync()
    if !Files.trySync(file) { throw .system(doing: "sync", path, errno) }
    writeLengthFile(length: length)
    isDirty = false
  }

  private func encodeStateRecord(
    serverState: PersistedLabServerState, changes: [[UInt8]], isFullState isWhole: Bool, bytesWritten written: inout Int
  )
    throws(LabError)
    -> [UInt8]
  {
    var archive = Archive()
    var serverState = serverState
    archive.field(&serverState)
    var count = changes.count
    archive.field(&count)
    for (index, piece) in changes.enumerated() {
      let isFields = StateFile.isFieldDataChunk(at: index)
      var isApart = piece.count >= (isFields && !isWhole ? StoredBlob.minimumSize : BlobStore.minimumSize)
      let usedBefore = bodies.used.count
      var stored = isApart ? try bodies.storeReturningDigest(piece) : piece
      if bodies.used.count > usedBefore { written += piece.count }
      // A lost change can be replayed from the journal, but the fields of the whole state need a backup.
      if isApart && isFields && isWhole { try bodies.writeBackupCopy(of: piece, digest: stored) }
      var code = isApart ? bodies.errorCorrectingCode(of: piece, digest: stored) : ErrorCorrectingChecksum()
      archive.field(&isApart, adding: &code)
      archive.field(&stored)
    }
    return ChecksummedRecordCodec.encodeRecord(archive.exactPieces)
  }

  /// Writes the state file's length to a separate `.length` file. This lets a reader tell truncation from an
  /// interrupted write: only a truncated state file is shorter than the stored length.
  private func writeLengthFile(length: Int, syncToDisk synced: Bool = false) {
    let note = open(path + ".length", O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
    if note < 0 { return }
    defer { close(note) }
    _ = Files.tryWriteAll(
      toDescriptor: note, bytes: ChecksummedRecordCodec.encodeRecord([Array(String(length).padded(to: 20).utf8)]))
    if synced { _ = Files.trySync(note) }
  }
}
