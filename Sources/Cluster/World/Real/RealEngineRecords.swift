import Engine
import SimBase

/// What a lab remembers about the data that its real engine stores for it. It survives a restart of the lab.
public struct RealEngineRecords: Sendable, Equatable, Archivable {
  /// The files and folders that the real engine owns, because a real container has mounted them. None lies in another.
  public internal(set) var paths: [LabPath] = []
  /// The names of the images that were made in the lab and have not been pushed.
  var unpushedImages: [String] = []

  public init() {}

  /// Returns whether the real engine owns a path.
  public func owns(_ path: LabPath) -> Bool { paths.contains { $0.contains(path) } }

  public mutating func archive(_ a: inout Archive) {
    a.field(&paths)
    a.field(&unpushedImages)
  }
}
