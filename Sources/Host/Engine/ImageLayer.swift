import Archives
import Crypto
import Shell
import SimBase
import Workloads

extension Image {
  /// An image layer.
  ///
  /// A pulled image's layers have realistic sizes but no content: its containers get their files from the persona. The
  /// layers of an image created by commit, build, import or load are tar archives.
  public struct Layer: Hashable, Sendable {
    /// The digest, without `sha256:`. Pull progress shows its first twelve digits.
    public var digest: String
    /// The unpacked size, in bytes.
    public var size: UInt64
    /// The download size, in bytes.
    public var downloadSize: UInt64
    /// The layer's tar archive; nil for a pulled layer.
    public internal(set) var content: LayerTarball?

    init(digest: String, size: UInt64, downloadSize: UInt64) {
      self.digest = digest
      self.size = size
      self.downloadSize = downloadSize
    }

    /// Creates a layer from a tar archive.
    public init(_ archive: TarArchive) { self.init(LayerTarball(archive.bytes), unpacked: archive) }

    /// Creates a layer from an already encoded archive, preserving its bytes and digest.
    public init(_ content: LayerTarball, unpacked archive: TarArchive) {
      let size = archive.items.reduce(UInt64(0)) { sum, item in
        switch item.kind {
        case .file(let bytes): sum + UInt64(bytes.count)
        case .link(let target): sum + UInt64(target.utf8.count)
        case .directory, .hardLink: sum
        }
      }
      self.init(digest: content.digest, size: size, downloadSize: UInt64(content.bytes.count))
      self.content = content
    }

    /// Creates the layer that transforms `before` into `after`.
    public init(from before: FileTree, to after: FileTree) {
      self.init(TarArchive(after.changes(since: before), of: after))
    }

    /// Whether the layer has no entries. Empty layers are not added to images.
    public var isEmpty: Bool { digest == LayerTarball.emptyDigest }

    /// Compares layers by digest and size.
    public static func == (a: Layer, b: Layer) -> Bool { a.digest == b.digest && a.size == b.size }
    public func hash(into hasher: inout Hasher) { hasher.combine(digest) }
  }
}

/// A layer's tar archive: added and changed files, plus whiteout entries for deleted ones.
///
/// Source: OCI image specification `layer.md` (whiteouts).
public struct LayerTarball: Sendable {
  private let shared: Shared<[UInt8]>
  /// The digest of the archive, without `sha256:`.
  public let digest: String

  public init(_ bytes: [UInt8]) {
    shared = Shared(bytes)
    digest = hexText(SHA256.digest(bytes))
  }

  /// Creates the content with a precomputed digest.
  fileprivate init(_ bytes: [UInt8], digest: String) {
    shared = Shared(bytes)
    self.digest = digest
  }

  public var bytes: [UInt8] { shared.value }

  /// The digest of an empty archive.
  static let emptyDigest = LayerTarball(TarArchive().bytes).digest
  /// The file name prefix that marks a path as deleted.
  static let whiteout = ".wh."
  /// The file name that marks a directory as opaque, hiding its contents in lower layers.
  static let opaque = ".wh..wh..opq"
}

extension Image.Layer: Archivable {
  public init() { self.init(digest: "", size: 0, downloadSize: 0) }

  public mutating func archive(_ a: inout Archive) {
    a.field(&digest)
    a.field(&size)
    a.field(&downloadSize)
    // Store the digest too, because recomputing it would dominate an engine's startup time.
    var bytes = content?.bytes ?? []
    var ownDigest = content?.digest ?? ""
    a.field(&ownDigest)
    a.field(sharing: &bytes)
    if a.isReading { content = ownDigest.isEmpty ? nil : LayerTarball(bytes, digest: ownDigest) }
  }
}

extension FileTree {
  /// Creates a file tree by applying layers in order, base layer first.
  public init(_ layers: [Image.Layer]) {
    self.init()
    applyLayers(layers)
  }

  mutating func applyLayers(_ layers: some Sequence<Image.Layer>) {
    for layer in layers {
      if let archive = layer.content.flatMap({ TarArchive($0.bytes) }) { applyLayer(archive) }
    }
  }

  /// Applies a layer, including its whiteouts, to this tree.
  mutating func applyLayer(_ layer: TarArchive) {
    for item in layer.items {
      let parts = item.path.split(separator: "/")
      let name = parts.last.map(String.init) ?? ""
      let directory = "/" + parts.dropLast().joined(separator: "/")
      if name == LayerTarball.opaque {
        for child in (try? listDirectory(directory)) ?? [] { try? remove(directory + "/" + child, recursive: true) }
      } else if name.hasPrefix(LayerTarball.whiteout) {
        try? remove(directory + "/" + name.dropFirst(LayerTarball.whiteout.count), recursive: true)
      } else {
        if !item.isDirectory, isDirectory(item.path) { try? remove(item.path, recursive: true) }
        try? extract(item, under: "", keepingOwner: true, at: item.modified)
      }
    }
  }
}

extension TarArchive {
  /// Creates a layer archive that holds `changes`. The contents of added and changed files are read from `tree`.
  init(_ changes: [FileChange], of tree: FileTree) {
    self.init()
    var gone = ""
    for change in changes {
      let path = String(change.path.dropFirst())
      switch change.kind {
      case .added, .changed:
        // A mount point may be missing from the tree if it was never accessed; add it as a directory.
        addEntry(
          at: path,
          entry: tree.entryWithoutFollowingLink(change.path) ?? FileEntry(.directory, mode: 0o755, modified: .zero))
      case .deleted:
        // The whiteout of a directory covers everything in it.
        if !gone.isEmpty && change.path.hasPrefix(gone + "/") { continue }
        gone = change.path
        let parts = path.split(separator: "/").map(String.init)
        let name = (parts.dropLast() + [LayerTarball.whiteout + (parts.last ?? "")]).joined(separator: "/")
        add(Item(path: name, kind: .file([]), mode: 0o600))
      }
    }
  }
}

extension Persona {
  /// Returns `layers` with content added. All of the image's files go into the top layer's tar archive, and each lower
  /// layer gets an empty archive.
  func layersWithImageFilesInTopLayer(_ layers: [Image.Layer]) -> [Image.Layer] {
    var archive = TarArchive()
    let tree = initialFileTree()
    for path in tree.paths {
      if let entry = tree.entryWithoutFollowingLink(path) {
        archive.addEntry(at: String(path.dropFirst()), entry: entry)
      }
    }
    var layers = layers
    for index in layers.indices {
      layers[index].content = LayerTarball((index == layers.indices.last ? archive : TarArchive()).bytes)
    }
    return layers
  }
}
