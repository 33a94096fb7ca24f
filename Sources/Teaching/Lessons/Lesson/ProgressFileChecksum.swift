import EngineTypes
import LabStore
import OSSupport
import SimBase

/// Adds and verifies the checksum of a `StoredLessonProgress` file. Earlier swarmlab versions neither write nor verify the
/// checksum.
///
/// The checksum is the last field of the file's JSON header, so the bytes after the header change only when the shells'
/// files change.
package enum ProgressFileChecksum {
  private static let key: String = "checksum"

  /// Returns the file's bytes with a checksum, replacing any existing one.
  static func addingChecksum(to bytes: [UInt8]) -> [UInt8] {
    let (head, length) = parseHeader(of: bytes)
    let fields = (head.fields ?? []).filter { $0.key != key }
    let files = bytes.dropFirst(length)
    let checksum = String(FNV.hash(files, continuingFrom: FNV.hash(JSON.object(fields).text)), radix: 16)
    var text = Array(JSON.object(fields + [JSON.Field(key, .string(checksum))]).text.utf8)
    var archive = Archive()
    archive.field(&text)
    return archive.exactBytes + files
  }

  /// Returns whether a lab's progress file is undamaged. A file with a checksum must match it. A file without one must
  /// parse completely.
  package static func isIntact(in folder: LabFolder) -> Bool {
    guard let bytes = try? Files.read(folder.progressPath) else { return false }
    let head = parseHeader(of: bytes).json
    if !head[key].isNull { return addingChecksum(to: bytes) == bytes }
    return head["seats"].array?.count == StoredLessonProgress(of: folder).prompts.count
  }

  /// Returns the file's JSON header and the header's length in bytes.
  private static func parseHeader(of bytes: [UInt8]) -> (json: JSON, length: Int) {
    var reader = Archive(reading: bytes)
    var text: [UInt8] = []
    reader.field(&text)
    var writer = Archive()
    writer.field(&text)
    return ((try? JSON.parse(text)) ?? .null, writer.exactBytes.count)
  }
}
