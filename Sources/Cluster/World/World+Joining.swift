import EngineTypes
import SimBase
import SimKernel

extension World {
  /// Returns a join request with manager host names, as in `docker swarm join manager:2377`, resolved to addresses. A
  /// name that does not resolve is left unchanged, and the join then fails.
  func resolvingManagerNames(in request: EngineRequest, at host: HostID) -> EngineRequest {
    guard request.method == "POST", request.target.hasSuffix("/swarm/join"),
      let body = try? JSON.parse(request.body), let remotes = body["RemoteAddrs"].array, let fields = body.fields
    else { return request }
    let found = remotes.map { remote in
      let parts = (remote.string ?? "").split(separator: ":", omittingEmptySubsequences: false)
      guard let name = parts.first.map(String.init), IPv4Address(name) == nil,
        let address = resolveHostName(name, on: host)
      else { return remote }
      return JSON.string(([address.description] + parts.dropFirst().map(String.init)).joined(separator: ":"))
    }
    if found == remotes { return request }
    var writer = JSONWriter()
    writer.writeValue(.object(fields.map { $0.key == "RemoteAddrs" ? JSON.Field($0.key, .array(found)) : $0 }))
    var request = request
    request.body = writer.bytes
    return request
  }
}
