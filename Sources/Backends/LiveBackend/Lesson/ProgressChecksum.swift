import EngineTypes
import LabStore
import OSSupport
import SimBase

/// The checksum at the end of a `StoredProgress` file. Earlier builds wrote none, and ignore it.
package enum ProgressChecksum {
  private static let marker: [UInt8] = Array("checksum".utf8)
  private static let length: Int = marker.count + 8

  static func appended(to bytes: [UInt8]) -> [UInt8] { bytes + trailer(for: bytes[...]) }

  /// Whether a lab's file is as it was written; without a checksum, whether all of it can be read.
  package static func isWhole(in folder: LabFolder) -> Bool {
    guard let bytes = try? Files.read(folder.progressPath) else { return false }
    let end = bytes.suffix(length)
    if end.starts(with: marker) { return Array(end) == trailer(for: bytes.dropLast(length)) }
    var archive = Archive(reading: bytes)
    var text: [UInt8] = []
    archive.field(&text)
    return (try? JSON.parse(text))?["seats"].array?.count == StoredProgress(of: folder).prompts.count
  }

  private static func trailer(for bytes: ArraySlice<UInt8>) -> [UInt8] {
    marker + withUnsafeBytes(of: FNV.hash(bytes).bigEndian, Array.init)
  }
}
