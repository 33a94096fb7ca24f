import Engine
import EngineTypes
import OSSupport
import SimBase

/// The settings of a `dockerd` that runs as a real process on the user's machine.
extension DaemonOptionValues {
  init(commandLine arguments: [String]) throws(LabError) {
    do { try self.init(arguments: arguments) } catch { throw .malformed(error.text) }
  }

  /// The daemon's `--data-root` folder. It is set only in settings that `resolvingDefaults` has returned.
  var dataRoot: String { self["data-root"] ?? "" }

  /// Returns these settings merged with the configuration file, the environment and the defaults. Relative paths are
  /// resolved against `folder`. A non-root user gets the defaults of rootless Docker.
  func resolvingDefaults(relativeTo folder: String, isRootUser isRoot: Bool, environment: (String) -> String?)
    throws(LabError)
    -> DaemonOptionValues
  {
    func absolutePath(_ path: String) -> String { Files.absolutePath(path.hasPrefix("/") ? path : folder + "/" + path) }
    var all = self
    if let file = self["config-file"] {
      do { try all.mergeDaemonJSON(Files.read(absolutePath(file), as: .text)) } catch {
        throw .refused(Self.errorMessage(forFile: file, reason: "\(error)"))
      }
    }
    let home = environment("HOME") ?? folder
    let data = isRoot ? "/var/lib" : environment("XDG_DATA_HOME") ?? home + "/.local/share"
    let certificates = environment("DOCKER_CERT_PATH") ?? home + "/.docker"
    let paths = [
      "data-root": data + "/docker", "pidfile": nil, "tlscacert": certificates + "/ca.pem",
      "tlscert": certificates + "/cert.pem", "tlskey": certificates + "/key.pem",
    ]
    for (name, usual) in paths { all[name] = (all[name] ?? usual).map(absolutePath) }
    let sockets = isRoot ? "/var/run" : environment("XDG_RUNTIME_DIR") ?? all.dataRoot
    all.values["host"] = (all.values["host"] ?? ["unix://"]).map { host in
      if !host.hasPrefix("unix://") { return host }
      return "unix://" + absolutePath(host == "unix://" ? sockets + "/docker.sock" : String(host.dropFirst(7)))
    }
    all["hostname"] = environment("SWARMLAB_HOSTNAME")
    all["plugin-folder"] = environment("SWARMLAB_PLUGINS").map(absolutePath)
    all["offline-images"] = "\(environment("DOCKER_SERVICE_PREFER_OFFLINE_IMAGE") == "1")"
    // As in Docker, `--tls` alone implies `--tlsverify`.
    if all.isFlagEnabled("tls") && all["tlsverify"] == nil { all["tlsverify"] = "true" }
    if all.isFlagEnabled("tls") && !all.isFlagEnabled("tlsverify") {
      throw .refused("this daemon has no TLS without client certificates: leave out --tlsverify=false, or --tls.")
    }
    _ = (try all.makeDaemonFlags(engineID: ""), try all.listenAddresses())
    return all
  }

  /// Returns the addresses on which to serve the Engine API.
  func listenAddresses() throws(LabError) -> [DaemonAddress] {
    try allValues(ofOption: "host").map { host throws(LabError) in
      try DaemonAddress(host, isSecure: isFlagEnabled("tlsverify"))
    }
  }

  /// Converts the settings to the simulated engine's flags.
  func makeDaemonFlags(engineID: String) throws(LabError) -> DaemonFlags {
    var hosted = StandaloneDaemonSettings()
    hosted.id = engineID
    hosted.dataRoot = dataRoot
    hosted.interfaces = LocalMachineInfo.interfaces
    hosted.prefersOfflineImages = isFlagEnabled("offline-images")
    if let address = self["swarm-default-advertise-addr"] { hosted.defaultAdvertiseAddress = address }
    var flags: DaemonFlags
    do { flags = try DaemonFlags(self) } catch { throw .refused(error.text) }
    flags.hosted = hosted
    return flags
  }

  // MARK: Encoding for the world process

  /// The settings encoded as JSON.
  var json: [UInt8] {
    Array(JSON.object(values.map { JSON.Field($0.key, .array($0.value.map(JSON.string))) }).text.utf8)
  }

  /// Decodes settings from the JSON that the `json` property produces.
  init(json: [UInt8]) {
    self.init()
    for field in (try? JSON.parse(json))?.fields ?? [] { values[field.key] = field.value.array?.compactMap(\.string) }
  }
}
