import Archives
import EngineTypes
import Shell

extension FileTree {
  /// Unpacks a build context. An entry that cannot be unpacked fails the build.
  ///
  /// Source: moby/go-archive `archive.go` (`Unpack`).
  init(buildContext archive: TarArchive) throws(APIError) {
    self.init()
    for item in archive.items {
      let path = FileTree.normalizedPath("/" + item.path)
      do throws(FileError) {
        // A later entry replaces an earlier one of another kind.
        if path != "/", let earlier = entryWithoutFollowingLink(path), earlier.isDirectory != item.isDirectory {
          try remove(path, recursive: true)
        }
        try extract(item, under: "", at: item.modified)
      } catch {
        throw APIError(.system, "Error processing tar file(exit status 1): \(path): \(error.message.lowercased())")
      }
    }
  }
}
