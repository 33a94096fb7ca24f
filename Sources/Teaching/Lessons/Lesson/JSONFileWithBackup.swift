import Crypto
import EngineTypes
import OSSupport
import SimBase

/// A JSON file of a classroom, stored with a format number and a checksum. A backup is kept in `NAME.copy`.
///
/// The checksum covers the file's name, so that one student's file cannot pass for another's. Files in the oldest
/// format, 1, have neither checksum nor backup.
package struct JSONFileWithBackup: Sendable {
  package struct VerifiedContents: Sendable {
    /// The file's JSON content, or nil if neither the file nor its backup copy can be read.
    package var content: JSON?
    /// The path of the file or its copy, if one of them is damaged or missing and the other is intact.
    package var damagedPath: String?
  }

  package static let format: Int64 = 2

  package let path: String
  package var copyPath: String { path + ".copy" }

  package init(path: String) { self.path = path }

  package var exists: Bool { [path, copyPath].contains(where: Files.exists) }

  /// Reads the file, falling back to its copy, without changing either. Throws if a newer swarmlab wrote it.
  package func read() throws(LabError) -> VerifiedContents {
    let original = (try? Files.read(path)) ?? []
    let copy = (try? Files.read(copyPath)) ?? []
    let unchecked = (try? JSON.parse(original)) ?? .null
    let copyContent = decodeIfChecksumMatches(copy)
    // One changed byte can look like a later format, but leaves the length as it is.
    let mayBeDamage = copyContent != nil && copy.count == original.count
    if let format = unchecked["format"].int, format > Self.format, !mayBeDamage {
      throw .refused("\(path) is of format \(format), which a later swarmlab wrote. Use that version.")
    }
    if let content = decodeIfChecksumMatches(original) {
      return VerifiedContents(content: content, damagedPath: copyContent == nil ? copyPath : nil)
    }
    let isFormat1 = unchecked["checksum"].isNull && unchecked["format"].int ?? 1 == 1
    if isFormat1, unchecked.fields != nil, copyContent == nil { return VerifiedContents(content: unchecked) }
    return VerifiedContents(content: copyContent, damagedPath: copyContent == nil ? nil : path)
  }

  /// Writes the file and its copy. Unless `durable` is set, writes only the file, and does not sync it to disk.
  package func write(_ content: JSON, durable: Bool = true) throws(LabError) {
    let bytes = encodeWithChecksum([JSON.Field("format", .int(Self.format))] + (content.fields ?? []))
    if durable { try Files.write(bytes, to: copyPath) }
    try Files.write(bytes, to: path, flushesToDisk: durable)
  }

  package func remove() throws(LabError) {
    for file in [copyPath, path] { try Files.removeFile(file) }
  }

  private func encodeWithChecksum(_ fields: [JSON.Field]) -> [UInt8] {
    let name = path.split(separator: "/").last ?? ""
    let checksum = hexText(SHA256.digest((name + JSON.object(fields).text).utf8))
    return Array((JSON.object(fields + [JSON.Field("checksum", .string(checksum))]).text + "\n").utf8)
  }

  private func decodeIfChecksumMatches(_ bytes: [UInt8]) -> JSON? {
    guard let stored = try? JSON.parse(bytes), let fields = stored.fields, stored["format"].int == Self.format,
      encodeWithChecksum(fields.dropLast()) == bytes
    else { return nil }
    return stored
  }
}
