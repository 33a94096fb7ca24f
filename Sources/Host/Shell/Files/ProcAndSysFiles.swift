/// The virtual files under `/proc` and `/sys`, which are generated on demand and never stored.
public struct ProcAndSysFiles: Sendable {
  /// The kernel version of every simulated machine.
  public static let kernelRelease: String = "6.12.0"

  let isWritable: Bool
  let make: @Sendable () -> FileTree

  /// Creates the virtual `/proc` and `/sys` files, whose contents the closure `make` generates on demand. `isWritable`
  /// should be true only for a privileged container.
  public init(isWritable: Bool, _ make: @escaping @Sendable () -> FileTree) {
    self.isWritable = isWritable
    self.make = make
  }

  /// Returns whether a path is under `/proc` or `/sys`.
  public static func isUnderProcOrSys(_ path: String) -> Bool {
    path.utf8.starts(with: "/proc/".utf8) || path.utf8.starts(with: "/sys/".utf8)
  }
}
