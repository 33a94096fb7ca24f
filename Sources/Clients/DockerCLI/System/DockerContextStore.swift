import Crypto
import EngineTypes
import SimBase

/// The contexts that `docker context` stores under the CLI's config directory.
///
/// Source: docker/cli `cli/context/store`: `contexts/meta/<SHA-256 of the name>/meta.json`.
struct DockerContextStore {
  let session: CLISession

  /// The current context from `DOCKER_CONTEXT` or `config.json`; nil for the default context.
  var currentContext: String? {
    if let name = session.host.environmentVariable("DOCKER_CONTEXT"), !name.isEmpty {
      return name == "default" ? nil : name
    }
    guard let name = session.settings["currentContext"].string, !name.isEmpty, name != "default" else { return nil }
    return name
  }

  /// Returns the path of a context's `meta.json`.
  func metadataPath(of name: String) -> String {
    session.configFolder + "/contexts/meta/\(SHA256.hexDigest(name))/meta.json"
  }

  /// Returns a context's metadata, or nil if the context does not exist.
  func loadMetadata(of name: String) -> JSON? {
    guard let bytes = try? session.host.readFile(metadataPath(of: name)) else { return nil }
    return try? JSON.parse(bytes)
  }

  /// The contents of each Docker context's `meta.json`. They are not sorted by context name.
  var records: [JSON] {
    let folder = session.configFolder + "/contexts/meta"
    return session.host.listDirectory(folder).compactMap { id in
      (try? session.host.readFile("\(folder)/\(id)/meta.json")).flatMap { try? JSON.parse($0) }
    }
  }

  /// Sets the current context in `config.json`.
  func setCurrentContext(_ name: String) throws(CLIError) {
    var settings = JSON.object(session.settings.fields ?? [])
    settings[field: "currentContext"] = name == "default" ? nil : .string(name)
    do throws(HostFileError) { try session.save(settings: settings) } catch { throw CLIError(error.reason) }
  }

  /// Removes a context and its certificates, and any reference to it in `config.json`. A leftover reference would
  /// affect the user's real Docker CLI, which reads the same files.
  func removeContext(named name: String) throws(CLIError) {
    if session.settings["currentContext"].string == name { try setCurrentContext("default") }
    for kind in ["meta", "tls"] {
      let path = session.configFolder + "/contexts/\(kind)/\(SHA256.hexDigest(name))"
      do throws(HostFileError) { try session.host.remove(path) } catch {
        throw CLIError("failed to remove context \(name): remove \(path): \(error.reason)")
      }
    }
  }

  /// Returns a context's engine address.
  func engineAddress(of name: String) -> String? { loadMetadata(of: name)?["Endpoints"]["docker"]["Host"].string }
}
