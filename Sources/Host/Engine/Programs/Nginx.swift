import Shell
import SimBase

/// The errors of `nginx` and `nginx -t` that its configuration's reader does not find or word.
enum Nginx {
  /// Returns why the official image cannot create its temporary files in a container, or nil if it can.
  static func temporaryFileError(host: HostConfig, mounts: [Mount]) -> String? {
    func isWritable(_ path: String) -> Bool {
      !host.isReadOnly
        || mounts.contains { !$0.isReadOnly && path.hasPrefix(FileTree.normalizedPath($0.target)) }
    }
    let cache = "/var/cache/nginx/client_temp"
    if !isWritable(cache) { return "mkdir() \"\(cache)\" failed (30: Read-only file system)" }
    if !host.capabilities.contains(.changeOwner) {
      return "chown(\"\(cache)\", 101) failed (1: Operation not permitted)"
    }
    return ["/run", "/var/run"].contains(where: isWritable)
      ? nil : "open() \"/run/nginx.pid\" failed (30: Read-only file system)"
  }

  /// Returns what `nginx -t` and `nginx -s` print for an error that the server would log.
  static func testOutput(forError error: String) -> String { "nginx: \(error.replacing(" 1#1:", with: ""))\n" }
}
