import SimBase

/// A node's simulated disk: named files of encoded records. Unsynced writes survive a process crash but not a power
/// loss.
///
/// A file is a list of records. It can be appended to, or replaced atomically. A write stays buffered until a sync that
/// began after it completes. The caller waits for that sync before it sends messages that depend on the write.
public struct Disk: Sendable {
  private struct File: Sendable {
    var records = ChunkedList<[UInt8]>()
    /// The file's version number, which changes whenever the file is replaced or truncated. While it stays the same,
    /// records have only been appended.
    var edition: UInt64
    /// How many records would survive a power cut.
    var synced = 0
    /// The file's previous contents, kept while a replacement has not been synced. A power loss restores them.
    var before: ChunkedList<[UInt8]>?
  }

  private var files = SortedMap<String, File>()
  private var lastEdition: UInt64 = 0
  /// How long a sync takes.
  public var syncTime: Duration

  /// Creates an empty disk on which each sync takes `syncTime`.
  public init(syncTime: Duration) { self.syncTime = syncTime }

  /// Returns all records of a file, including unsynced ones; empty if the file does not exist.
  public func records(inFile name: String) -> [[UInt8]] { files[name]?.records.elements(fromSequenceNumber: 0) ?? [] }

  /// Adds a record at the end of a file.
  public mutating func append(_ record: [UInt8], to name: String) {
    if !files.contains(name) { files[name] = File(edition: allocateFileVersion()) }
    files[existing: name].records.append(record)
  }

  /// Replaces a file as a whole.
  public mutating func replaceFileContents(_ name: String, with records: [[UInt8]]) {
    let old = files[name]
    files[name] = File(
      records: ChunkedList(records), edition: allocateFileVersion(), synced: 0,
      before: old?.before ?? old.map { ChunkedList($0.records.elements(fromSequenceNumber: 0).prefix($0.synced)) }
        ?? ChunkedList())
  }

  /// Removes a file immediately and durably.
  public mutating func remove(_ name: String) { files[name] = nil }

  /// Makes all of a file's records durable immediately. Writers of small files also call this to skip the simulated
  /// sync delay.
  public mutating func sync(_ name: String) { sync(name, upToRecordCount: .max) }

  /// Makes the first `count` records of a file durable. `count` is the number of records that the file had when the
  /// sync began.
  public mutating func sync(_ name: String, upToRecordCount count: Int) {
    files.update(name) { file in
      file.synced = Swift.max(file.synced, Swift.min(count, file.records.count))
      file.before = nil
    }
  }

  /// How many records a file has.
  public func recordCount(inFileNamed name: String) -> Int { files[name]?.records.count ?? 0 }

  /// Simulates a power loss, discarding all unsynced writes.
  public mutating func losePower() {
    for (name, file) in files where file.before != nil || file.synced < file.records.count {
      let left = file.before ?? ChunkedList(file.records.elements(fromSequenceNumber: 0).prefix(file.synced))
      files[name] = File(records: left, edition: allocateFileVersion(), synced: left.count)
    }
  }

  /// Returns whether any file on the disk contains this record. It is needed for labs saved in storage format 4 or
  /// earlier, which stored large records separately.
  public func hasRecord(_ record: [UInt8]) -> Bool { files.keys.contains { records(inFile: $0).contains(record) } }

  private mutating func allocateFileVersion() -> UInt64 {
    lastEdition += 1
    return lastEdition
  }
}

extension Disk {
  /// Returns whether the disk is unchanged since an earlier copy.
  public func isUnmodified(since old: Disk) -> Bool { files.sharesStorage(with: old.files) }

  /// Encodes the writes made since `old`, an earlier copy of this disk. When decoding, applies those writes and treats
  /// them as synced.
  public mutating func archiveChanges(_ a: inout Archive, since old: Disk) {
    a.archiveMapChanges(
      of: &files, since: old.files, blankKey: "", blankValue: File(edition: 0),
      isSame: { $0.edition == $1.edition && $0.records.count == $1.records.count }, key: { $0.field(&$1) }
    ) { a, file, former in
      // A file that only grew is written as its new records; any other is written in full.
      var isNew = file.edition != former.edition
      a.field(&isNew)
      if a.isReading && isNew { file.records = ChunkedList() }
      var added = a.isReading ? [] : file.records.elements(fromSequenceNumber: isNew ? 0 : former.records.count)
      // Not shared: a lab stores fields twice, and one lost record would cost a manager its whole swarm.
      a.archiveArray(&added, blank: []) { $0.field(&$1) }
      if a.isReading {
        for record in added { file.records.append(record) }
        file.synced = file.records.count
      }
    }
  }
}
