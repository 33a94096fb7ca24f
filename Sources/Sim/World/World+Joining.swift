import EngineTypes
import SimBase
import SimKernel

extension World {
  /// A request in which a machine is told to join a manager by name: `docker swarm join manager:2377`. The machine looks the
  /// name up before it dials; what it does not find stays, and is refused.
  func lookingUpManagers(in request: EngineRequest, at host: HostID) -> EngineRequest {
    guard request.method == "POST", request.target.hasSuffix("/swarm/join"),
      let body = try? JSON.parse(request.body), let remotes = body["RemoteAddrs"].array, let fields = body.fields
    else { return request }
    let found = remotes.map { remote in
      let parts = (remote.string ?? "").split(separator: ":", omittingEmptySubsequences: false)
      guard let name = parts.first.map(String.init), IPv4Address(name) == nil,
        let address = machineAddress(named: name, seenFrom: host)
      else { return remote }
      return JSON.string(([address.description] + parts.dropFirst().map(String.init)).joined(separator: ":"))
    }
    if found == remotes { return request }
    var writer = JSONWriter()
    writer.value(.object(fields.map { $0.key == "RemoteAddrs" ? JSON.Field($0.key, .array(found)) : $0 }))
    var request = request
    request.body = writer.bytes
    return request
  }
}
