import Shell
import SimBase

/// What BuildKit's builds have made on an engine, for later builds to find again.
///
/// **Differs from Docker:** it is lost when the engine stops.
public struct BuildCache: Sendable {
  /// What is kept.
  public enum Content: Sendable {
    /// What a step has changed.
    case layer(Image.Layer)
    /// What commands have left in a `RUN --mount=type=cache`.
    case folder(FileTree)
    /// A result that nobody wanted among the images, but other builds may begin with.
    case image(Image)
  }

  /// Something that is kept.
  public struct Record: Sendable {
    /// What it is.
    public let content: Content
    /// What made it, for people.
    public let description: String
    /// Its size in bytes.
    public let size: UInt64
    /// When it was made.
    public let created: Instant
    /// When a build last had use for it.
    public fileprivate(set) var lastUsed: Instant
    /// How many builds had.
    public fileprivate(set) var useCount = 1
  }

  /// All that is kept, by a digest of what it was made from.
  public private(set) var records = Table<String, Record>()

  private static let limitBytes: UInt64 = 512 << 20

  /// What is kept under a key.
  public mutating func use(_ key: String, at now: Instant) -> Record? {
    records.update(key) { record in
      record.lastUsed = now
      record.useCount += 1
      return record
    }
  }

  /// Keeps something. What has lain unused for longest makes room for it.
  public mutating func keep(_ content: Content, as key: String, _ description: String, at now: Instant) {
    let size: UInt64 =
      switch content {
      case .layer(let layer): layer.size
      case .folder(let files): UInt64(files.size())
      case .image: 0  // Its layers are counted as those of its steps.
      }
    remove(key)
    while records.values.reduce(size, { $0 + $1.size }) > BuildCache.limitBytes,
      let oldest = records.min(by: { $0.value.lastUsed < $1.value.lastUsed })
    {
      remove(oldest.key)
    }
    records[key] = Record(content: content, description: description, size: size, created: now, lastUsed: now)
  }

  /// Forgets something.
  public mutating func remove(_ key: String) { records[key] = nil }
}

extension Engine {
  /// What BuildKit's builds have made here.
  public var buildCache: BuildCache {
    get { memory.buildCache }
    set { memory.buildCache = newValue }
  }
}
