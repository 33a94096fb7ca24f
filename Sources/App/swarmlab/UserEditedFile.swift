import EmbeddedFiles
import OSSupport
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// A file that the user maintains, such as a lab file, a persona file or a Compose file.
struct UserEditedFile {
  let path: String

  func readBytes() throws -> [UInt8] {
    let builtIn = BuiltInLabs.builtInFileName(forMissingPath: path).map(BuiltInLabs.contents)
    return try builtIn ?? Files.read(path, as: .text)
  }

  /// Reads the text, with LF as its line end.
  func readText() throws -> String {
    let bytes: [UInt8] = try readBytes()
    do { return try String(fileContents: bytes).withUnixLineEnds } catch {
      throw LabError.refused(error.message(inFile: path))
    }
  }

  /// Overwrites the content in place, so that the file keeps its encoding, its mode, its owner and all links to it.
  func overwriteInPlace(with text: String) throws {
    let bytes: [UInt8] = text.encoded(like: try readBytes())
    let file = open(path, O_WRONLY | O_CLOEXEC)
    if file < 0 { throw LabError.system(doing: "write", path, errno) }
    defer { close(file) }
    func tryWriteSliceAtStartIndex(_ part: ArraySlice<UInt8>) -> Bool {
      var rest = part
      while !rest.isEmpty {
        let count = rest.withUnsafeBytes { pwrite(file, $0.baseAddress, $0.count, off_t(rest.startIndex)) }
        if count < 0 && errno != EINTR { return false }
        rest = rest.dropFirst(max(0, count))
      }
      return true
    }
    // The bytes beyond the old end are written first, so that a full disk fails while the old text is still intact.
    let size = max(0, lseek(file, 0, SEEK_END))
    if tryWriteSliceAtStartIndex(bytes.dropFirst(Int(size))), tryWriteSliceAtStartIndex(bytes.prefix(Int(size))),
      ftruncate(file, off_t(bytes.count)) == 0
    {
      return
    }
    let failure = errno
    _ = ftruncate(file, size)
    throw LabError.system(doing: "write", path, failure)
  }
}
