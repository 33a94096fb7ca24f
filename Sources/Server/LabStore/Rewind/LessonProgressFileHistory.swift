import EngineTypes
import OSSupport
import SimBase

/// Keeps every version of a lab's lesson progress file since the lab started, so that a rewind or fork can restore the
/// matching version.
///
/// The file is written by other processes. Before each write, the writer sends the server a control request to get the
/// virtual time, which it stores in the file. The server checks the file on every control request, so it misses no
/// version.
package struct LessonProgressFileHistory {
  /// The JSON key in the progress file's header whose value is the virtual time of the write, in nanoseconds.
  package static let instantKey: String = "at"

  private struct FileVersion {
    let position: UndoableCommandLog.HistoryPosition
    /// The progress file's content. `head` is its JSON header, and `files` holds the files saved from the terminals. If
    /// `files` is unchanged, it shares its memory with the previous version.
    var content: (head: [UInt8], files: [UInt8])?
    let sharesFiles: Bool
  }

  private let path: String
  /// The recorded versions of the progress file, oldest first.
  private var versions: [FileVersion] = []
  private var stamp: FileChangeFingerprint?

  /// The maximum total size of the stored versions, in bytes. Above this size, the content of the oldest versions is
  /// discarded.
  private static let byteLimit: Int = 32 << 20

  init(of folder: LabFolder) { path = folder.progressPath }

  /// Adds the file as a version if it has changed.
  mutating func recordVersionIfChanged(at currentPosition: UndoableCommandLog.HistoryPosition) throws(LabError) {
    let found = FileChangeFingerprint(path)
    if found == stamp { return }
    let bytes = found == nil ? [] : try Files.read(path)
    stamp = found
    var archive = Archive(reading: bytes)
    var text: [UInt8] = []
    archive.field(&text)
    var position = currentPosition
    // After a recovery, the file may be from an instant that the lab has not reached.
    if let written = (try? JSON.parse(text))?[Self.instantKey].int {
      position.instant = min(currentPosition.instant, Instant(nanoseconds: written))
    }
    var head = Archive()
    head.field(&text)
    let headSize = head.exactBytes.count
    let files = Array(bytes.dropFirst(headSize))
    let shared = versions.last?.content.flatMap { $0.files == files ? $0.files : nil }
    let content = (head: Array(bytes.prefix(headSize)), files: shared ?? files)
    versions.append(FileVersion(position: position, content: content, sharesFiles: shared != nil))
    dropOldestVersionsOverSizeLimit()
  }

  /// Returns the progress file's content at a position in the lab's history, or no bytes if it did not exist.
  func content(at position: UndoableCommandLog.HistoryPosition) throws(LabError) -> [UInt8] {
    guard let index = versionIndex(at: position) else { return [] }
    if let content = versions[index].content { return content.head + content.files }
    let oldest = versions.first { $0.content != nil }?.position.instant ?? position.instant
    throw .refused("the prompts' files are large, and are kept only from \(oldest) s on: choose a later time.")
  }

  /// Discards the file versions recorded after a position in the lab's history. Throws if the version at that position
  /// is no longer stored.
  mutating func removeAll(after position: UndoableCommandLog.HistoryPosition) throws(LabError) {
    _ = try content(at: position)
    versions.removeSubrange((versionIndex(at: position).map { $0 + 1 } ?? 0)...)
  }

  /// Overwrites the lesson progress file with the newest version that is still in this history.
  mutating func restoreFile() throws(LabError) {
    let bytes = versions.last?.content.map { $0.head + $0.files } ?? []
    // The file is emptied, never deleted: its existence shows `BindMountUploader` that a lab file has run.
    let present = Files.exists(path) ? try Files.read(path) : []
    if bytes != present { try Files.write(bytes, to: path) }
    stamp = FileChangeFingerprint(path)
  }

  private func versionIndex(at position: UndoableCommandLog.HistoryPosition) -> Int? {
    versions.lastIndex { $0.position.instant <= position.instant && $0.position.journalEnd <= position.journalEnd }
  }

  private mutating func dropOldestVersionsOverSizeLimit() {
    var size = 0
    var isCounted = false
    for index in versions.indices.reversed() {
      guard let content = versions[index].content else { return }
      size += content.head.count + (isCounted ? 0 : content.files.count)
      isCounted = versions[index].sharesFiles
      if size > Self.byteLimit, index < versions.count - 1 { versions[index].content = nil }
    }
  }
}
