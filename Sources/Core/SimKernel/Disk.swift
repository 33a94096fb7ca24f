import SimBase

/// A node's disk: named files of records, in their byte form. What was not synced is lost when the power goes, not when
/// a process dies.
///
/// A file is a list of records that grows at its end and can be replaced as a whole (write beside, sync, rename). A write
/// is buffered until a sync that began after it has ended; the driver waits for that before it sends what depends on it.
public struct Disk: Sendable {
  /// One file.
  private struct File: Sendable {
    var records = ChunkedList<[UInt8]>()
    /// Tells this content from what the file held before it was replaced or cut: within one, records are only added.
    var edition: UInt64
    /// How many records would survive a power cut.
    var synced = 0
    /// What a power cut brings back if the file was replaced and not yet synced.
    var before: ChunkedList<[UInt8]>?
  }

  private var files = Table<String, File>()
  private var lastEdition: UInt64 = 0
  /// How long a sync takes.
  public var syncTime: Duration

  /// An empty disk.
  public init(syncTime: Duration) { self.syncTime = syncTime }

  /// The records of a file, synced or not; none if there is no such file.
  public func records(_ name: String) -> [[UInt8]] { files[name]?.records.elements(from: 0) ?? [] }

  /// Adds a record at the end of a file.
  public mutating func append(_ record: [UInt8], to name: String) {
    if !files.contains(name) { files[name] = File(edition: nextEdition()) }
    files[existing: name].records.append(record)
  }

  /// Replaces a file as a whole.
  public mutating func replace(_ name: String, with records: [[UInt8]]) {
    let old = files[name]
    files[name] = File(
      records: ChunkedList(records), edition: nextEdition(), synced: 0,
      before: old?.before ?? old.map { ChunkedList($0.records.elements(from: 0).prefix($0.synced)) } ?? ChunkedList())
  }

  /// Removes a file; at once and for good.
  public mutating func remove(_ name: String) { files[name] = nil }

  /// Makes everything written so far durable: called when a sync ends for what was there when it began, and by
  /// whoever writes small files for which nothing waits.
  public mutating func sync(_ name: String) { sync(name, upTo: .max) }

  /// Makes the first `count` records of a file durable: the end of a sync that began when there were so many.
  public mutating func sync(_ name: String, upTo count: Int) {
    files.update(name) { file in
      file.synced = Swift.max(file.synced, Swift.min(count, file.records.count))
      file.before = nil
    }
  }

  /// How many records a file has.
  public func count(_ name: String) -> Int { files[name]?.records.count ?? 0 }

  /// The power goes: what was not synced is gone.
  public mutating func losePower() {
    for (name, file) in files where file.before != nil || file.synced < file.records.count {
      let left = file.before ?? ChunkedList(file.records.elements(from: 0).prefix(file.synced))
      files[name] = File(records: left, edition: nextEdition(), synced: left.count)
    }
  }

  /// Whether any file has this record. Up to format 4, a large one was stored by itself.
  public func hasRecord(_ record: [UInt8]) -> Bool { files.keys.contains { records($0).contains(record) } }

  private mutating func nextEdition() -> UInt64 {
    lastEdition += 1
    return lastEdition
  }
}

extension Disk {
  /// Whether nothing has been written to it since an earlier copy was made.
  public func isUntouched(since old: Disk) -> Bool { files.isShared(with: old.files) }

  /// What has been written since an earlier copy of it; when reading, this disk takes that in, as safely written.
  public mutating func archiveChanges(_ a: inout Archive, since old: Disk) {
    a.changes(
      of: &files, since: old.files, "", File(edition: 0),
      isSame: { $0.edition == $1.edition && $0.records.count == $1.records.count }, key: { $0.field(&$1) }
    ) { a, file, former in
      // A file that only grew is continued, any other is written anew.
      var isNew = file.edition != former.edition
      a.field(&isNew)
      if a.isReading && isNew { file.records = ChunkedList() }
      var added = a.isReading ? [] : file.records.elements(from: isNew ? 0 : former.records.count)
      // Not shared: a lab stores fields twice, and one lost record would cost a manager its whole swarm.
      a.list(&added, []) { $0.field(&$1) }
      if a.isReading {
        for record in added { file.records.append(record) }
        file.synced = file.records.count
      }
    }
  }
}
