import EngineTypes
import SimBase

/// The settings whose meaning depends on the engine's version.
///
/// Source: moby/moby `daemon/config/config.go`, `config_linux.go`, `daemon/image_store_choice.go`.
extension DaemonFlags {
  /// The oldest API version that the daemon serves. `daemon.json` overrides `DOCKER_MIN_API_VERSION`.
  public var minimumAPIVersion: APIVersion {
    (settings["min-api-version"] ?? settings["lab-min-api-version"]).map(APIVersion.init)
      ?? engineVersion.release.oldestAPI
  }

  /// The API versions that the daemon serves.
  public var apiVersions: ClosedRange<APIVersion> {
    ClosedRange(uncheckedBounds: (minimumAPIVersion, engineVersion.release.newestAPI))
  }

  /// Whether images are kept in containerd. An upgrade keeps the store of the version that was installed first.
  public var usesContainerdImageStore: Bool {
    guard engineVersion.release.prefersContainerdImageStore else { return false }
    if let isChosen = feature("containerd-snapshotter") { return isChosen }
    if let driver = settings["storage-driver"] { return driver == "overlayfs" }
    return settings.firstVersion.release.prefersContainerdImageStore
  }

  /// The name that `docker info` gives the firewall backend.
  public var firewallBackend: String { settings["firewall-backend"] ?? "iptables" }

  /// Why a daemon with these settings cannot be in a swarm; nil if it can.
  public var swarmIncompatibility: String? {
    if restoresLive { return "--live-restore daemon configuration is incompatible with swarm mode" }
    if firewallBackend == "nftables", settings["iptables"] != "false", feature("swarm-nftables") != true {
      return "--firewall-backend=nftables is incompatible with swarm mode"
    }
    return nil
  }

  /// Returns the value of `--feature NAME[=BOOL]`, or of that key under `features` in `daemon.json`.
  private func feature(_ name: String) -> Bool? {
    for value in settings.allValues(ofOption: "feature").reversed() {
      if value == name || value == "\(name)=true" { return true }
      if value == "\(name)=false" { return false }
      if let isOn = (try? JSON.parse(Array(value.utf8)))?[name].bool { return isOn }
    }
    return nil
  }

  /// Throws what `dockerd` of this version says about settings that it cannot start with.
  func checkVersionSettings() throws(ConfigurationError) {
    let release = engineVersion.release
    if let name = release.unknownDaemonOptions.first(where: settings.values.contains) {
      throw ConfigurationError(text: "unknown flag: --\(name)")
    }
    if !["iptables", "nftables"].contains(firewallBackend) {
      throw ConfigurationError(text: "invalid firewall-backend: allowed values are \"iptables\" and \"nftables\"")
    }
    if let text = settings["lab-min-api-version"], let reason = reasonToRefuse(minimumAPIVersion: text) {
      throw ConfigurationError(text: "invalid DOCKER_MIN_API_VERSION: \(reason)")
    }
    if let text = settings["min-api-version"], reasonToRefuse(minimumAPIVersion: text) != nil {
      throw ConfigurationError(
        text: "invalid minimum API version (\(text)): must be between \(APIVersion.oldest) and \(release.newestAPI)")
    }
  }

  private func reasonToRefuse(minimumAPIVersion text: String) -> String? {
    let newest = engineVersion.release.newestAPI
    if text.lowercased().hasPrefix("v") { return "API version must be provided without \"v\" prefix" }
    if APIVersion(text) < .oldest { return "minimum supported API version is \(APIVersion.oldest): \(text)" }
    if APIVersion(text) > newest { return "maximum supported API version is \(newest): \(text)" }
    return nil
  }
}

extension Engine {
  /// The Docker version that the engine runs.
  public var dockerVersion: EngineVersion { config.daemon.engineVersion }
  /// The architecture of the engine's machine.
  public var architecture: MachineArchitecture { config.daemon.architecture }
}
