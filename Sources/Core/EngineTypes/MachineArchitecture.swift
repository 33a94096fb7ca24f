/// The processor architecture of a simulated machine. The raw value is the name that image platforms use.
public enum MachineArchitecture: String, Sendable, CaseIterable, CustomStringConvertible {
  case amd64
  case arm64

  /// The architecture of a node for which none is chosen.
  public static let `default`: MachineArchitecture = .amd64

  /// Parses an image platform's or the kernel's name for an architecture, in any letter case.
  public init?(name: String) {
    let name = name.lowercased()
    guard let match = Self.allCases.first(where: { $0.rawValue == name || $0.kernelName == name }) else { return nil }
    self = match
  }

  public var description: String { rawValue }

  /// The name that `uname -m`, `docker info` and a node's description give.
  public var kernelName: String { self == .amd64 ? "x86_64" : "aarch64" }

  /// The `dockerd` flag that gives a simulated machine this architecture.
  public var daemonFlag: String { "--lab-arch=\(rawValue)" }
}
