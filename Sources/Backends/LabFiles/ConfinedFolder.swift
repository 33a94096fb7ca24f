import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The folder of a lesson or scenario that may be a stranger's. Neither `..` nor a symbolic link leads out of it.
package struct ConfinedFolder {
  let path: String

  package init(path: String) { self.path = path }

  /// Reads a regular file at a path relative to the folder.
  package func read(_ relativePath: String, maximumMiB: Int) throws(LessonFileError) -> [UInt8] {
    let file = try resolve(relativePath)
    guard Files.isRegularFile(file) else { throw .notAFile }
    guard Files.size(of: file) <= maximumMiB << 20 else { throw .tooLarge(maximumMiB: maximumMiB) }
    do { return try Files.read(file) } catch { throw .unreadable }
  }

  /// Reads a text file of at most 1 MiB, with LF as its line end.
  func readText(_ relativePath: String) throws(LessonFileError) -> String {
    let bytes = try read(relativePath, maximumMiB: 1)
    if bytes.hasMoreLines(than: PageLimits.lineCount) { throw .tooManyLines }
    do { return LabFileText(try String(fileContents: bytes)).text } catch { throw .notText }
  }

  /// Returns the absolute path of an existing file or folder inside this folder, with symbolic links resolved.
  package func resolve(_ relativePath: String) throws(LessonFileError) -> String {
    let normalized = try Self.normalize(relativePath)
    guard let root = Self.realPath(path), let file = Self.realPath(path + "/" + normalized) else { throw .missing }
    guard file.split(separator: "/").starts(with: root.split(separator: "/")) else { throw .outsideFolder }
    return file
  }

  /// Returns a relative path without `.` and `..` components.
  static func normalize(_ relativePath: String) throws(LessonFileError) -> String {
    let slash = UInt8(ascii: "/")
    if relativePath.utf8.first == slash { throw .outsideFolder }
    if relativePath.utf8.contains(0) { throw .missing }
    var components: [String] = []
    for bytes in relativePath.utf8.split(separator: slash) {
      switch String(decoding: bytes, as: UTF8.self) {
      case ".": break
      case "..": if components.popLast() == nil { throw .outsideFolder }
      case let name: components.append(name)
      }
    }
    return components.joined(separator: "/")
  }

  static func realPath(_ path: String) -> String? {
    guard let resolved = realpath(path, nil) else { return nil }
    defer { free(resolved) }
    return String(cString: resolved)
  }
}

/// The reason why a file that a lesson refers to cannot be used.
package enum LessonFileError: Error, Equatable, CustomStringConvertible {
  case missing
  case outsideFolder
  case remote
  case notAFile
  case unreadable
  case tooLarge(maximumMiB: Int)
  case tooManyLines
  case notText
  case notAPicture

  package var description: String {
    switch self {
    case .missing: "there is no such file"
    case .outsideFolder: "it is outside the lesson's folder; copy it there"
    case .remote: "it is a URL; save it in the lesson's folder"
    case .notAFile: "it is not a regular file"
    case .unreadable: "it cannot be read; check its permissions"
    case .tooLarge(let maximumMiB): "it is larger than \(maximumMiB) MiB"
    case .tooManyLines: "it has more than \(PageLimits.lineCount) lines"
    case .notText: "it is not text in UTF-8"
    case .notAPicture: "it is not a PNG, JPEG, GIF, WebP or SVG file"
    }
  }
}
