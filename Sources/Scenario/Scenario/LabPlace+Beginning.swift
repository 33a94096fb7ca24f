import NetTools
import Shell
import SimBase

/// What every place has before a command has run there.
extension LabPlace {
  /// The programs beside the shell's own.
  package static let programs = ["docker", "docker-compose", "docker-machine", "hostname"] + NetTool.names

  package var home: String { self == .laptop ? "/home/you" : "/root" }

  package func firstFiles(at now: Instant) -> FileTree {
    var files = FileTree()
    for path in ["/tmp", "/root", "/etc", "/home/you/lab"] { try? files.makeDirectory(path, parents: true, at: now) }
    if case .node(let name) = self { try? files.write("/etc/hostname", Array("\(name)\n".utf8), at: now) }
    return files
  }

  /// How the shell of its prompt is started.
  package func shell(zeroSeconds: Int64, programs: [String]) -> ShellProcess.Configuration {
    let environment: Table<String, String> = [
      "COLUMNS": "200", "HOME": home, "SHELL": "/bin/bash", "HOSTNAME": name,
      "PATH": "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "TERM": "dumb",
      "USER": self == .laptop ? "you" : "root",
    ]
    return ShellProcess.Configuration(
      environment: environment, directory: self == .laptop ? "/home/you/lab" : home, processID: 100, isSession: true,
      isBash: true, zeroSeconds: zeroSeconds, programs: programs)
  }
}
