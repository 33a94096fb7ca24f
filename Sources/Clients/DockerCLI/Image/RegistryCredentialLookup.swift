import EngineTypes
import SimBase

/// Looks up registry credentials in the user's `config.json`.
///
/// Source: docker/cli `cli/config/configfile/file.go`; docker/docker `registry/auth.go`.
package struct RegistryCredentialLookup {
  package let session: CLISession

  package init(session: CLISession) { self.session = session }

  /// Returns the `X-Registry-Auth` value for an image's registry. Without credentials it encodes an empty object.
  package func authHeader(for image: String) -> String {
    let host = (try? ImageReference(image))?.name.splitOnce("/")?.before ?? "docker.io"
    let server = host == "docker.io" ? "https://index.docker.io/v1/" : host
    let stored = session.settings["auths"][server]
    var fields: [JSON.Field] = []
    if let text = stored["auth"].string,
      let (user, password) = String(decoding: decodedBase64(text), as: UTF8.self).splitOnce(":")
    {
      fields = [.init("username", .string(user)), .init("password", .string(password))]
      fields.append(.init("serveraddress", .string(server)))
    }
    return base64Text(Array(JSON.object(fields).text.utf8), urlSafe: true)
  }
}
