import SimBase

/// What one command sees and the image does not keep: `RUN --mount=type=cache,target=/root/.cache`.
///
/// Source: moby/buildkit `frontend/dockerfile/instructions/commands_runmount.go`.
public struct RunMount: Sendable {
  /// What is mounted.
  public enum Kind: String, Sendable, CaseIterable {
    /// Files of the context, of a stage or of an image.
    case bind
    /// A folder that later builds find as it was left.
    case cache
    /// An empty folder.
    case tmpfs
    /// A secret of the client's.
    case secret
    /// The client's SSH agent, which no program of a lab asks for.
    case ssh
  }

  /// What is mounted.
  public private(set) var kind = Kind.bind
  /// Where; empty for nowhere.
  public private(set) var target = ""
  /// The stage or image that has the files; nil for the context.
  public private(set) var from: String?
  /// Their path there.
  public private(set) var source = ""
  /// The name of a cache or a secret.
  public private(set) var id = ""
  /// The variable that holds a secret.
  public private(set) var variable: String?
  /// Whether the build fails without the secret.
  public private(set) var isRequired = false
  /// Whose a cache or a secret is.
  public private(set) var owner: (user: UInt32, group: UInt32) = (0, 0)
  /// Its permission bits; nil for the usual ones.
  public private(set) var mode: UInt16?

  /// Reads the value of the flag.
  public init(_ text: String) throws(SolveFault) {
    for field in text.split(separator: ",") {
      let key = field.prefix { $0 != "=" }
      try take(key.lowercased(), String(field.dropFirst(key.count + 1)))
    }
    switch kind {
    case .secret:
      if id.isEmpty { id = source.isEmpty ? String(target.split(separator: "/").last ?? "") : source }
      if id.isEmpty { throw SolveFault("invalid secret mount. one of source, target required") }
      if target.isEmpty, variable == nil { target = "/run/secrets/" + id }
    case .bind, .cache, .tmpfs:
      if target.isEmpty { throw SolveFault("invalid mount target \"/\"") }
      if id.isEmpty { id = target }
    case .ssh: target = ""
    }
  }

  private mutating func take(_ key: String, _ value: String) throws(SolveFault) {
    switch key {
    case "type":
      guard let known = Kind(rawValue: value.lowercased()) else {
        let hint = DockerfileFault.suggestion(for: value, among: Kind.allCases.map(\.rawValue))
        throw SolveFault("unsupported mount type \(value.goQuoted)\(hint)")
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
      let hint = DockerfileFault.suggestion(for: key, among: ["type", "target", "source", "from", "required"])
      throw SolveFault("unexpected key '\(key)' in '\(key)=\(value)'\(hint)")
    }
  }
}
