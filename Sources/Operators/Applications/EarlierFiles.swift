/// The user's files as an earlier commit had them. Paths are absolute.
package protocol EarlierFiles {
  func file(at path: String, atMost limit: Int) -> EarlierFile
  /// Returns the names in a folder; nil to take the folder as it is now.
  func folder(at path: String) -> [String]?
}

package enum EarlierFile {
  case content([UInt8])
  case absent
  /// Nothing is known of its past, as of a file that git does not track.
  case sameAsNow
}
