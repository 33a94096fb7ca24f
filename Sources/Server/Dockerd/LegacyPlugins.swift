import Engine
import EngineTransport
import EngineTypes
import NIOCore
import NIOPosix
import OSSupport
import SimBase
import SwarmNode

/// One daemon's dealings with plugins that run on this machine, and are known by a socket or a spec file.
///
/// A plugin is activated when a new volume or network names it. One for volumes may refuse to create them, and is told when
/// they are mounted, unmounted and removed. Calls go one after another on a thread of their own, so that the world goes on.
///
/// **Differs from Docker:** a volume's files stay in the simulation, and only `volume create` waits for the plugin.
///
/// Source: moby/moby `pkg/plugins`, `volume/drivers/proxy.go`.
final class LegacyPlugins {
  /// A volume that a plugin knows of or, with a container, a use of it.
  private struct Claim: Hashable {
    var driver: String
    var volume: String
    var container: String?
  }

  /// Told of a plugin that has answered.
  var found: (LegacyPlugin) -> Void = { _ in }
  /// Told of a refusal that nobody waits for.
  var complain: (String) -> Void = { _ in }

  private let folders: [String]
  private let loop: any EventLoop
  private let thread = NIOThreadPool(numberOfThreads: 1)
  private var claims: Set<Claim> = []

  /// The plugins of this folder, or of Docker's.
  init(in folder: String?, on loop: any EventLoop) {
    folders = folder.map { [$0] } ?? ["/run/docker/plugins", "/etc/docker/plugins", "/usr/lib/docker/plugins"]
    self.loop = loop
    thread.start()
  }

  deinit { thread.shutdownGracefully { _ in } }

  /// Activates the plugins of the volumes that a daemon finds on its disk.
  func resume(_ volumes: [Volume]) {
    claims = Set(volumes.filter { $0.driver != "local" }.map { Claim(driver: $0.driver, volume: $0.name) })
    for driver in Set(claims.map(\.driver)) { activate(driver) { _ in } }
  }

  /// Asks the plugin that a request names, if it names one, and goes on with the plugin's refusal or without.
  func consult(before request: EngineRequest, then goOn: @escaping (String?) -> Void) {
    let isVolume = request.target.hasSuffix("/volumes/create")
    guard isVolume || request.target.hasSuffix("/networks/create"), let body = try? JSON.parse(request.body),
      let driver = body["Driver"].string, !(EngineVersion.networkDrivers + ["", "local"]).contains(driver),
      address(of: driver) != nil
    else { return goOn(nil) }
    activate(driver) { [self] hasVolumes in
      let claim = Claim(driver: driver, volume: body["Name"].string ?? "")
      guard isVolume, hasVolumes, !claim.volume.isEmpty, !claims.contains(claim) else { return goOn(nil) }
      call(driver, "VolumeDriver.Create", ["Name": body["Name"], "Opts": body["DriverOpts"]]) { [self] _, refusal in
        if refusal == nil { claims.insert(claim) }
        goOn(refusal.map { "create \(claim.volume): \($0)" })
      }
    }
  }

  /// Tells plugins what has become of their volumes.
  func follow(_ engine: Engine) {
    var fresh: Set<Claim> = []
    for volume in engine.volumes where volume.driver != "local" {
      let users = engine.users(ofVolume: volume.name).filter { engine.container($0)?.state.isRunning == true }
      for user in [nil] + users.map({ Optional($0.description) }) {
        let claim = Claim(driver: volume.driver, volume: volume.name, container: user)
        fresh.insert(claim)
        if claims.contains(claim) { continue }
        let options = JSON.object((volume.options ?? [:]).map { JSON.Field($0.key, .string($0.value)) })
        tell(user == nil ? "Create" : "Mount", claim, options: options)
      }
    }
    let ended = claims.subtracting(fresh)
    for claim in ended where claim.container != nil { tell("Unmount", claim) }
    for claim in ended where claim.container == nil { tell("Remove", claim) }
    claims = fresh
  }

  private func tell(_ verb: String, _ claim: Claim, options: JSON = .null) {
    let name = JSON.string(claim.volume)
    let body: JSON = claim.container.map { ["Name": name, "ID": .string($0)] } ?? ["Name": name, "Opts": options]
    call(claim.driver, "VolumeDriver." + verb, body) { [self] _, refusal in
      if let refusal { complain("volume \(claim.volume) of plugin \(claim.driver): \(refusal)") }
    }
  }

  private func activate(_ name: String, then goOn: @escaping (_ hasVolumes: Bool) -> Void) {
    call(name, "Plugin.Activate") { [self] answer, refusal in
      if let refusal { complain("plugin \(name): \(refusal)") }
      let kinds = answer["Implements"].array ?? []
      let hasVolumes = kinds.contains("VolumeDriver")
      if hasVolumes { found(.volumes(name)) }
      if !kinds.contains("NetworkDriver") { return goOn(hasVolumes) }
      call(name, "NetworkDriver.GetCapabilities") { [self] answer, _ in
        if answer["Scope"] == "global" { found(.globalNetworks(name)) }
        goOn(hasVolumes)
      }
    }
  }

  private func call(
    _ name: String, _ method: String, _ body: JSON = [:], then goOn: @escaping (JSON, _ refusal: String?) -> Void
  ) {
    guard let host = address(of: name) else { return goOn(.null, "plugin \(name.goQuoted) not found") }
    let accept = HTTPHeader("Accept", "application/vnd.docker.plugins.v1.2+json")
    let request = EngineRequest("POST", "/" + method, headers: [accept], body: Array(body.text.utf8))
    thread.runIfActive(eventLoop: loop) { try BlockingClient(host: host).send(request) }.assumeIsolated().whenComplete {
      result in
      guard case .success(let response) = result else { return goOn(.null, "\(method): no answer from \(host)") }
      let answer = (try? JSON.parse(response.body)) ?? .null
      let refusal = answer["Err"].string ?? ""
      if response.status == 200 { return goOn(answer, refusal.isEmpty ? nil : refusal) }
      goOn(answer, "\(method): \(refusal.isEmpty ? String(decoding: response.body, as: UTF8.self).trimmed() : refusal)")
    }
  }

  /// Where a plugin listens, as `DOCKER_HOST` would name it.
  private func address(of name: String) -> String? {
    if name.contains("/") { return nil }
    for stem in folders.flatMap({ ["\($0)/\(name)", "\($0)/\(name)/\(name)"] }) {
      if Files.isSocket(stem + ".sock") { return "unix://\(stem).sock" }
      let spec = (try? Files.read(stem + ".spec")).map { String(decoding: $0, as: UTF8.self).trimmed() }
      if let url = spec ?? (try? JSON.parse(Files.read(stem + ".json")))?["Addr"].string {
        return url.replacing("http://", with: "tcp://")
      }
    }
    return nil
  }
}
