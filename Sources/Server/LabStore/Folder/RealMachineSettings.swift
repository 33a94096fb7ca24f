import EngineTypes
import SimBase

/// The settings of a real lab's machines (ADR 53).
public struct RealMachineSettings: Sendable, Equatable {
  /// The image that the user has named; nil for swarmlab's own.
  public var image: String?
  /// When the lab got its machines. An older volume may have a real volume of its own. It is nil until the next start of a lab that had none.
  public var since: Instant?

  public init(image: String?, since: Instant? = .zero) {
    self.image = image
    self.since = since
  }

  /// Says why nobody can enter the nodes of a real lab without machines, and what to do.
  package static func describeAbsence(inLab name: String) -> String {
    "the nodes of lab \(name) have no machines to enter. These need Docker 26 or later, so upgrade an older engine. "
      + "Then run `swarmlab stop --name \(name)` and `swarmlab up --name \(name)`."
  }

  init?(_ json: JSON) {
    if json.isNull { return nil }
    self.init(image: json["image"].string, since: json["since"].int.map { .zero + .nanoseconds($0) })
  }

  func write(to writer: inout JSONWriter) {
    writer.object {
      if let image { $0.field("image", image) }
      if let since { $0.field("since", Int(since.nanoseconds)) }
    }
  }
}
