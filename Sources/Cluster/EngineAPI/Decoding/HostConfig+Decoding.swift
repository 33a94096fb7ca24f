import Engine
import EngineTypes
import SimBase
import Workloads

extension HostConfig {
  /// Decodes the `HostConfig` part of a container create request, and normalises values as the daemon does.
  ///
  /// Source: moby/moby `api/types/container/hostconfig.go`; `daemon/daemon_unix.go` (`adaptContainerSettings`).
  init(_ fields: JSONObjectDecoder, for version: APIVersion = .newest) throws(JSONDecodingError) {
    self.init()
    binds = try fields.decodeOptionalStrings("Binds")
    if let log = try fields.nestedObject("LogConfig") {
      logDriver = try log.decodeString("Type")
      logOptions = try log.decodeStringMap("Config")
    }
    networkMode = try fields.decodeString("NetworkMode")
    try decodePortBindings(fields)
    if let policy = try fields.nestedObject("RestartPolicy") {
      let word = try policy.decodeString("Name")
      guard let name = RestartPolicy.Name(text: word) else {
        throw .malformed(
          "invalid restart policy: unknown policy '\(word)'; use one of 'no', 'always', 'on-failure', or "
            + "'unless-stopped'")
      }
      restartPolicy = RestartPolicy(
        name, maximumRetryCount: Int(try policy.decodeInt("MaximumRetryCount", as: "int")))
    }
    autoRemove = try fields.decodeBool("AutoRemove")
    volumeDriver = try fields.decodeString("VolumeDriver")
    volumesFrom = try fields.decodeOptionalStrings("VolumesFrom")
    if version >= APIVersion("1.42"), let size = fields.rawJSON(forKey: "ConsoleSize").array, size.count == 2 {
      consoleSize = size.map { Int($0.int ?? 0) }
    }
    try decodeNamespaceAndSecuritySettings(fields)
    try decodeResourceLimits(fields)
    try decodeDeviceSettings(fields)
    mounts = try fields.decodeOptionalList("Mounts", goType: "Mount") { mount throws(JSONDecodingError) in
      try EngineMount(mount, for: version)
    }
    tmpfs = try fields.decodeStringMap("Tmpfs")
    sysctls = try fields.decodeStringMap("Sysctls")
    deviceRules = try fields.decodeOptionalStrings("DeviceCgroupRules")
    usesInit = try fields.decodeOptionalBool("Init")
    if version >= APIVersion("1.43") { displayOnly.annotations = try fields.decodeStringMap("Annotations") }
    displayOnly.idFile = try fields.decodeString("ContainerIDFile")
    displayOnly.maskedPaths = try fields.decodeOptionalStrings("MaskedPaths")
    displayOnly.readonlyPaths = try fields.decodeOptionalStrings("ReadonlyPaths")
  }

  private mutating func decodePortBindings(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    publishesAllPorts = try fields.decodeBool("PublishAllPorts")
    if !fields.hasValue("PortBindings") { return }
    var requested: [PortBinding] = []
    for (text, bindings) in fields.sortedEntries(forKey: "PortBindings") {
      let port = try ContainerPort(parsing: text)
      for binding in bindings.array ?? [] {
        let bindingDecoder = try JSONObjectDecoder(binding, goType: "nat.PortBinding")
        requested.append(
          PortBinding(
            port, hostAddress: try bindingDecoder.decodeString("HostIp"),
            hostPort: try bindingDecoder.decodeString("HostPort"))
        )
      }
    }
    portBindings = requested
  }

  private mutating func decodeNamespaceAndSecuritySettings(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    capAdd = try fields.decodeOptionalStrings("CapAdd")
    capDrop = try fields.decodeOptionalStrings("CapDrop")
    dns = try fields.decodeOptionalStrings("Dns")
    dnsOptions = try fields.decodeOptionalStrings("DnsOptions")
    dnsSearch = try fields.decodeOptionalStrings("DnsSearch")
    extraHosts = try fields.decodeOptionalStrings("ExtraHosts")
    groupAdd = try fields.decodeOptionalStrings("GroupAdd")
    links = try fields.decodeOptionalStrings("Links")
    ipcMode = try fields.decodeString("IpcMode")
    pidMode = try fields.decodeString("PidMode")
    utsMode = try fields.decodeString("UTSMode")
    usernsMode = try fields.decodeString("UsernsMode")
    cgroupnsMode = try fields.decodeString("CgroupnsMode")
    isPrivileged = try fields.decodeBool("Privileged")
    isReadOnly = try fields.decodeBool("ReadonlyRootfs")
    securityOptions = try fields.decodeOptionalStrings("SecurityOpt")
    runtime = try fields.decodeString("Runtime")
    isolation = try fields.decodeString("Isolation")
  }

  private mutating func decodeResourceLimits(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    shmSize = try fields.decodeInt("ShmSize")
    cpuShares = try fields.decodeInt("CpuShares")
    memory = try fields.decodeInt("Memory")
    nanoCPUs = try fields.decodeInt("NanoCpus")
    memoryReservation = try fields.decodeInt("MemoryReservation")
    memorySwap = try fields.decodeInt("MemorySwap")
    memorySwappiness = try fields.decodeOptionalInt("MemorySwappiness")
    if memorySwappiness == -1 { memorySwappiness = nil }
    cpuPeriod = try fields.decodeInt("CpuPeriod")
    cpuQuota = try fields.decodeInt("CpuQuota")
    cpusetCpus = try fields.decodeString("CpusetCpus")
    cpusetMems = try fields.decodeString("CpusetMems")
    cgroupParent = try fields.decodeString("CgroupParent")
    pidsLimit = try fields.decodeOptionalInt("PidsLimit")
    if let limit = pidsLimit, limit <= 0 { pidsLimit = nil }
    oomScoreAdjustment = Int(try fields.decodeInt("OomScoreAdj", as: "int"))
    isOOMKillDisabled = try fields.decodeBool("OomKillDisable")
    limits = try fields.decodeOptionalList("Ulimits", goType: "Ulimit") { limit throws(JSONDecodingError) in
      ResourceLimit(
        try limit.decodeString("Name"), soft: try limit.decodeInt("Soft"), hard: try limit.decodeInt("Hard"))
    }
  }

  private mutating func decodeDeviceSettings(_ fields: JSONObjectDecoder) throws(JSONDecodingError) {
    devices = try fields.decodeOptionalList("Devices", goType: "DeviceMapping") { device throws(JSONDecodingError) in
      DeviceMapping(
        hostPath: try device.decodeString("PathOnHost"), containerPath: try device.decodeString("PathInContainer"),
        permissions: try device.decodeString("CgroupPermissions"))
    }
    deviceRequests = try fields.decodeOptionalList("DeviceRequests", goType: "DeviceRequest") {
      requested throws(JSONDecodingError) in
      var request = DeviceRequest()
      request.driver = try requested.decodeString("Driver")
      request.count = try requested.decodeInt("Count", as: "int")
      request.deviceIDs = try requested.decodeOptionalStrings("DeviceIDs")
      request.capabilities =
        requested.rawJSON(forKey: "Capabilities").array?.map { $0.array?.compactMap(\.string) ?? [] } ?? []
      request.options = try requested.decodeStringMap("Options")
      return request
    }
    blockIO.hasWeights = fields.hasValue("BlkioWeightDevice")
    blockIO.readBytes = try decodeThrottleRates(from: fields, key: "BlkioDeviceReadBps")
    blockIO.writtenBytes = try decodeThrottleRates(from: fields, key: "BlkioDeviceWriteBps")
    blockIO.reads = try decodeThrottleRates(from: fields, key: "BlkioDeviceReadIOps")
    blockIO.writes = try decodeThrottleRates(from: fields, key: "BlkioDeviceWriteIOps")
  }

  private func decodeThrottleRates(from fields: JSONObjectDecoder, key: String) throws(JSONDecodingError)
    -> [DeviceRateLimit]?
  {
    try fields.decodeOptionalList(key, goType: "ThrottleDevice") { device throws(JSONDecodingError) in
      DeviceRateLimit(path: try device.decodeString("Path"), rate: try device.decodeUInt("Rate"))
    }
  }
}
