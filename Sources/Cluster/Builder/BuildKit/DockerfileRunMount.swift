import SimBase

/// A mount that exists only during one `RUN` step: `RUN --mount=type=cache,target=/root/.cache`.
///
/// Source: moby/buildkit `frontend/dockerfile/instructions/commands_runmount.go`.
public struct DockerfileRunMount: Sendable {
  /// The mount type.
  public enum Kind: String, Sendable, CaseIterable {
    /// A bind mount of files from the build context, a stage or an image.
    case bind
    /// A directory whose contents persist between builds.
    case cache
    /// An empty temporary directory.
    case tmpfs
    /// A secret provided by the client.
    case secret
    /// The client's SSH agent, which no simulated program uses.
    case ssh
  }

  /// The mount type.
  public private(set) var kind = Kind.bind
  /// The mount path; empty if nothing is mounted in the file system.
  public private(set) var target = ""
  /// The stage or image that provides the mounted files; nil for the build context.
  public private(set) var from: String?
  /// The path of the files within `from`.
  public private(set) var source = ""
  /// The mount's `id` option, which identifies the cache or the secret to mount.
  public private(set) var id = ""
  /// The environment variable that receives a secret.
  public private(set) var variable: String?
  /// Whether the build fails without the secret.
  public private(set) var isRequired = false
  /// The numeric user and group IDs that own the mounted cache directory or secret file.
  public private(set) var owner: (user: UInt32, group: UInt32) = (0, 0)
  /// The permission bits from the `mode` option; nil if the option is absent.
  public private(set) var mode: UInt16?

  /// Parses the value of a `--mount` flag.
  public init(_ text: String) throws(BuildKitError) {
    for field in text.split(separator: ",") {
      let key = field.prefix { $0 != "=" }
      try setOption(key.lowercased(), to: String(field.dropFirst(key.count + 1)))
    }
    switch kind {
    case .secret:
      if id.isEmpty { id = source.isEmpty ? String(target.split(separator: "/").last ?? "") : source }
      if id.isEmpty { throw BuildKitError("invalid secret mount. one of source, target required") }
      if target.isEmpty, variable == nil { target = "/run/secrets/" + id }
    case .bind, .cache, .tmpfs:
      if target.isEmpty { throw BuildKitError("invalid mount target \"/\"") }
      if id.isEmpty { id = target }
    case .ssh: target = ""
    }
  }

  private mutating func setOption(_ key: String, to value: String) throws(BuildKitError) {
    switch key {
    case "type":
      guard let known = Kind(rawValue: value.lowercased()) else {
        let hint = DockerfileError.spellingHint(for: value, among: Kind.allCases.map(\.rawValue))
        throw BuildKitError("unsupported mount type \(value.goQuoted)\(hint)")
      }
      kind = known
    case "target", "dst", "destination": target = value
    case "source", "src": source = value
    case "from": from = value
    case "id": id = value
    case "env": variable = value
    case "required": isRequired = !["false", "0"].contains(value.lowercased())
    case "uid": owner.user = UInt32(value) ?? 0
    case "gid": owner.group = UInt32(value) ?? 0
    case "mode": mode = UInt16(value, radix: 8)
    case "ro", "readonly", "rw", "readwrite", "sharing", "size": break
    default:
      let hint = DockerfileError.spellingHint(for: key, among: ["type", "target", "source", "from", "required"])
      throw BuildKitError("unexpected key '\(key)' in '\(key)=\(value)'\(hint)")
    }
  }
}
