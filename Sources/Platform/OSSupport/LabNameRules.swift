/// The default lab name and the rules for valid names.
public enum LabNameRules {
  /// The lab name that is used when none is given: the value of `SWARMLAB_LAB`, which `swarmlab shell` sets, or else
  /// `lab`.
  public static let standard: String = CurrentProcess.environmentVariable(named: "SWARMLAB_LAB") ?? "lab"

  /// Throws unless a lab or node name is valid as a folder name, a socket name and a hostname.
  public static func validate(_ name: String, objectKind kind: String) throws(LabError) {
    let bytes = Array(name.utf8)
    let isPlain = bytes.allSatisfy { byte in
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
        UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "_"), UInt8(ascii: "."), UInt8(ascii: "-"):
        true
      default: false
      }
    }
    let startsWell = bytes.first.map { ![UInt8(ascii: "."), UInt8(ascii: "-")].contains($0) } ?? false
    if !isPlain || !startsWell || bytes.count > 63 {
      throw .malformed(
        "'\(name)' cannot be a \(kind)'s name: letters, digits, '_', '.' and '-', at most 63, not beginning with '.' or '-'."
      )
    }
  }
}
