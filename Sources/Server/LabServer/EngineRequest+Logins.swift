import Engine
import EngineTypes
import SimBase

extension EngineRequest {
  /// The request with digests in place of its registry passwords and tokens.
  ///
  /// A user's docker sends real logins to a lab, which would otherwise keep them in its journal and its services.
  var hidingRegistryLogins: EngineRequest {
    var result = self
    for index in headers.indices where headers[index].name.utf8.count >= "X-Registry-Auth".utf8.count {
      guard ["x-registry-auth", "x-registry-config"].contains(headers[index].name.lowercased()),
        let hidden = Base64.decode(headers[index].value).flatMap(Self.hideSecrets)
      else { continue }
      result.headers[index].value = Base64.encode(hidden)
    }
    if target.hasSuffix("/auth"), let hidden = Self.hideSecrets(inJSON: body) { result.body = hidden }
    return result
  }

  /// Hides the secrets of a login, or of a map of logins. Returns nil if there are none.
  private static func hideSecrets(inJSON bytes: [UInt8]) -> [UInt8]? {
    guard let plain = try? JSON.parse(bytes) else { return nil }
    let hidden = hideSecretFields(of: plain)
    return hidden == plain ? nil : Array(hidden.text.utf8)
  }

  private static func hideSecretFields(of json: JSON) -> JSON {
    guard let fields = json.fields else { return json }
    return .object(
      fields.map { field in
        let isSecret = ["password", "auth", "identitytoken", "registrytoken"].contains(field.key.lowercased())
        guard isSecret, let secret = field.value.string, !secret.isEmpty else {
          return JSON.Field(field.key, hideSecretFields(of: field.value))
        }
        return JSON.Field(field.key, .string(RegistryLogin.hide(password: secret)))
      })
  }
}
