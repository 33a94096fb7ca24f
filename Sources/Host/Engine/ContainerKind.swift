import Shell

/// What runs a container, with the stored state that only this kind has.
enum ContainerKind: Sendable {
  /// The lab runs a model of the container's program.
  ///
  /// `files` is empty until the container's files are first accessed, and then holds one tree. An empty array is much
  /// smaller than a nil `FileTree?`, and most containers have no tree.
  case simulated(files: [FileTree])
  /// The real engine runs the container's processes and stores its files.
  case real
}

extension Container {
  /// Whether the container runs on the real Docker engine.
  public var isReal: Bool { if case .real = kind { true } else { false } }

  /// A simulated container's file system. Nil means that it has never been accessed and still equals its image's.
  var files: FileTree? {
    get { if case .simulated(let files) = kind { files.first } else { nil } }
    _modify {
      guard case .simulated(var files) = kind else { preconditionFailure("the real engine has this container's files") }
      // Move the tree out during the mutation to avoid a copy-on-write.
      kind = .simulated(files: [])
      var tree = files.popLast()
      defer {
        if let tree { files.append(tree) }
        kind = .simulated(files: files)
      }
      yield &tree
    }
  }
}
