import Engine
import EngineTypes
import SimBase
import Workloads

// API version compatibility: migrates the fields that older clients send, and rejects those that newer versions forbid.
//
// Source: moby/moby `daemon/server/router/container/container_routes.go` (`postContainersCreate`,
// `handleVolumeDriverBC`, `handleMACAddressBC`, `handleSysctlBC`, `epConfigForNetMode`).

extension ContainerCreateRequest {
  /// Applies the restrictions of older API versions. Before 1.44, a container can be created on only one network.
  /// Before 1.48, gateway priorities are not supported.
  mutating func enforceOldAPINetworkLimits(for version: APIVersion) throws(JSONDecodingError) {
    if version < APIVersion("1.44"), spec.networks.count > 1 {
      throw .malformed(
        "Container cannot be created with multiple network endpoints: "
          + spec.networks.map(\.network).joined(separator: ", "))
    }
    if version < APIVersion("1.48") {
      for index in spec.networks.indices { spec.networks[index].settings?.gatewayPriority = 0 }
    }
  }

  /// Moves the container-wide MAC address, which older clients send, to the container's main network. Returns a
  /// deprecation warning if a newer client has sent it.
  mutating func moveMACAddressToEndpoint(_ address: String, for version: APIVersion) throws(JSONDecodingError)
    -> String?
  {
    let isOld = version < APIVersion("1.44")
    if address.isEmpty {
      // Older engines ignored per-network MAC addresses.
      if isOld { for index in spec.networks.indices { spec.networks[index].settings?.macAddress = nil } }
      return nil
    }
    let mode = spec.host.value.effectiveNetworkMode
    let hasOwnAddress = !["host", "none"].contains(mode) && !mode.hasPrefix("container:")
    if isOld, !hasOwnAddress { throw .malformed("conflicting options: mac-address and the network mode") }
    if hasOwnAddress {
      guard let index = indexOfPrimaryNetwork(for: version) else {
        throw .malformed("unable to migrate container-wide MAC address to a specific network: \(Self.noMatch)")
      }
      var settings = spec.networks[index].settings ?? EndpointSettings()
      if !isOld, let own = settings.macAddress, own != address {
        throw .malformed(
          "the container-wide MAC address must match the endpoint-specific MAC address for the main network, or be left empty"
        )
      }
      settings.macAddress = address
      spec.networks[index].settings = settings
    }
    // No warning for a container that joins another's network namespace: it is rejected or shares that address.
    if isOld || spec.host.value.networkMode.hasPrefix("container:") { return nil }
    return "The container-wide MacAddress field is now deprecated. It should be specified in EndpointsConfig instead."
  }

  /// Moves the sysctls for `eth0` into the driver options of the container's main network. They cannot be applied with
  /// the other sysctls, because the interface does not exist yet. Returns a warning if any were moved.
  mutating func moveInterfaceSysctlsToEndpoint(for version: APIVersion) throws(JSONDecodingError) -> String? {
    let option = "com.docker.network.endpoint.sysctls"
    let mode = spec.host.value.effectiveNetworkMode
    if mode == "host" || mode.hasPrefix("container:") { return nil }
    var host = spec.host.value
    var moved: [(key: String, setting: String)] = []
    for (key, value) in host.sysctls {
      let parts = key.split(separator: ".", maxSplits: 4, omittingEmptySubsequences: false)
      guard parts.count == 5, parts[0] == "net", parts[3].hasPrefix("eth") else { continue }
      if version > APIVersion("1.47") {
        throw .unspecific(
          "interface specific sysctl setting \(key.goQuoted) must be supplied using driver option '\(option)'")
      }
      if parts[3] != "eth0" {
        throw .unspecific(
          "unable to determine network endpoint for sysctl \(key), use driver option '\(option)' to set per-interface "
            + "sysctls")
      }
      moved.append((key, "net.\(parts[1]).\(parts[2]).IFNAME.\(parts[4])=\(value)"))
    }
    guard let first = moved.first else { return nil }
    guard let index = indexOfPrimaryNetwork(for: version) else {
      throw .malformed("unable to find a network for sysctl \(first.key): \(Self.noMatch)")
    }
    let added = moved.map(\.setting).joined(separator: ",")
    var settings = spec.networks[index].settings ?? EndpointSettings()
    settings.driverOptions[option] = settings.driverOptions[option].map { "\(added),\($0)" } ?? added
    spec.networks[index].settings = settings
    for (key, _) in moved { host.sysctls[key] = nil }
    spec.host = Shared(host)
    let keys = moved.map(\.key).joined(separator: ",")
    return "Migrated sysctl \(keys.goQuoted) to DriverOpts{\(option.goQuoted):\(added.goQuoted)}."
  }

  private static let noMatch = "HostConfig.NetworkMode must match the identity of a network in NetworkSettings.Networks"

  /// Returns the index of the requested network that `HostConfig.NetworkMode` names; nil if no requested network has
  /// that name.
  private mutating func indexOfPrimaryNetwork(for version: APIVersion) -> Int? {
    let requested = spec.host.value.networkMode
    let mode = requested.isEmpty ? "default" : requested
    if spec.networks.isEmpty { spec.networks.append(EngineContainerSpec.RequestedNetwork(mode)) }
    if version < APIVersion("1.44") { return 0 }
    let isBridge = spec.host.value.effectiveNetworkMode == "bridge"
    return spec.networks.firstIndex { $0.network == mode || isBridge && ["default", "bridge"].contains($0.network) }
  }
}

extension HostConfig {
  /// Returns a warning if the container has both a volume driver and volumes from `--mount`, because those volumes do
  /// not use the driver. Returns nil otherwise.
  func volumeDriverWarning(for version: APIVersion) -> String? {
    let isIgnored = (mounts ?? []).contains { $0.kind == .volume && $0.driver.isEmpty }
    guard !volumeDriver.isEmpty, version >= APIVersion("1.48"), isIgnored else { return nil }
    return "WARNING: the container-wide volume-driver configuration is ignored for volumes specified via 'mount'. "
      + "Use '--mount type=volume,volume-driver=...' instead"
  }
}
