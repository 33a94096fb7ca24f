import ClusterControl
import EngineAPI
import EngineTypes
import SimBase

/// An Engine API request from a lab, parsed in the way that a real engine would parse it.
struct ParsedEngineRequest {
  let method: String
  let path: [String]
  let query: URLQuery
  /// The JSON body: `null` if the request has none, and nil if it is declared as JSON but does not parse.
  let body: JSON?

  init(_ request: EngineRequest) {
    let target = HTTPRequestTarget(request.target)
    method = request.method.uppercased()
    path = target.path.split(separator: "/").map(String.init)
    query = target.query
    let isJSON = request.headers.contains {
      $0.name.lowercased() == "content-type" && $0.value.lowercased().includes("json")
    }
    body = isJSON && !request.body.isEmpty ? try? JSON.parse(request.body) : .null
  }

  var isReadOnly: Bool { method == "GET" || method == "HEAD" }
  var kind: EngineObjectInventory.ObjectType? { path.first.flatMap(EngineObjectInventory.ObjectType.init) }
  /// The last path component, such as `create`, `update` or `prune`. Empty for a DELETE request.
  var action: String { method == "DELETE" ? "" : path.last ?? "" }
  /// The object's name or ID in the path. An image name may contain slashes.
  var reference: String { path.dropFirst().dropLast(method == "DELETE" ? 0 : 1).joined(separator: "/") }

  /// Returns the body's values for a lowercase key, at any depth. Keys match case-insensitively, as in the engine.
  func bodyValues(of key: String) -> [JSON] { Self.collectValues(of: key, in: body ?? .null) }

  private static func collectValues(of key: String, in json: JSON) -> [JSON] {
    (json.array ?? []).flatMap { collectValues(of: key, in: $0) }
      + (json.fields ?? []).flatMap { field -> [JSON] in
        // Go's case folding also treats the long s (ſ) as an s.
        let name = field.key.uppercased().lowercased()
        if name == key { return [field.value] }
        return name == "labels" ? [] : collectValues(of: key, in: field.value)
      }
  }

  /// The sources of the request's mounts: both host paths and volume names.
  var mountSources: [String] {
    bodyValues(of: "source").compactMap(\.string)
      + bodyValues(of: "binds").flatMap(\.strings).map { String($0.prefix { $0 != ":" }) }
  }

  /// The image that the request makes a swarm look up in a registry or deploy; nil for other requests.
  var deployedImage: String? {
    if path.first == "distribution" { return reference }
    return kind == .services ? body?["TaskTemplate"]["ContainerSpec"]["Image"].string : nil
  }

  /// The image tags that the request creates.
  var newTags: [String] {
    if path == ["build"] { return query.allValues(ofParameter: "t") }
    guard path == ["commit"] || kind == .images && ["tag", "create"].contains(action), !query["repo"].isEmpty else {
      return []
    }
    return [query["repo"] + (query["tag"].isEmpty ? "" : ":" + query["tag"])]
  }

  /// A description of the host access, such as a bind mount, that this request would give a container. Nil if it gives
  /// none.
  var hostAccess: String? {
    if path.first == "plugins" || bodyValues(of: "pluginspec").contains(where: { !$0.isNull }) { return "a plugin" }
    if let path = mountSources.first(where: { $0.contains("/") }) { return "a bind mount of \(path)" }
    if bodyValues(of: "device").contains(where: { $0.string != "tmpfs" }) { return "a volume on a device" }
    for key in ["pidmode", "ipcmode", "usernsmode"]
    where bodyValues(of: key).contains(where: { ![nil, "", "private"].contains($0.string) }) {
      return "a shared namespace"
    }
    let privileges = [
      "privileged", "capadd", "capabilityadd", "devices", "devicecgrouprules", "securityopt", "volumesfrom",
    ]
    if privileges.flatMap(bodyValues).contains(where: { $0.bool == true || $0.array?.isEmpty == false })
      || ["maskedpaths", "readonlypaths"].flatMap(bodyValues).contains(where: { !$0.isNull })
      || bodyValues(of: "mode").contains(where: { ["unconfined", "custom", "disabled"].contains($0.string) })
    {
      return "a container with privileges"
    }
    return nil
  }
}
