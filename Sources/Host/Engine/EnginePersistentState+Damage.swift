import Shell
import SimBase

extension EnginePersistentState {
  /// Returns descriptions of the files and images whose content is `bytes`, for reporting data corruption.
  public func locationsOfFilesAndImages(withContent bytes: [UInt8]) -> [String] {
    func locationsOfMatchingFiles(in tree: FileTree, ownerDescription owner: String) -> [String] {
      tree.paths.filter { tree.entryWithoutFollowingLink($0)?.content == .file(bytes) }.map { "\($0) in \(owner)" }
    }
    let damagedImages = images.values.filter { $0.layers.contains { $0.content?.bytes == bytes } }
    return containers.values.flatMap {
      locationsOfMatchingFiles(in: $0.files ?? FileTree(), ownerDescription: "container \($0.name)")
    }
      + volumes.flatMap { locationsOfMatchingFiles(in: $0.value.files, ownerDescription: "volume \($0.key)") }
      + damagedImages.map { image in "image \(imageNames.first { $0.value == image.id }?.key ?? "\(image.id)")" }
  }
}
