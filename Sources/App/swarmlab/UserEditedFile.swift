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

  /// Reads the text, whatever its encoding and line endings.
  func read() throws -> DecodedTextFile { DecodedTextFile(try readBytes()) }

  func readBytes() throws -> [UInt8] {
    let builtIn = BuiltInLabs.builtInFileName(forMissingPath: path).map(BuiltInLabs.contents)
    return try builtIn ?? Files.read(path, as: .text)
  }

  /// Reads the text of a YAML file, which must be in a Unicode encoding, as docker also requires.
  func readYAML() throws -> String {
    let saved = try read()
    guard let line = saved.firstGuessedLine else { return saved.text }
    let cause = saved.encoding.isUTF16 ? "broken UTF-16" : "not UTF-8, perhaps Latin-1"
    throw LabError.refused("\(path):\(line): this line is \(cause); save the file as UTF-8.")
  }

  /// Overwrites the content in place, so that the file keeps its mode, its owner and all links to it.
  func overwriteInPlace(_ bytes: [UInt8]) throws {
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
