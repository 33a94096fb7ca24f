/// The executable of a lab's sidecars. The plugin `CompileSidecar` compiles it from the folder `C`.
public enum SidecarProgram {
  /// Returns the executable for an engine's architecture, as Docker names that; nil if this build has none.
  public static func executable(forArchitecture architecture: String) -> [UInt8]? {
    let numbers = ["amd64": amd64Program, "arm64": arm64Program][architecture] ?? ""
    let bytes = numbers.split(separator: " ").compactMap { UInt8($0) }
    return bytes.isEmpty ? nil : bytes
  }
}
