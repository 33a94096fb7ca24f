import Archives

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// This process's executable and its libraries, which the file sidecar runs.
enum OwnExecutable {
  #if arch(arm64)
    static let platform = "linux/arm64"
  #else
    static let platform = "linux/amd64"
  #endif

  /// The paths of the shared libraries that this process has loaded, including the dynamic loader.
  ///
  /// Source: glibc `elf/link.h`. A library handle points to a `link_map`, whose fields are the load address, the file
  /// name, the dynamic section and the next `link_map`.
  static let libraries: [String] = {
    var paths: [String] = []
    #if os(Linux)
      var link = dlopen(nil, RTLD_NOW)
      while let fields = link?.assumingMemoryBound(to: UnsafeMutableRawPointer?.self) {
        if let name = fields[1] { paths.append(String(cString: name.assumingMemoryBound(to: CChar.self))) }
        link = fields[3]
      }
    #endif
    return paths.filter { $0.hasPrefix("/") }
  }()

  /// The `LD_LIBRARY_PATH` setting that lets the dynamic loader find the shared libraries in the sidecar image.
  static let libraryPath =
    "LD_LIBRARY_PATH=" + libraries.map { $0[..<($0.lastIndex(of: "/") ?? $0.endIndex)] }.joined(separator: ":")

  static func makeArchive(withExecutableAt executablePath: String) throws -> TarArchive {
    var archive = TarArchive()
    // Docker 20.10, rootless or on vfs, gives the folders that an archive leaves out mode 0600.
    let folders = libraries.flatMap { path in
      path.indices.dropFirst().filter { path[$0] == "/" }.map { String(path[..<$0].dropFirst()) }
    }
    for path in Set(folders).sorted() { archive.add(TarArchive.Item(path: path, kind: .directory, mode: 0o755)) }
    for (source, path) in [("/proc/self/exe", executablePath)] + libraries.map({ ($0, $0) }) {
      archive.add(TarArchive.Item(path: String(path.dropFirst()), kind: .file(try readFile(source)), mode: 0o755))
    }
    return archive
  }

  private static func readFile(_ path: String) throws -> [UInt8] {
    guard let file = fopen(path, "r") else { throw RealEngineError("\(path), a part of swarmlab, cannot be read") }
    defer { fclose(file) }
    fseek(file, 0, SEEK_END)
    let size = ftell(file)
    rewind(file)
    return [UInt8](unsafeUninitializedCapacity: size) { bytes, count in
      if let start = bytes.baseAddress { count = fread(start, 1, size, file) }
    }
  }
}
