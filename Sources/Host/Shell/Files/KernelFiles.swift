/// What a kernel shows below `/proc` and `/sys`. It is on no disk, and made only when somebody looks.
public struct KernelFiles: Sendable {
  let isWritable: Bool
  let make: @Sendable () -> FileTree

  /// The files that `make` gives. Only a privileged container may write over them.
  public init(isWritable: Bool, _ make: @escaping @Sendable () -> FileTree) {
    (self.isWritable, self.make) = (isWritable, make)
  }

  /// Whether a path is the kernel's.
  public static func covers(_ path: String) -> Bool {
    path.utf8.starts(with: "/proc/".utf8) || path.utf8.starts(with: "/sys/".utf8)
  }
}
