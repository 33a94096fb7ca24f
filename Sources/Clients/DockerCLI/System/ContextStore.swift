import Crypto
import EngineTypes
import SimBase

/// The named addresses of engines that `docker context` keeps under the settings' folder.
///
/// Source: docker/cli `cli/context/store`: `contexts/meta/<SHA-256 of the name>/meta.json`.
struct ContextStore {
  let session: Session

  /// The context that the settings choose; nil is the default one.
  var chosen: String? {
    if let name = session.host.environment("DOCKER_CONTEXT"), !name.isEmpty { return name == "default" ? nil : name }
    guard let name = session.settings["currentContext"].string, !name.isEmpty, name != "default" else { return nil }
    return name
  }

  /// Where a context's record is.
  func path(of name: String) -> String { session.configFolder + "/contexts/meta/\(SHA256.hex(name))/meta.json" }

  /// A context's record; nil where there is none.
  func record(of name: String) -> JSON? {
    guard let bytes = try? session.host.readFile(path(of: name)) else { return nil }
    return try? JSON.parse(bytes)
  }

  /// Every record, in no particular order of names.
  var records: [JSON] {
    let folder = session.configFolder + "/contexts/meta"
    return session.host.list(folder).compactMap { id in
      (try? session.host.readFile("\(folder)/\(id)/meta.json")).flatMap { try? JSON.parse($0) }
    }
  }

  /// Makes a context the one that the settings choose.
  func choose(_ name: String) throws(Failure) {
    var settings = JSON.object(session.settings.fields ?? [])
    settings[field: "currentContext"] = name == "default" ? nil : .string(name)
    do throws(FileTrouble) { try session.save(settings: settings) } catch { throw Failure(error.reason) }
  }

  /// Removes a context with its certificates. The user's own docker reads these files too, so nothing of it may be left,
  /// in the settings either.
  func remove(_ name: String) throws(Failure) {
    if session.settings["currentContext"].string == name { try choose("default") }
    for kind in ["meta", "tls"] {
      let path = session.configFolder + "/contexts/\(kind)/\(SHA256.hex(name))"
      do throws(FileTrouble) { try session.host.remove(path) } catch {
        throw Failure("failed to remove context \(name): remove \(path): \(error.reason)")
      }
    }
  }

  /// The engine's address in a context.
  func endpoint(of name: String) -> String? { record(of: name)?["Endpoints"]["docker"]["Host"].string }
}
