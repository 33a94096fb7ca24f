import EngineTypes
import SimBase

/// A request to a registry, to its token server, or to where one of them redirects.
package struct RegistryHTTPRequest {
  package var url: RegistryURL
  package var headers: [HTTPHeader] = []
  /// The body of a POST; nil for a GET.
  package var form: String?
  package var isHead: Bool = false
  package var byteLimit: Int
  package var timeout: Duration = .zero
  package var tls: RegistryTLSSettings = RegistryTLSSettings()
}

/// An HTTP or HTTPS URL without a login. Its query may be a credential, so messages name only the host.
package struct RegistryURL {
  package let text: String
  package let isSecure: Bool
  /// The host, with its port unless that is the scheme's default.
  package let host: String

  init?(_ text: String) {
    guard let match = text.wholeMatch(of: /(?i)(https?):\/\/([\w.:\[\]-]+)(?:[\/?][!-~]*)?/) else { return nil }
    self.text = text
    isSecure = match.1.count == "https".count
    host = match.2.lowercased().replacing(isSecure ? /:443$/ : /:80$/, with: "")
  }

  func hasSameOrigin(as other: RegistryURL) -> Bool { isSecure == other.isSecure && host == other.host }
}

/// The reason why an image could not be read, as a clause with its remedy.
package enum RegistryError: Error, Equatable {
  /// The registry cannot be used now, whatever the image.
  case unreachable(String)
  /// The registry lacks the image, or does not give it to this user.
  case refused(String)
  case invalid(String)

  package var reason: String {
    switch self {
    case .unreachable(let reason), .refused(let reason), .invalid(let reason): reason
    }
  }
}
