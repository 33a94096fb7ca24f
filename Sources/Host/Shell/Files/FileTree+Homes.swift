import SimBase

/// Lets a node's home borrow a name that it lacks: root's from any login, and a login's from root.
///
/// Released scripts write a file as one user and read it as the other. A home gets a copy of its own before a borrowed
/// name is changed, so that no write reaches the lender. See docs/internals/adr/0043-homes-borrow-names.md.
extension FileTree {
  /// A path at or below a name in a user's home.
  private struct HomePath {
    let user: String
    let name: String

    /// The path of that name.
    var top: String { LoginHome.path(of: user) + "/" + name }
    /// The file that says that the user has deleted the name.
    var deletionMark: String { LoginHome.recordPath(of: user) + "/" + name }
  }

  /// Returns the path of the entry that a path shows, which is the path itself unless it is borrowed.
  func pathOfStoredEntry(for resolvedPath: String) -> String {
    guard let place = homePath(of: resolvedPath), !entries.contains(place.top), let lent = lentPath(for: place) else {
      return resolvedPath
    }
    return lent + resolvedPath.dropFirst(place.top.count)
  }

  /// The names that `/root` borrows. A login's home lists only its own.
  var namesBorrowedByRoot: [String] {
    let names: [String] = logins.flatMap { storedNames(in: LoginHome.path(of: $0)) }
    return Set(names).sorted().filter { pathOfStoredEntry(for: "/root/" + $0) != "/root/" + $0 }
  }

  /// Gives a home its own copy of the file or folder in which a borrowed path lies.
  mutating func copyIfBorrowed(_ resolvedPath: String) throws(FileError) {
    guard let place = homePath(of: resolvedPath), !entries.contains(place.top), let lent = lentPath(for: place) else {
      return
    }
    try checkWritable(place.top)
    // A part of a folder would hide the rest, so the copy is made whole or not at all.
    var copied: FileTree = self
    copied.user = nil
    for path in [lent] + descendantPaths(of: lent) {
      try copied.insertEntry(entries[existing: path], at: place.top + path.dropFirst(lent.count))
    }
    copied.user = user
    self = copied
  }

  /// Keeps another home's file from appearing in place of one that has been removed or renamed.
  mutating func stopBorrowing(_ resolvedPath: String) {
    guard let place = homePath(of: resolvedPath), place.top == resolvedPath, lentPath(for: place) != nil else { return }
    entries[place.deletionMark] = FileEntry(.file([]), mode: 0o644, modified: .zero)
    logWrite(.content, at: place.deletionMark)
  }

  private var logins: [String] { storedNames(in: LoginHome.recordsFolder).filter { $0 != "root" } }

  /// Returns nil for a path outside the homes of root and the recorded logins.
  private func homePath(of resolvedPath: String) -> HomePath? {
    let isInRoot: Bool = resolvedPath.hasPrefix("/root/")
    guard isInRoot || resolvedPath.hasPrefix("/home/") else { return nil }
    let parts: [String] = resolvedPath.split(separator: "/").dropFirst(isInRoot ? 0 : 1).map(String.init)
    guard parts.count > 1, isInRoot == (parts[0] == "root") else { return nil }
    let folders: [String] = [LoginHome.recordPath(of: parts[0]), LoginHome.path(of: parts[0])]
    guard folders.allSatisfy({ entries[$0]?.isDirectory == true }) else { return nil }
    return HomePath(user: parts[0], name: parts[1])
  }

  /// Returns the entry of that name which another home lends. Of several, the newest counts.
  private func lentPath(for place: HomePath) -> String? {
    if entries.contains(place.deletionMark) { return nil }
    let lenders: [String] = place.user == "root" ? logins : ["root"]
    let paths: [String] = lenders.map { HomePath(user: $0, name: place.name).top }.filter { entries.contains($0) }
    return paths.max { entries[existing: $0].modified < entries[existing: $1].modified }
  }
}
