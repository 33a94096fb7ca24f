import Crypto
import Engine
import EngineTypes
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// The settings of a lab that runs real containers. Only its shared folders can change after it is created.
public struct RealContainerSettings: Sendable, Equatable {
  /// The real Docker engine's address: `unix://…`, `tcp://…` or `ssh://…`.
  public var host: String
  /// Whether the engine's certificate is verified; nil without TLS.
  public var verifiesTLS: Bool?
  /// The folder of the certificates, which are read when they are needed and never copied into the lab.
  public var tlsFolder: String?
  /// Selects the images whose containers run on the real engine.
  public var choice: RealContainerSelector
  /// The folders on the engine's host that containers may bind-mount.
  public var shared: [String]
  /// Whether an image that is built or loaded on a node belongs to that node until it is pushed.
  public var keepsImagesPerNode: Bool = false
  /// An ID that distinguishes this lab from other users' labs with the same name on the same Docker engine.
  public var owner: String

  public init(host: String, choice: RealContainerSelector, shared: [String], owner: String) {
    self.host = host
    self.choice = choice
    self.shared = shared
    self.owner = owner
  }

  /// Returns an ID for the lab's owner, derived from this machine's hostname and the lab's folder. A later lab in the
  /// same folder gets the same ID, so it can find containers that were left behind.
  public static func ownerID(of folder: String) -> String {
    var machine = [UInt8](repeating: 0, count: 256)
    gethostname(&machine, 255)
    return String(hexText(SHA256.digest(machine + folder.utf8)).prefix(12))
  }

  /// Parses the `real` object of `lab.json`. Returns nil if it is absent.
  public init?(_ json: JSON) {
    guard let host = json["engine"].string, let owner = json["owner"].string else { return nil }
    func stringArray(_ key: String) -> [String] { json[key].array?.compactMap(\.string) ?? [] }
    self.init(
      host: host, choice: RealContainerSelector(patterns: stringArray("images")), shared: stringArray("shared"),
      owner: owner)
    verifiesTLS = json["tlsVerify"].bool
    tlsFolder = json["tlsFolder"].string
    keepsImagesPerNode = json["imagesPerNode"] == true
  }

  /// Writes the `real` object of `lab.json`.
  public func write(to writer: inout JSONWriter) {
    writer.object {
      $0.field("engine", host)
      if let verifiesTLS { $0.field("tlsVerify", verifiesTLS) }
      if let tlsFolder { $0.field("tlsFolder", tlsFolder) }
      $0.field("images", choice.patterns)
      if keepsImagesPerNode { $0.field("imagesPerNode", true) }
      $0.field("shared", shared)
      $0.field("owner", owner)
    }
  }
}
