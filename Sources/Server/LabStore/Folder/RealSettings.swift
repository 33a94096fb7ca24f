import Crypto
import Engine
import EngineTypes
import SimBase

#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

/// What a lab with real containers is told when it is made.
public struct RealSettings: Sendable, Equatable {
  /// The real engine: `unix://…` or `tcp://…`.
  public var host: String
  /// Which containers it runs.
  public var choice: RealChoice
  /// The folders of its machine that containers may bind.
  public var shared: [String]
  /// Tells the lab from others of its name, which other users or machines have on the same engine.
  public var owner: String

  /// Settings.
  public init(host: String, choice: RealChoice, shared: [String], owner: String) {
    (self.host, self.choice, self.shared, self.owner) = (host, choice, shared, owner)
  }

  /// The owner for a lab in this folder: the same for the next one there, which so finds what this one has left.
  public static func owner(of folder: String) -> String {
    var machine = [UInt8](repeating: 0, count: 256)
    gethostname(&machine, 255)
    return String(hexText(SHA256.digest(machine + folder.utf8)).prefix(12))
  }

  /// Reads their part of `lab.json`; nil where there is none.
  public init?(_ json: JSON) {
    guard let host = json["engine"].string, let owner = json["owner"].string else { return nil }
    func texts(_ key: String) -> [String] { json[key].array?.compactMap(\.string) ?? [] }
    self.init(host: host, choice: RealChoice(patterns: texts("images")), shared: texts("shared"), owner: owner)
  }

  /// Writes that part.
  public func write(to writer: inout JSONWriter) {
    writer.object {
      $0.field("engine", host)
      $0.field("images", choice.patterns)
      $0.field("shared", shared)
      $0.field("owner", owner)
    }
  }
}
