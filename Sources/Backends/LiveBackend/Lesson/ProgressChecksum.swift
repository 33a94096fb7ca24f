import EngineTypes
import LabStore
import OSSupport
import SimBase

/// The checksum of a `StoredProgress` file. Earlier builds wrote none, and ignore it.
///
/// It is the last field of the JSON with which the file begins, so the rest changes only when the prompts' files do.
package enum ProgressChecksum {
  private static let key: String = "checksum"

  /// The file with its checksum, in place of any that it had.
  static func added(to bytes: [UInt8]) -> [UInt8] {
    let (head, length) = head(of: bytes)
    let fields = (head.fields ?? []).filter { $0.key != key }
    let files = bytes.dropFirst(length)
    let checksum = String(FNV.hash(files, after: FNV.hash(JSON.object(fields).text)), radix: 16)
    var text = Array(JSON.object(fields + [JSON.Field(key, .string(checksum))]).text.utf8)
    var archive = Archive()
    archive.field(&text)
    return archive.exactBytes + files
  }

  /// Whether a lab's file is as it was written; without a checksum, whether all of it can be read.
  package static func isWhole(in folder: LabFolder) -> Bool {
    guard let bytes = try? Files.read(folder.progressPath) else { return false }
    let head = head(of: bytes).json
    if !head[key].isNull { return added(to: bytes) == bytes }
    return head["seats"].array?.count == StoredProgress(of: folder).prompts.count
  }

  /// The JSON with which the file begins, and how many bytes it takes.
  private static func head(of bytes: [UInt8]) -> (json: JSON, length: Int) {
    var reader = Archive(reading: bytes)
    var text: [UInt8] = []
    reader.field(&text)
    var writer = Archive()
    writer.field(&text)
    return ((try? JSON.parse(text)) ?? .null, writer.exactBytes.count)
  }
}
