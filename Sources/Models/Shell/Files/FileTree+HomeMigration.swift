import SimBase

/// Migrates the disk of a node that 1.3 or 1.4 has stored.
///
/// There, a home showed the names that it lacked from other homes: root's from the newest login that had the name, and
/// a login's from root. `/var/lib/logins/USER` marked each such user, and had a file for each name that they had deleted.
extension FileTree {
  private static let loginRecords: String = "/var/lib/logins"

  package var hasBorrowingHomes: Bool { entries[Self.loginRecords + "/root"]?.isDirectory == true }

  /// Gives each home its own copy of what it has shown, and removes the records, so that this happens once.
  package mutating func storeBorrowedFiles() {
    let stored: FileTree = self
    let users: [String] = storedNames(in: Self.loginRecords).filter {
      entries[LoginHome.path(of: $0)]?.isDirectory == true
    }
    for user in users {
      let lenders: [String] = user == "root" ? users.filter { $0 != "root" } : ["root"]
      let lent: [(name: String, path: String)] = lenders.map(LoginHome.path).flatMap { home in
        stored.storedNames(in: home).map { ($0, home + "/" + $0) }
      }
      let newestFirst = lent.sorted {
        stored.entries[existing: $0.path].modified > stored.entries[existing: $1.path].modified
      }
      for (name, source) in newestFirst {
        let target: String = LoginHome.path(of: user) + "/" + name
        if entries.contains(target) || entries.contains("\(Self.loginRecords)/\(user)/\(name)") { continue }
        let copied: [(path: String, entry: FileEntry)] = stored.storedEntries(from: source)
        // Only the real engine has the data of such a folder, and a part of a database is of no use.
        if copied.contains(where: \.entry.isUnloaded) { continue }
        for (path, entry) in copied { entries[target + path.dropFirst(source.count)] = entry }
      }
    }
    for (path, _) in storedEntries(from: Self.loginRecords) { removeEntry(path) }
  }
}
