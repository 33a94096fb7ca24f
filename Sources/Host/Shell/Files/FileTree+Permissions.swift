import SimBase

/// Who may do what in a tree. A `real` path has no links in it.
///
/// Source: Linux `fs/namei.c` (`generic_permission`, `may_delete`), `fs/attr.c`.
extension FileTree {
  /// What is wanted of an entry, as its bit in a mode.
  enum Use: UInt16 {
    case read = 4
    case write = 2
    case enter = 1
  }

  /// Whether its user may use what is at a path in this way.
  func allows(_ use: Use, _ path: String) -> Bool {
    guard let real = realPath(path), (try? check(use, real)) != nil else { return false }
    return use != .write || (try? checkWritable(real)) != nil
  }

  /// Refuses what the mode of an entry forbids, or that of a directory above it.
  func check(_ use: Use, _ real: String) throws(FileError) {
    guard let user, !user.capabilities.contains(.overrideModes) else { return }
    if real != "/" { try check(.enter, FileTree.directory(of: real)) }
    guard let entry = linkEntry(real) else { return }
    let shift: UInt16 = entry.user == user.userID ? 6 : user.isIn(entry.group) ? 3 : 0
    if (entry.mode >> shift) & use.rawValue == 0 { throw .denied }
  }

  /// Refuses to take an entry out of its directory. In a sticky one, such as `/tmp`, that is for owners.
  func checkRemovable(_ real: String) throws(FileError) {
    if readOnly.contains(real) { throw .busy }
    try checkWritable(real)
    let directory = FileTree.directory(of: real)
    try check(.write, directory)
    if !owns(real), !owns(directory), let above = linkEntry(directory), above.mode & 0o1000 != 0 { throw .notPermitted }
  }

  /// Whether its user may do what an entry's owner may.
  func owns(_ real: String) -> Bool {
    guard let user, !user.capabilities.contains(.ownAll), let entry = linkEntry(real) else { return true }
    return entry.user == user.userID
  }

  /// Whether its user may give an entry to these. An owner may only choose among his own groups.
  func mayGive(_ real: String, to owner: UInt32, _ group: UInt32) -> Bool {
    guard let user, !user.capabilities.contains(.changeOwner), let entry = linkEntry(real) else { return true }
    return entry.user == user.userID && owner == entry.user && (group == entry.group || user.isIn(group))
  }

  /// Refuses to change what is mounted for reading only.
  func checkWritable(_ real: String) throws(FileError) {
    if let kernel, !kernel.isWritable, KernelFiles.covers(real) { throw .readOnly }
    // The longest path that covers this one decides.
    var decisive = (length: 0, isOpen: true)
    for rule in readOnly {
      let isOpen = rule.hasPrefix("!")
      let path = isOpen ? rule.dropFirst() : rule[...]
      guard path == "/" || real == path || real.hasPrefix(path + "/"), path.utf8.count >= decisive.length else {
        continue
      }
      decisive = (path.utf8.count, isOpen)
    }
    if !decisive.isOpen { throw .readOnly }
  }
}

extension UserIdentity {
  fileprivate func isIn(_ group: UInt32) -> Bool { groupID == group || groups.contains(Int(group)) }
}
