/// The limits on what comes from outside. `docs/LIMITS.md` lists them.
public enum InputLimits {
  /// The nodes of a lab.
  public static let nodes: Int = 20_000
  /// The replicas of all services of a swarm together.
  public static let tasks: Int = 200_000
  /// The published ports of a service or a container.
  public static let publishedPorts: Int = 16_384
  /// A request's body, unless it is an archive.
  public static let jsonBytes: Int = 8 << 20
  /// An archive, packed or unpacked.
  public static let archiveBytes: Int = 512 << 20
  /// A build's context.
  public static let buildContextBytes: Int = 256 << 20
  /// How deep templates, variables, selectors and references may nest.
  public static let nesting: Int = 100
  /// The parts of a path in a container.
  public static let pathLevels: Int = 200
  /// A Dockerfile's word or a Compose value once its variables are expanded. Linux allows no longer variable.
  public static let expandedBytes: Int = 128 << 10
  /// The actions and loop rounds of one run of a Go template.
  public static let templateSteps: Int = 200_000
  /// The journal with its bodies.
  public static let historyBytes: Int = 64 << 20
  /// How far a lab's clock goes. It leaves room for dates and timers in 64 bits of nanoseconds.
  public static let virtualTime: Duration = .hours(24 * 36_525)

  /// The refusal of what nests too deep.
  public static let tooDeep: String = "nested deeper than the limit of \(nesting) levels"
  /// The refusal of what expands too far.
  public static let tooLong: String = "expands beyond the limit of \(expandedBytes >> 10) KiB"
}
