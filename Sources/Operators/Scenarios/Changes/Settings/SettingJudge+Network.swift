import EngineTypes
import ServiceReading
import SimBase
import SwarmModel

/// The rules for networks, names and ports.
extension SettingJudge {
  private static let publicNameServers: [String] = ["1.0.0.1", "1.1.1.1", "8.8.4.4", "8.8.8.8", "9.9.9.9"]

  /// The ports of ssh, the Engine API and the swarm. The routing mesh would take them over on every node.
  private static let nodePorts: [Int64] = [22, 2375, 2376, 2377, 4789, 7946]

  var listenCheck: String { "docker exec \(runningContainer) netstat -ltun" }

  func judgeNetwork() -> Outcome {
    if key == "host" { return deciding("works \(isAdded ? "on" : "without") the network host") }
    if isAdded { return .known }
    return sharedNetworks.contains(key) ? deciding("works without the network \(key)") : .minor
  }

  func judgeExtraHost() -> Outcome {
    if isRemoved { return outcome(of: .grant) }
    let names = change.setting.raw.split(separator: " ").dropFirst().map(String.init)
    guard let hidden = names.first(where: { $0 == "localhost" || others.hasService(at: $0) }) else { return .minor }
    return deciding("works when extra_hosts gives \(hidden) another address")
  }

  func judgeNameServer() -> Outcome {
    if Self.publicNameServers.contains(change.setting.raw) { return .minor }
    return deciding("can resolve the names that it needs with its new name servers")
  }

  /// A stand-in listens on every port that its spec names.
  func judgePort() -> Outcome {
    guard let setting = change.new else { return .known }
    let entry = (try? JSON.parse(Array(setting.raw.utf8))) ?? .null
    let target = entry["TargetPort"].int ?? entry.int ?? 0
    let earlier = (old.endpoint?.ports ?? []).map { Int64($0.targetPort) }
    if let published = entry["PublishedPort"].int, Self.nodePorts.contains(published) {
      return ask("the nodes do not use port \(published) themselves", check: "ss -ltun 'sport = :\(published)'")
    }
    if earlier.contains(target) { return .known }
    return isAdded ? .minor : deciding("listens on port \(target)", check: listenCheck)
  }

  func judgeHostPort() -> Outcome {
    guard change.new?.raw == "host", let port = Int(key.prefix(while: \.isNumber)) else { return .known }
    if old.endpoint?.ports.contains(where: { $0.publishedPort == port }) == true { return .known }
    return ask("port \(port) is free on the nodes of \(name)", check: "ss -ltun 'sport = :\(port)'")
  }

  func judgeHeartbeat() -> Outcome {
    guard let period = newNumber, period < 1_000_000_000 else { return .known }
    return ask("every node can send a heartbeat each \(change.after ?? "")")
  }
}
