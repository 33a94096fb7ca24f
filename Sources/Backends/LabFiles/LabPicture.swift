import SimBase

/// A picture of a lesson, loaded from the folder of its lab file.
package struct LabPicture: Sendable, Equatable {
  package static let maximumMiB = 2

  /// The file's path relative to the lesson's folder, without `.`, `..` or percent escapes.
  package let path: String
  package let bytes: [UInt8]
  /// The media type, such as `image/png`. It comes from the contents, so no other kind of file passes as a picture.
  package let mediaType: String

  /// Loads the picture that `![description](target)` names.
  package init(target: String, inFolder folder: String) throws(LessonFileError) {
    if LinkTarget(target).isURL { throw .remote }
    path = try ConfinedFolder.normalize(LinkTarget(target).path)
    bytes = try ConfinedFolder(path: folder).read(path, maximumMiB: Self.maximumMiB)
    guard let mediaType = Self.detectMediaType(of: bytes, at: path) else { throw .notAPicture }
    self.mediaType = mediaType
  }

  /// The picture as a URL for an `img` element, in which the scripts of an SVG file do not run.
  package var dataURL: String { "data:\(mediaType);base64,\(Base64.encode(bytes))" }

  private static func detectMediaType(of bytes: [UInt8], at path: String) -> String? {
    if bytes.starts(with: [0x89, 0x50, 0x4E, 0x47]) { return "image/png" }
    if bytes.starts(with: [0xFF, 0xD8, 0xFF]) { return "image/jpeg" }
    if bytes.starts(with: "GIF8".utf8) { return "image/gif" }
    if bytes.starts(with: "RIFF".utf8), bytes.dropFirst(8).starts(with: "WEBP".utf8) { return "image/webp" }
    if path.lowercased().hasSuffix(".svg"), bytes.filter({ $0 != 0 }).firstRange(of: Array("<svg".utf8)) != nil {
      return "image/svg+xml"
    }
    return nil
  }
}
