/// The limits on external input. `docs/reference/limits.md` lists them.
public enum InputLimits {
  /// The maximum number of nodes in a lab.
  public static let nodes: Int = 20_000
  /// The maximum total number of replicas across a swarm's services.
  public static let tasks: Int = 200_000
  /// The maximum number of published ports of a service or container.
  public static let publishedPorts: Int = 16_384
  /// The maximum size of a request body that is not an archive.
  public static let jsonBytes: Int = 8 << 20
  /// The maximum size of an archive, compressed or decompressed.
  public static let archiveBytes: Int = 512 << 20
  /// The maximum size of a build context.
  public static let buildContextBytes: Int = 256 << 20
  /// How deep templates, variables, selectors and references may nest.
  public static let nesting: Int = 100
  /// The maximum number of components in a container path.
  public static let pathLevels: Int = 200
  /// The maximum size of a Dockerfile word or Compose value after variable expansion: Linux's limit for one variable.
  public static let expandedBytes: Int = 128 << 10
  /// The maximum number of actions and loop iterations in one execution of a Go template.
  public static let templateSteps: Int = 200_000
  /// The maximum size of the journal, including request bodies.
  public static let historyBytes: Int = 64 << 20
  /// The maximum virtual time of a lab. It leaves room for dates and timers in 64 bits of nanoseconds.
  public static let virtualTime: Duration = .hours(24 * 36_525)

  /// The error message for input that exceeds `nesting`.
  public static let tooDeep: String = "nested deeper than the limit of \(nesting) levels"
  /// The error message for input that exceeds `expandedBytes`.
  public static let tooLong: String = "expands beyond the limit of \(expandedBytes >> 10) KiB"
}
