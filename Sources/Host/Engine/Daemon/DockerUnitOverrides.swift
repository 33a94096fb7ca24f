import Shell
import SimBase

/// What a machine's own systemd files set for `docker.service`. Only `DOCKER_MIN_API_VERSION` has an effect.
///
/// Source: systemd.unit(5), systemd.exec(5).
struct DockerUnitOverrides {
  private static let unit = "/etc/systemd/system/docker.service"
  private static let assignment = "DOCKER_MIN_API_VERSION="

  /// The value of `DOCKER_MIN_API_VERSION`.
  private(set) var minimumAPIVersion: String?
  /// The unit file or drop-in directory that holds other settings.
  private(set) var pathWithOtherSettings: String?

  init(files: FileTree) {
    if let text = files.readText(Self.unit), !read(text) { pathWithOtherSettings = Self.unit }
    let directory = Self.unit + ".d"
    for name in ((try? files.listDirectory(directory)) ?? []).sorted() {
      let isUnderstood = name.hasSuffix(".conf") && read(files.readText("\(directory)/\(name)") ?? "")
      if !isUnderstood { pathWithOtherSettings = directory }
    }
  }

  /// Reads one file, and returns whether all of its settings have an effect.
  private mutating func read(_ text: String) -> Bool {
    var section = ""
    var isUnderstood = true
    for line in text.split(whereSeparator: \.isNewline) {
      let key = String(line.prefix { $0 != "=" }.filter { !$0.isWhitespace && $0 != "\u{FEFF}" })
      if key.isEmpty || key.hasPrefix("#") || key.hasPrefix(";") { continue }
      if key.hasPrefix("[") {
        section = key
      } else if section == "[Service]", key == "Environment" {
        let variables = DaemonFlags.splitArguments(String(line.drop { $0 != "=" }.dropFirst()))
        if variables.isEmpty { minimumAPIVersion = nil }
        for variable in variables {
          if variable.hasPrefix(Self.assignment) {
            minimumAPIVersion = String(variable.dropFirst(Self.assignment.count))
          } else {
            isUnderstood = false
          }
        }
      } else {
        isUnderstood = false
      }
    }
    return isUnderstood
  }
}
