import Engine
import EngineTypes
import SimBase
import Workloads

/// The decoded body of `POST /containers/create`.
///
/// **Differs from Docker:** Windows and real-time scheduling fields are ignored.
///
/// Source: moby/moby `runconfig/config.go`, `api/types/container/config.go`, `hostconfig.go`,
/// `api/types/network/endpoint.go`.
struct ContainerCreateRequest {
  /// The requested container.
  var spec: EngineContainerSpec
  /// Warnings for the client, such as settings that the engine will ignore.
  private(set) var warnings: [String] = []
  /// Storage driver options for the container's writable layer (`StorageOpt`).
  let storage: SortedMap<String, String>

  /// Decodes a create request according to the client's API version.
  init(name: String, body json: JSON, for version: APIVersion = .newest) throws(JSONDecodingError) {
    let fields = try JSONObjectDecoder(json, goType: "container.CreateRequest")
    var config = try ContainerConfig(fields.embedded)
    let hostFields = try fields.nestedObject("HostConfig") ?? .emptyObject(goType: "HostConfig")
    try hostFields.validateResourceLimits()
    var host = try HostConfig(hostFields, for: version)
    if version < APIVersion("1.25") { host.autoRemove = false }
    // If swap is not specified, a container gets as much swap as memory.
    if host.memory > 0, host.memorySwap == 0 { host.memorySwap = host.memory &* 2 }
    // Before API 1.40, a container's IPC namespace was shareable by default.
    if version < APIVersion("1.40"), host.ipcMode.isEmpty { host.ipcMode = "shareable" }
    if version < APIVersion("1.44") { config.healthCheck?.startInterval = .zero }
    spec = EngineContainerSpec(name: name.isEmpty ? nil : name, config: config, host: host)
    storage = try hostFields.decodeStringMap("StorageOpt")
    if host.mounts?.contains(where: { $0.kind == .image }) ?? false {
      warnings.append("Image mount is an experimental feature")
    }
    if host.effectiveNetworkMode == "host", host.portBindings?.isEmpty == false {
      warnings.append("Published ports are discarded when using host network mode")
    }
    let networking = try fields.nestedObject("NetworkingConfig")
    for (network, settings) in networking?.sortedEntries(forKey: "EndpointsConfig") ?? [] {
      spec.networks.append(
        EngineContainerSpec.RequestedNetwork(network, settings: try EndpointSettings(settings, networkName: network)))
    }
    warnings += try hostFields.blockIOWeightWarnings()
    try enforceOldAPINetworkLimits(for: version)
    if let warning = host.volumeDriverWarning(for: version) { warnings.append(warning) }
    if version.isAtLeast(minor: 52), let warning = hostFields.emptyPortBindingsWarning { warnings.append(warning) }
    // API 1.52 dropped the container-wide address.
    let macAddress: String = version.isAtLeast(minor: 52) ? "" : try fields.embedded.decodeString("MacAddress")
    if let warning = try moveMACAddressToEndpoint(macAddress, for: version) {
      warnings.append(warning)
    }
    if let warning = try moveInterfaceSysctlsToEndpoint(for: version) { warnings.append(warning) }
  }
}

extension JSONObjectDecoder {
  fileprivate var emptyPortBindingsWarning: String? {
    let ports: [String] = sortedEntries(forKey: "PortBindings").filter { ($0.value.array ?? []).isEmpty }.map(\.key)
    if ports.isEmpty { return nil }
    return "Following container port(s) have an empty list of port-bindings: \(ports.joined(separator: ", ")). "
      + "Such bindings will be discarded in a future version."
  }

  /// Returns a warning for each block I/O weight setting in the request, because the simulated kernel ignores them.
  ///
  /// Source: moby/moby `daemon/daemon_unix.go` (`verifyPlatformContainerResources`), a kernel without block I/O
  /// weights.
  func blockIOWeightWarnings() throws(JSONDecodingError) -> [String] {
    let remedy = "or the cgroup is not mounted."
    var warnings: [String] = []
    if try decodeUInt("BlkioWeight", as: "uint16") > 0 {
      warnings.append("Your kernel does not support Block I/O weight \(remedy) Weight discarded.")
    }
    if try !nestedObjects("BlkioWeightDevice", goType: "WeightDevice").isEmpty {
      warnings.append("Your kernel does not support Block I/O weight_device \(remedy) Weight-device discarded.")
    }
    return warnings
  }
}

extension ContainerCreateRequest {
  /// The field names of `container.Config`, excluding `HostConfig` and `NetworkingConfig`.
  private static let configNames: [String] = [
    "Hostname", "Domainname", "User", "AttachStdin", "AttachStdout", "AttachStderr", "ExposedPorts", "Tty",
    "OpenStdin", "StdinOnce", "Env", "Cmd", "Healthcheck", "ArgsEscaped", "Image", "Volumes", "WorkingDir",
    "Entrypoint", "NetworkDisabled", "MacAddress", "OnBuild", "Labels", "StopSignal", "StopTimeout", "Shell",
  ]

  /// Rejects a request body that contains no `container.Config` field.
  static func requireContainerConfigFields(in json: JSON) throws(JSONDecodingError) {
    let fields = try JSONObjectDecoder(json, goType: "container.CreateRequest")
    if !configNames.contains(where: { fields.hasField($0) }) {
      throw .malformed("config cannot be empty in order to create a container")
    }
  }
}

extension ContainerConfig {
  /// Decodes the `Config` part of a container create request.
  init(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    self.init()
    hostname = try fields.decodeString("Hostname")
    domainname = try fields.decodeString("Domainname")
    user = try fields.decodeString("User")
    attachStdin = try fields.decodeBool("AttachStdin")
    attachStdout = try fields.decodeBool("AttachStdout")
    attachStderr = try fields.decodeBool("AttachStderr")
    // Invalid port specifications are skipped here, because nothing is bound to them.
    exposedPorts = fields.sortedEntries(forKey: "ExposedPorts").compactMap { ContainerPort($0.key) }
    exposedPorts.sort()
    tty = try fields.decodeBool("Tty")
    openStdin = try fields.decodeBool("OpenStdin")
    stdinOnce = try fields.decodeBool("StdinOnce")
    env = try fields.decodeStrings("Env")
    command = try fields.decodeCommandLine(forKey: "Cmd")
    healthCheck = try fields.nestedObject("Healthcheck").map { fields throws(JSONDecodingError) in
      try HealthCheck(fields)
    }
    image = try fields.decodeString("Image")
    volumes = fields.sortedEntries(forKey: "Volumes").map(\.key)
    workingDirectory = try fields.decodeString("WorkingDir")
    entrypoint = try fields.decodeCommandLine(forKey: "Entrypoint")
    labels = try fields.decodeStringMap("Labels")
    let signal = try fields.decodeString("StopSignal")
    stopSignal = signal.isEmpty ? nil : signal
    stopTimeoutSeconds = try fields.decodeOptionalInt("StopTimeout", as: "int").map(Int.init)
  }
}

extension HealthCheck {
  /// Decodes a `Healthcheck` object.
  init(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    self.init(
      test: try fields.decodeStrings("Test"), interval: try fields.decodeDuration("Interval"),
      timeout: try fields.decodeDuration("Timeout"), startPeriod: try fields.decodeDuration("StartPeriod"),
      startInterval: try fields.decodeDuration("StartInterval"),
      retries: Int(try fields.decodeInt("Retries", as: "int")))
  }
}

extension EndpointSettings {
  /// Decodes the settings of a network endpoint; nil if none are set.
  ///
  /// - Parameters:
  ///   - network: the network's name if a container is being created, so that error messages can include the name.
  ///   - isDefaultBridge: whether the network is the default bridge, where static addresses are not allowed.
  init?(_ json: JSON, networkName network: String?, isDefaultBridge: Bool = false) throws(JSONDecodingError) {
    if json.isNull { return nil }
    let fields = try JSONObjectDecoder(json, goType: "network.EndpointSettings")
    self.init()
    aliases = try fields.decodeStrings("Aliases")
    specifiesAliases = json.field("Aliases").array != nil
    links = try fields.decodeStrings("Links")
    specifiesOptions = json.field("DriverOpts").fields != nil
    driverOptions = try fields.decodeStringMap("DriverOpts")
    gatewayPriority = Int(try fields.decodeInt("GwPriority", as: "int"))
    let mac = try fields.decodeString("MacAddress")
    macAddress = mac.isEmpty ? nil : mac
    let ipam = try fields.nestedObject("IPAMConfig")
    specifiesAddresses = ipam != nil
    address6 = try ipam?.decodeString("IPv6Address") ?? ""
    linkLocalAddresses = try ipam?.decodeStrings("LinkLocalIPs") ?? []
    let wanted = try ipam?.decodeString("IPv4Address") ?? ""
    if !wanted.isEmpty {
      guard let parsed = IPv4Address(wanted) else {
        let location = network.map { "invalid config for network \($0): " } ?? ""
        let refusal = "invalid IPv4 address: \(wanted)"
        if ["bridge", "default"].contains(network) || network == nil && isDefaultBridge {
          throw .malformed(
            """
            \(location)invalid endpoint settings:
            * user specified IP address is supported on user defined networks only
            * \(refusal)
            * user specified IP address is supported only when connecting to networks with user configured subnets
            """)
        }
        throw .malformed("\(location)invalid endpoint settings:\n\(refusal)")
      }
      address = parsed
    }
    if self == EndpointSettings() { return nil }
  }
}

extension ContainerPort {
  /// Parses a port map key such as `80/tcp`.
  init(parsing text: String) throws(JSONDecodingError) {
    guard let port = ContainerPort(text) else { throw .malformed("invalid port specification: \(text.goQuoted)") }
    self = port
  }
}

extension JSONObjectDecoder {
  /// Decodes a command line: an array of strings, or a single string that is one argument.
  func decodeCommandLine(forKey key: String) throws(JSONDecodingError) -> [String]? {
    if !hasValue(key) { return nil }
    if let text = rawJSON(forKey: key).string { return [text] }
    return try decodeStrings(key)
  }

  /// Returns the entries of a JSON object, sorted by key.
  func sortedEntries(forKey key: String) -> [(key: String, value: JSON)] {
    (rawJSON(forKey: key).fields ?? []).map { ($0.key, $0.value) }.sorted { $0.0 < $1.0 }
  }

  /// Decodes an array of strings; nil if absent.
  func decodeOptionalStrings(_ key: String) throws(JSONDecodingError) -> [String]? {
    hasValue(key) ? try decodeStrings(key) : nil
  }

  /// Decodes an array of objects, each with the given closure. Returns nil if the field is absent or `null`.
  func decodeOptionalList<T>(
    _ key: String, goType type: String, decodeElement read: (JSONObjectDecoder) throws(JSONDecodingError) -> T
  ) throws(JSONDecodingError) -> [T]? {
    if !hasValue(key) { return nil }
    var values: [T] = []
    for element in try nestedObjects(key, goType: type) { values.append(try read(element)) }
    return values
  }
}
