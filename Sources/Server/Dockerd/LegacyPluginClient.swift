import Engine
import EngineTransport
import EngineTypes
import NIOCore
import NIOPosix
import OSSupport
import SimBase
import SwarmNode

/// One daemon's client for real legacy plugins on this machine, which are discovered by a socket or a spec file.
///
/// A plugin is activated when a new volume or network names it. A volume plugin may refuse to create a volume, and is
/// notified of mounts, unmounts and removals. Calls run in order on a separate thread, so the simulation never waits.
///
/// **Differs from Docker:** a volume's files stay in the simulation, and only `volume create` waits for the plugin.
///
/// Source: moby/moby `pkg/plugins`, `volume/drivers/proxy.go`.
final class LegacyPluginClient {
  /// A volume that a plugin has created or, if `container` is set, a mount of that volume.
  private struct PluginVolumeUse: Hashable {
    var driver: String
    var volume: String
    var container: String?
  }

  /// Called when a plugin has been activated.
  var found: (LegacyDockerPlugin) -> Void = { _ in }
  /// Logs the error of a background plugin call, which has no API client to report to.
  var writeError: (String) -> Void = { _ in }

  private let folders: [String]
  private let loop: any EventLoop
  private let thread = NIOThreadPool(numberOfThreads: 1)
  private var claims: Set<PluginVolumeUse> = []

  /// Looks for plugins in this folder, or in Docker's standard folders if it is nil.
  init(in folder: String?, on loop: any EventLoop) {
    folders = folder.map { [$0] } ?? ["/run/docker/plugins", "/etc/docker/plugins", "/usr/lib/docker/plugins"]
    self.loop = loop
    thread.start()
  }

  deinit { thread.shutdownGracefully { _ in } }

  /// Activates the driver plugins of a node's existing volumes when the daemon starts.
  func activateVolumePlugins(_ volumes: [Volume]) {
    claims = Set(volumes.filter { $0.driver != "local" }.map { PluginVolumeUse(driver: $0.driver, volume: $0.name) })
    for driver in Set(claims.map(\.driver)) { activatePlugin(named: driver) { _ in } }
  }

  /// Calls the driver plugin of a volume-create or network-create request, if it uses one. The completion handler
  /// receives the plugin's error message, or nil on success.
  func callDriverPluginIfNeeded(for request: EngineRequest, then resume: @escaping (String?) -> Void) {
    let isVolume = request.target.hasSuffix("/volumes/create")
    guard isVolume || request.target.hasSuffix("/networks/create"), let body = try? JSON.parse(request.body),
      let driver = body["Driver"].string, !(BuiltInPlugins.networkDrivers + ["", "local"]).contains(driver),
      findPluginAddress(of: driver) != nil
    else { return resume(nil) }
    activatePlugin(named: driver) { [self] hasVolumes in
      let claim = PluginVolumeUse(driver: driver, volume: body["Name"].string ?? "")
      guard isVolume, hasVolumes, !claim.volume.isEmpty, !claims.contains(claim) else { return resume(nil) }
      callPlugin(
        named: driver, method: "VolumeDriver.Create", body: ["Name": body["Name"], "Opts": body["DriverOpts"]]
      ) {
        [self] _, refusal in
        if refusal == nil { claims.insert(claim) }
        resume(refusal.map { "create \(claim.volume): \($0)" })
      }
    }
  }

  /// Notifies plugins of the volumes that were created, mounted, unmounted or removed since the last call.
  func notifyPluginsOfVolumeChanges(_ engine: Engine) {
    var fresh: Set<PluginVolumeUse> = []
    for volume in engine.volumes where volume.driver != "local" {
      let users = engine.containerIDs(usingVolume: volume.name).filter { engine.container($0)?.state.isRunning == true }
      for user in [nil] + users.map({ Optional($0.description) }) {
        let claim = PluginVolumeUse(driver: volume.driver, volume: volume.name, container: user)
        fresh.insert(claim)
        if claims.contains(claim) { continue }
        let options = JSON.object((volume.options ?? [:]).map { JSON.Field($0.key, .string($0.value)) })
        notifyPlugin(action: user == nil ? "Create" : "Mount", about: claim, options: options)
      }
    }
    let ended = claims.subtracting(fresh)
    for claim in ended where claim.container != nil { notifyPlugin(action: "Unmount", about: claim) }
    for claim in ended where claim.container == nil { notifyPlugin(action: "Remove", about: claim) }
    claims = fresh
  }

  private func notifyPlugin(action verb: String, about volumeUse: PluginVolumeUse, options: JSON = .null) {
    let name = JSON.string(volumeUse.volume)
    let body: JSON = volumeUse.container.map { ["Name": name, "ID": .string($0)] } ?? ["Name": name, "Opts": options]
    callPlugin(named: volumeUse.driver, method: "VolumeDriver." + verb, body: body) { [self] _, refusal in
      if let refusal { writeError("volume \(volumeUse.volume) of plugin \(volumeUse.driver): \(refusal)") }
    }
  }

  private func activatePlugin(named name: String, then resume: @escaping (_ hasVolumes: Bool) -> Void) {
    callPlugin(named: name, method: "Plugin.Activate") { [self] answer, refusal in
      if let refusal { writeError("plugin \(name): \(refusal)") }
      let kinds = answer["Implements"].array ?? []
      let hasVolumes = kinds.contains("VolumeDriver")
      if hasVolumes { found(.volumes(name)) }
      if !kinds.contains("NetworkDriver") { return resume(hasVolumes) }
      callPlugin(named: name, method: "NetworkDriver.GetCapabilities") { [self] answer, _ in
        if answer["Scope"] == "global" { found(.globalNetworks(name)) }
        resume(hasVolumes)
      }
    }
  }

  private func callPlugin(
    named name: String, method: String, body: JSON = [:], then completion: @escaping (JSON, _ refusal: String?) -> Void
  ) {
    guard let host = findPluginAddress(of: name) else { return completion(.null, "plugin \(name.goQuoted) not found") }
    let accept = HTTPHeader("Accept", "application/vnd.docker.plugins.v1.2+json")
    let request = EngineRequest("POST", "/" + method, headers: [accept], body: Array(body.text.utf8))
    thread.runIfActive(eventLoop: loop) { try BlockingEngineClient(host: host).send(request) }.assumeIsolated()
      .whenComplete {
        result in
        guard case .success(let response) = result else {
          return completion(.null, "\(method): no answer from \(host)")
        }
        let answer = (try? JSON.parse(response.body)) ?? .null
        let refusal = answer["Err"].string ?? ""
        if response.status == 200 { return completion(answer, refusal.isEmpty ? nil : refusal) }
        completion(
          answer, "\(method): \(refusal.isEmpty ? String(decoding: response.body, as: UTF8.self).trimmed() : refusal)")
      }
  }

  /// Returns a plugin's address in `DOCKER_HOST` form, or nil if the plugin is not found.
  private func findPluginAddress(of name: String) -> String? {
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
