import ImageCatalog
import Shell
import SimBase

extension Persona {
  /// Returns the file system that this image's containers start with. It contains only the files that users commonly
  /// look at, not the whole image.
  public func initialFileTree() -> FileTree {
    var tree = hasDetailedFiles ? Self.detailedDirectories : Self.standardDirectories
    // These calls cannot fail in a new tree.
    for (path, text) in systemFiles + files.map({ ($0.path, $0.text) }) {
      let parent = path[..<(path.lastIndex(of: "/") ?? path.startIndex)]
      try? tree.makeDirectory(String(parent), createsParents: true, at: .zero)
      try? tree.write(path, contents: Array(text.utf8), at: .zero)
    }
    // One file represents all busybox applets. It also identifies the persona of an exported file system.
    if toolbox == .busybox { try? tree.write("/bin/busybox", contents: [], mode: 0o755, at: .zero) }
    if !config.workingDirectory.isEmpty {
      try? tree.makeDirectory(config.workingDirectory, createsParents: true, at: .zero)
    }
    for folder in hasDetailedFiles ? catalogModel?.folders ?? [] : [] {
      try? tree.makeDirectory(folder, createsParents: true, at: .zero)
    }
    if hasDetailedFiles { addRealisticOwnersAndConfigFiles(&tree) }
    return tree
  }

  /// The directories that every image has.
  static let standardDirectories: FileTree = {
    var tree = FileTree()
    let directories = [
      "/bin", "/dev", "/etc", "/home", "/proc", "/root", "/run", "/sbin", "/sys", "/tmp", "/usr/bin", "/usr/local/bin",
      "/usr/sbin", "/usr/share", "/var/lib", "/var/log", "/var/tmp",
    ]
    for directory in directories { try? tree.makeDirectory(directory, createsParents: true, at: .zero) }
    return tree
  }()

  private var systemFiles: [(String, String)] {
    let accounts = self.accounts
    var files = [("/etc/passwd", accounts.users), ("/etc/group", accounts.groups)]
    if isOnAlpine {
      files += [
        ("/etc/alpine-release", "3.22.2\n"),
        (
          "/etc/os-release",
          "NAME=\"Alpine Linux\"\nID=alpine\nVERSION_ID=3.22.2\nPRETTY_NAME=\"Alpine Linux v3.22\"\n"
        ),
      ]
    } else if toolbox == .debian {
      files.append(
        (
          "/etc/os-release",
          "PRETTY_NAME=\"Debian GNU/Linux 13 (trixie)\"\nNAME=\"Debian GNU/Linux\"\nVERSION_ID=\"13\"\nID=debian\n"
        ))
    }
    return toolbox == .none ? Array(files.prefix(2)) : files
  }

  /// The image's `/etc/passwd` and `/etc/group`: the base image's accounts, the server's account and the configured
  /// user.
  private var accounts: AccountFiles {
    var accounts = toolbox == .none ? AccountFiles() : Self.baseAccounts
    let named = config.user.split(separator: ":").map(String.init).filter { Int($0) == nil }
    let extra = (catalogModel?.isDistribution == true ? [] : [accountName]) + named
    let known = Self.baseAccounts.names + ["nobody"]
    for (index, name) in extra.enumerated() where !known.contains(name) && !extra[..<index].contains(name) {
      if hasDetailedFiles, name == "python" { continue }
      let known = hasDetailedFiles ? ImageCatalog.profile(for: name)?.model.account : nil
      accounts.add(name, id: known?.id ?? 101 + index, home: known?.home ?? "/var/lib/\(name)")
    }
    accounts.add("nobody", id: 65534, home: "/")
    return accounts
  }

  private static let baseAccounts: AccountFiles = {
    var accounts = AccountFiles()
    let base = [
      ("bin", 1, "/bin"), ("daemon", 2, "/sbin"), ("adm", 3, "/var/adm"), ("mail", 8, "/var/mail"),
      ("www-data", 33, "/var/www"), ("operator", 37, "/"), ("backup", 34, "/var/backups"), ("games", 60, "/usr/games"),
    ]
    for (name, number, home) in base { accounts.add(name, id: number, home: home) }
    return accounts
  }()
}

private struct AccountFiles {
  var names: [String] = ["root"]
  var users: String = "root:x:0:0:root:/root:/bin/sh\n"
  var groups: String = "root:x:0:\n"

  mutating func add(_ name: String, id number: Int, home: String) {
    names.append(name)
    users += "\(name):x:\(number):\(number):\(name):\(home):/sbin/nologin\n"
    groups += "\(name):x:\(number):\n"
  }
}
