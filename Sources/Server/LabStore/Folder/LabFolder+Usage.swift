import OSSupport

extension LabFolder {
  /// The size of what the lab's user has stored: files, images and logs on the nodes, and the prompts' files.
  ///
  /// The lab's own records are left out: its history, its backups, earlier states and the swarm's Raft logs.
  package var storedContentBytes: Int {
    let records = historyPaths + [recoveryPath, beforeStartPath]
    var bytes = StateFile.contentBytes(atPath: disksPath, bodies: BlobStore(blobsPath))
    for name in Files.allEntryNames(in: path) where !records.contains("\(path)/\(name)") {
      bytes += Files.totalSize(of: "\(path)/\(name)")
    }
    return bytes
  }

  /// The size of the stored states, which a start reads into memory.
  package var stateBytes: Int { Files.totalSize(of: disksPath) + Files.totalSize(of: blobsPath) }
}
