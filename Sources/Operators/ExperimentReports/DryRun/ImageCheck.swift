import EngineTypes
import SimBase

/// Whether an image that a command introduces is in its registry.
package struct ImageCheck {
  /// The raw values appear in JSON reports.
  package enum Status: String {
    case exists, missing
    /// The registry refused the question, or could not be reached.
    case unknown
    /// There was no manager to ask.
    case unchecked
  }

  package let image: String
  package let status: Status
  /// The manager's error; empty if there was none.
  package let message: String

  package init(of image: String, answer: EngineResponse?) {
    self.image = image
    message = answer.flatMap { try? JSON.parse($0.body) }?["message"].string ?? ""
    status =
      switch answer?.status {
      case nil: .unchecked
      case 200?: .exists
      case 404?: .missing
      // An engine may pass on the registry's error with another status.
      default: message.includes("manifest unknown") ? .missing : .unknown
      }
  }

  /// Returns an image's name and tag. The digest stays only if there is no tag.
  package static func taggedName(of image: String) -> String? {
    guard var reference = try? ImageReference(image).withDefaultTag else { return nil }
    if reference.tag != nil { reference.digest = nil }
    return reference.familiar
  }

  package var text: String {
    switch status {
    case .exists: "\(image) is in its registry"
    case .missing: "\(image) is not in its registry; if the nodes have it, add --assume image:\(image)"
    case .unknown: "\(image) could not be checked: \(message)"
    case .unchecked: "\(image) is not checked; with --context, the manager is asked"
    }
  }

  package var json: JSON { ["image": .string(image), "status": .string(status.rawValue), "message": .string(message)] }
}
