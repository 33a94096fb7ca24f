import EngineTypes
import SimBase

/// Parses a service's mount in the short syntax `source:target:options`.
///
/// Source: docker/cli `internal/volumespec/volumespec.go`, `cli/compose/loader/windows_path.go`.
enum VolumeShortSyntaxParser {
  /// Converts the short syntax of a mount into its long-syntax mapping.
  static func expandToLongSyntax(of text: String) throws(FlagError) -> JSON {
    if text.isEmpty { throw FlagError("invalid empty volume spec") }
    let parts = splitAtColons(of: text)
    if text.utf8.count <= 2 || parts.count == 1 { return ["type": "volume", "target": .string(text)] }
    if parts.prefix(3).contains("") { throw FlagError("invalid spec: \(text): empty section between colons") }
    if parts.count > 3 { throw FlagError("invalid spec: \(text): too many colons") }
    let isPath = [".", "/", "~", "\\\\"].contains { parts[0].hasPrefix($0) } || parts[0].contains(":")
    var mount: JSON = ["type": isPath ? "bind" : "volume", "source": .string(parts[0]), "target": .string(parts[1])]
    for option in parts.count > 2 ? parts[2].splitKeepingEmpty(separatedBy: ",") : [] {
      switch option {
      case "ro": mount[field: "read_only"] = true
      case "rw": mount[field: "read_only"] = nil
      case "nocopy": mount[field: "volume"] = ["nocopy": true]
      case "rprivate", "private", "rshared", "shared", "rslave", "slave":
        mount[field: "bind"] = ["propagation": .string(option)]
      default: break
      }
    }
    return mount
  }

  /// Returns whether `text` is an absolute Windows path, such as `C:\data` or `\\host\share`.
  static func isWindowsPath(_ text: String) -> Bool {
    let letters = Array(text.prefix(3))
    if letters.count == 3, letters[0].isASCII, letters[0].isLetter, letters[1] == ":" {
      return letters[2] == "\\" || letters[2] == "/"
    }
    return text.hasPrefix("\\\\")
  }

  /// Splits `text` at colons. A colon after a single letter is part of a Windows drive, on every platform.
  private static func splitAtColons(of text: String) -> [String] {
    var parts: [String] = []
    var part = ""
    for character in text {
      if character == ":", part.count != 1 || part.first?.isLetter == false {
        parts.append(part)
        part = ""
      } else {
        part.append(character)
      }
    }
    return parts + [part]
  }
}
