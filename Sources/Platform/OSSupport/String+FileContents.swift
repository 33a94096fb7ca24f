import SimBase

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// A file that is neither UTF-8, nor UTF-16 with a byte-order mark.
package struct TextEncodingError: Error, Equatable {
  package static let message: String = "this line is not UTF-8; save the file as UTF-8"

  /// The first line that is not UTF-8, counting from 1.
  package let line: Int

  fileprivate init(in bytes: [UInt8]) {
    let lines: [ArraySlice<UInt8>] = bytes.split(separator: 0x0A, omittingEmptySubsequences: false)
    let index: Int? = lines.firstIndex { $0.contains(0) || String(validating: $0, as: UTF8.self) == nil }
    line = (index ?? 0) + 1
  }

  package func message(inFile path: String) -> String { "\(path):\(line): \(Self.message).".printable }
}

extension String {
  /// Decodes a file that the user has given to swarmlab itself. An imitation reads what its program reads instead.
  package init(fileContents bytes: [UInt8]) throws(TextEncodingError) {
    // UTF-16 without its mark is valid UTF-8, with zeros.
    guard let text = String(bytes: bytes, encoding: bytes.hasUTF16Mark ? .utf16 : .utf8), !text.utf8.contains(0) else {
      throw TextEncodingError(in: bytes)
    }
    self = text
  }

  /// Encodes the new text of a file as its present bytes are encoded.
  package func encoded(like bytes: [UInt8]) -> [UInt8] {
    if bytes.hasUTF16Mark, let data = data(using: .utf16) { return Array(data) }
    return (bytes.starts(with: [UInt8].utf8Mark) ? .utf8Mark : []) + Array(utf8)
  }
}

extension Files {
  /// Reads a text file that the user has named, with LF as its line end.
  package static func readText(_ path: String) throws(LabError) -> String {
    let bytes: [UInt8] = try read(path, as: .text)
    do { return try String(fileContents: bytes).withUnixLineEnds } catch { throw .refused(error.message(inFile: path)) }
  }
}
