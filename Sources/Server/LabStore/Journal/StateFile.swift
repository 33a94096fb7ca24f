import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// What a lab's listener must not forget, beside its world.
package struct ServerState: Sendable, Equatable {
  /// How often all machines have started together from their disks: each time draws its own dice.
  package var epoch: UInt64 = 0
  /// Where the epoch's records begin in the journal; 0 for behind the header.
  var journalStart = 0
  /// How long the journal was.
  var journalEnd = 0
  /// What it has cost to bring the world here since the epoch began, in nanoseconds of processor time.
  var work: Int64 = 0
  /// Whether the journal lacks something, because it or the disk was full: the epoch cannot be repeated.
  var hasGap = false
  /// Virtual seconds per second.
  package var speed = 1.0
  /// Whether virtual time stands still.
  package var isPaused = false
  /// Whether the lab was stopped in good order.
  package var isStopped = false

  package init() {}
}

extension ServerState: Archivable {
  /// All fields.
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

/// A lab's state on the laptop's disk: all of it once, then what has changed, record after record.
///
/// It is written anew as a whole when the changes have become more than the state itself. So to open a lab costs what it
/// holds, however old it is. A change is here before its answer goes out.
package final class StateFile {
  private let path: String
  /// The large pieces.
  package let bodies: Bodies
  private var file: Int32 = -1
  private var length = 0
  /// How long the file may become before it is written anew.
  private var limit = 0
  private var isDirty = false
  /// The size of the blobs that it names, and of those among them that are no longer needed.
  private var blobBytes: Int = 0
  private var removedBytes: Int = 0

  /// The least length at which a file is written anew.
  private static let leastLimit = 4 << 20

  /// The state in this file, which is yet to be written.
  package init(_ path: String, bodies: Bodies) {
    self.path = path
    self.bodies = bodies
  }

  deinit { if file >= 0 { close(file) } }

  /// Pieces alternate between encoded fields and the content that they share (`Archive.field(sharing:)`).
  static func isFields(pieceAt index: Int) -> Bool { index % 2 == 0 }

  /// Frees the content that has been removed. Once that is half of all, the next record is the whole state, without it.
  func releaseRemoved() {
    removedBytes += bodies.releaseUnshared()
    if removedBytes > max(StateFile.leastLimit, (length + blobBytes) / 2) { limit = 0 }
  }

  /// An estimate of the memory that what it holds takes: fields are about four times as large there.
  var size: Int { 4 * length + blobBytes }

  /// Whether the next record had better be the whole state.
  package var wantsWhole: Bool { file < 0 || length > limit }

  /// Writes the whole state, in the place of all that was there.
  package func begin(_ serverState: ServerState, _ whole: [[UInt8]], keeping others: Set<[UInt8]> = []) throws(LabError)
  {
    let before = bodies.used
    bodies.forgetUse()
    var written = 0
    let bytes = LabFormat.heading("disks") + (try record(serverState, whole, isWhole: true, &written))
    try bodies.sync()
    note(length: 0, synced: true)
    try Files.write(bytes, to: path)
    note(length: bytes.count)
    if file >= 0 { close(file) }
    file = open(path, O_WRONLY | O_APPEND | O_CLOEXEC)
    if file < 0 { throw .system(doing: "write", path, errno) }
    (length, limit, isDirty) = (bytes.count, max(StateFile.leastLimit, 2 * (bytes.count + written)), false)
    (blobBytes, removedBytes) = (written, 0)
    bodies.remove(before.subtracting(bodies.used).subtracting(others))
  }

  /// The file that `begin` would write, and its blobs by digest.
  static func inMemory(_ serverState: ServerState, _ whole: [[UInt8]]) throws(LabError)
    -> (file: [UInt8], blobs: [[UInt8]: [UInt8]])
  {
    let bodies = Bodies("")
    bodies.collected = [:]
    var written = 0
    let record = try StateFile("", bodies: bodies).record(serverState, whole, isWhole: true, &written)
    return (LabFormat.heading("disks") + record, bodies.collected ?? [:])
  }

  /// Adds what has changed. It survives a killed process at once, and a power cut after `sync`.
  package func add(_ serverState: ServerState, _ changes: [[UInt8]]) throws(LabError) {
    var written = 0
    let bytes = try record(serverState, changes, isWhole: false, &written)
    if !Files.writeAll(file, bytes) {
      let failure = errno
      ftruncate(file, off_t(length))
      throw .system(doing: "write", path, failure)
    }
    length += bytes.count
    limit -= written
    blobBytes += written
    isDirty = true
  }

  /// Puts what was added on the disk.
  package func sync() throws(LabError) {
    if !isDirty { return }
    try bodies.sync()
    if fsync(file) != 0 { throw .system(doing: "sync", path, errno) }
    note(length: length)
    isDirty = false
  }

  private func record(_ serverState: ServerState, _ changes: [[UInt8]], isWhole: Bool, _ written: inout Int)
    throws(LabError)
    -> [UInt8]
  {
    var archive = Archive()
    var serverState = serverState
    archive.field(&serverState)
    var count = changes.count
    archive.field(&count)
    for (index, piece) in changes.enumerated() {
      let isFields = StateFile.isFields(pieceAt: index)
      var isApart = piece.count >= (isFields && !isWhole ? StoredBody.leastSize : Bodies.leastSize)
      let usedBefore = bodies.used.count
      var stored = isApart ? try bodies.put(piece) : piece
      if bodies.used.count > usedBefore { written += piece.count }
      // The journal can stand in for a change, but nothing for the fields of the whole state.
      if isApart && isFields && isWhole { try bodies.duplicate(piece, stored) }
      var code = isApart ? bodies.code(of: piece, stored) : RepairCode()
      archive.field(&isApart, adding: &code)
      archive.field(&stored)
    }
    return Frames.framed(archive.exactPieces)
  }

  /// Notes beside the file how long it is at least. That tells a file that was cut short from one that a crash tore.
  private func note(length: Int, synced: Bool = false) {
    let note = open(path + ".length", O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
    if note < 0 { return }
    defer { close(note) }
    _ = Files.writeAll(note, Frames.framed([Array(String(length).padded(to: 20).utf8)]))
    if synced { fsync(note) }
  }
}
